import { type Damage, FaultNotVerified, type PreparedDamage } from '../../cluster/fault.ts';
import type { Member } from '../../cluster/member.ts';
import { integer } from '../../lib/parameters.ts';
import { defineFault } from '../define-fault.ts';
import { type FileKind, byHandOnFiles, damageScript, fileChoice } from './damage-file.ts';

/** The byte whose lowest bit is flipped. */
type FlipPlace =
  /** At this share of the written part of the file; in a WAL, the last byte of the record there. */
  | { readonly percent: number }
  /** The last byte of every occurrence of this text. */
  | { readonly text: string };

/** Silent corruption: etcd may not notice before it reads the file again, at the latest at its next start. */
export const bitFlip = defineFault({
  name: 'bit-flip',
  summary: 'Flip a bit in the database, log or snapshot of a member.',
  undo: 'irreversible',
  traits: ['corrupts-data'],
  on: 'member',
  parameters: {
    file: fileChoice,
    percent: integer(
      { min: 0, max: 99 },
      50,
      'position in the content, in percent; in a WAL, the end of the record there',
    ),
  },
  create: (member, { file, percent }) => flipBit(member, file, { percent }),
});

/** Like `bitFlip`, at any place. */
export const flipBit = (member: Member, file: FileKind, at: FlipPlace): Damage => ({
  name: 'bit-flip',
  undo: 'irreversible',
  title: `Flip a bit in the ${file} file of ${member.name}`,
  effect: `a bit was flipped in the ${file} file of ${member.name}`,
  targets: [member],
  parameters: { file, ...at },
  prepare: async () => prepare(member, file, at),
});

function prepare(member: Member, file: FileKind, at: FlipPlace): PreparedDamage {
  const script = damageScript(file, flipAt(file, at));
  /** `path offset before after` */
  let flips: readonly string[][] = [];
  return {
    async inject() {
      const printed = await member.files((session) => session.must(script, 30_000));
      flips = printed
        .trim()
        .split('\n')
        .map((line) => line.split(' '));
    },
    verify: () =>
      member.files(async (session) => {
        for (const [path, offset, , after] of flips) {
          const now = (await session.must(`od -An -tx1 -j ${offset} -N 1 ${path}`)).trim();
          if (now === after) continue;
          throw new FaultNotVerified(
            `byte ${offset} of ${path} on ${member.name} is 0x${now} instead of 0x${after}`,
          );
        }
        return flips.map(
          ([path, offset, before, after]) =>
            `byte ${offset} of ${path} on ${member.name} is 0x${after} (before: 0x${before})`,
        );
      }),
    commands: { inject: [byHandOnFiles(member, script)], heal: [] },
  };
}

/** Prints the path, the offset, and the byte before and after for each place. */
const flipAt = (file: FileKind, at: FlipPlace): string => `my @places;
${'percent' in at ? `@places = int($written * ${at.percent} / 100);${file === 'wal' ? toEndOfRecord : ''}` : placesOf(at.text)}
die "${'percent' in at ? 'the file is empty' : 'the file does not contain the text'}\\n" unless @places and $written;
for my $place (@places) {
  seek $file, $place, 0; read $file, my $byte, 1;
  my $flipped = $byte ^ "\\x01";
  seek $file, $place, 0; print $file $flipped;
  printf "%s %d %s %s\\n", $ARGV[0], $place, unpack("H2", $byte), unpack("H2", $flipped);
}`;

/**
 * etcd's checksum covers only the data at the end of a WAL record: not its length, its type or the padding after it.
 * A frame begins with 8 bytes, of which the first hold the length; frames are padded to 8 bytes.
 */
const toEndOfRecord = `
for (my $frame = 0; $frame <= $places[0]; ) {
  seek $file, $frame, 0; read $file, my $header, 4;
  my $end = $frame + 8 + unpack "V", $header;
  $frame = ($end + 7) & ~7;
  if ($frame > $places[0] && $end <= -s $file) { @places = $end - 1; last }
}`;

/** In hexadecimal, so that quotes in the text do not end the program. */
const placesOf = (text: string): string => `{
  my $text = pack "H*", "${Buffer.from(text).toString('hex')}";
  local $/; seek $file, 0, 0; my $all = <$file>;
  for (my $from = index $all, $text; $from >= 0; $from = index $all, $text, $from + 1) { push @places, $from + length($text) - 1 }
}`;
