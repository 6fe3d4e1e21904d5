/** Continues a CRC-32C, eight bytes at a time. Node has only the CRC-32 of zlib. */
export function crc32c(bytes: Uint8Array, before = 0): number {
  const words = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  let crc = ~before;
  let at = 0;
  for (; at + 8 <= bytes.length; at += 8)
    crc = ofWord(words.getInt32(at, true) ^ crc, 4) ^ ofWord(words.getInt32(at + 4, true), 0);
  for (; at < bytes.length; at += 1) crc = ofByte(crc ^ words.getUint8(at), 0) ^ (crc >>> 8);
  return ~crc >>> 0;
}

const ofWord = (word: number, following: number): number =>
  ofByte(word, following + 3) ^
  ofByte(word >>> 8, following + 2) ^
  ofByte(word >>> 16, following + 1) ^
  ofByte(word >>> 24, following);

/** What the lowest byte of `value` adds to the checksum when so many bytes follow it. */
const ofByte = (value: number, following: number): number =>
  table[following * 256 + (value & 0xff)] ?? 0;

const castagnoli = 0x82f63b78;

const table = Int32Array.from({ length: 8 * 256 }, (_, index) => {
  let crc = index & 0xff;
  for (let bits = 8 * (1 + (index >> 8)); bits > 0; bits -= 1)
    crc = (crc >>> 1) ^ (crc & 1 ? castagnoli : 0);
  return crc;
});
