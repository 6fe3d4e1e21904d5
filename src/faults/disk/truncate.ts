import { FaultNotVerified, type PreparedDamage } from '../../cluster/fault.ts';
import type { Member } from '../../cluster/member.ts';
import { integer } from '../../lib/parameters.ts';
import { defineFault } from '../define-fault.ts';
import { type FileKind, byHandOnFiles, damageScript, fileChoice } from './damage-file.ts';

/** Like a file system check after a crash. Preallocated space at the end of the file does not count. */
export const truncate = defineFault({
  name: 'truncate',
  summary: 'Truncate the database, log or snapshot of a member.',
  undo: 'irreversible',
  traits: ['corrupts-data'],
  on: 'member',
  parameters: {
    file: fileChoice,
    percent: integer({ min: 0, max: 99 }, 50, 'share of the content to keep, in percent'),
  },
  create: (member, { file, percent }) => ({
    title: `Truncate the ${file} file of ${member.name} to ${percent}% of its content`,
    effect: `the ${file} file of ${member.name} was truncated to ${percent}%`,
    prepare: async () => prepare(member, file, percent),
  }),
});

function prepare(member: Member, file: FileKind, percent: number): PreparedDamage {
  const script = damageScript(file, truncateTo(percent));
  let printed = '';
  return {
    async inject() {
      printed = await member.files((session) => session.must(script, 30_000));
    },
    async verify() {
      const [path = '', before, kept] = printed.trim().split(' ');
      if (path === '')
        throw new FaultNotVerified(`the ${file} file of ${member.name} is unchanged`);
      const now = (await member.files((session) => session.must(`stat -c %s ${path}`))).trim();
      if (now === kept)
        return [`${path} of ${member.name} has ${kept} bytes (before: ${before} in use)`];
      throw new FaultNotVerified(`${path} of ${member.name} has ${now} bytes instead of ${kept}`);
    },
    commands: { inject: [byHandOnFiles(member, script)], heal: [] },
  };
}

/** Prints the path, the bytes written before, and those that are left. */
const truncateTo = (percent: number): string => `my $left = int($written * ${percent} / 100);
die "the file is empty\\n" unless $written;
truncate $file, $left or die "truncate: $!\\n";
print "$ARGV[0] $written $left\\n";`;
