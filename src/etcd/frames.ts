import { type Field, fieldAt } from './fields.ts';

/** gRPC's format: a zero byte (not compressed), four bytes for the length, the message. */
export function frame(message: Uint8Array): Buffer {
  const framed = Buffer.allocUnsafe(prefixBytes + message.byteLength);
  framed[0] = 0;
  framed.writeUInt32BE(message.byteLength, 1);
  framed.set(message, prefixBytes);
  return framed;
}

/**
 * Takes chunks, and calls `onMessage` for each complete message. `onLength` gets the length of a message that is not
 * complete yet; if it returns false, nothing more is read.
 */
export function frameReader(
  onMessage: (message: Buffer) => void,
  onLength: (bytes: number) => boolean = () => true,
): (chunk: Buffer) => void {
  let pending: Buffer[] = [];
  let pendingBytes = 0;
  let neededBytes = prefixBytes;
  return (chunk) => {
    pending.push(chunk);
    pendingBytes += chunk.byteLength;
    // Joined only once, because copying a large message for every chunk is slow.
    if (pendingBytes < neededBytes) return;
    let rest = pending.length === 1 ? chunk : Buffer.concat(pending, pendingBytes);
    while (rest.byteLength >= prefixBytes) {
      neededBytes = prefixBytes + rest.readUInt32BE(1);
      if (rest.byteLength < neededBytes) {
        if (onLength(neededBytes - prefixBytes)) break;
        neededBytes = Number.POSITIVE_INFINITY;
        pending = [];
        return;
      }
      onMessage(rest.subarray(prefixBytes, neededBytes));
      rest = rest.subarray(neededBytes);
      neededBytes = prefixBytes;
    }
    pending = rest.byteLength > 0 ? [rest] : [];
    pendingBytes = rest.byteLength;
  };
}

/** Like `frameReader`, but holds only one field of a message, so that a message may have any size. */
export function fieldReader(
  onField: (field: Field, bytes: Buffer) => void,
  onMessageEnd: () => void,
): (chunk: Buffer) => void {
  let pending: Buffer[] = [];
  let missingBytes = 0;
  /** Of the current message; undefined between two. */
  let leftBytes: number | undefined;
  return (chunk) => {
    pending.push(chunk);
    missingBytes -= chunk.byteLength;
    if (missingBytes > 0) return;
    const bytes = Buffer.concat(pending);
    let at = 0;
    for (;;) {
      if (leftBytes === undefined) {
        if (bytes.length - at < prefixBytes) break;
        leftBytes = bytes.readUInt32BE(at + 1);
        at += prefixBytes;
      } else if (leftBytes <= 0) {
        leftBytes = undefined;
        onMessageEnd();
      } else {
        const field = fieldAt(bytes, at);
        missingBytes = field === undefined ? 1 : field.to - bytes.length;
        if (field === undefined || missingBytes > 0) break;
        onField(field, bytes);
        leftBytes -= field.to - at;
        at = field.to;
      }
    }
    pending = [bytes.subarray(at)];
  };
}

const prefixBytes = 5;
