import { expect, test } from 'vitest';
import type { Tool } from '../../src/backup/restore/find-tool.ts';
import type { MemberDescription } from '../../src/cluster/external/describe/description.ts';
import { DrillError } from '../../src/lib/errors.ts';
import { withoutShell } from '../../src/repair/hosts/data-host.ts';
import type { Host } from '../../src/repair/hosts/host.ts';
import { assumedRestorer, findRestorer } from '../../src/repair/restore/find-restorer.ts';

const memberIn = (kind: string) =>
  ({ name: 'm1', program: 'etcd', runner: { kind } }) as MemberDescription;

/** A host with these programs, each with its version. */
const hostWith = (versions: Readonly<Record<string, string>>, kind = 'unit') =>
  ({
    member: memberIn(kind),
    tool: (words) =>
      withoutShell(words, async () => {
        const [program] = words;
        if (program in versions) return `${program} version: ${versions[program]}`;
        throw new DrillError(`m1: ${program} is not installed.`);
      }),
  }) as Host;

const toolOf = (version: string): Tool => ({
  kind: 'host',
  path: 'etcdutl',
  program: 'etcdutl',
  version,
  environment: [],
});

test.each([
  [{ etcd: '3.4.37', etcdctl: '3.4.37' }, 'unit', 'etcdctl'],
  [{ etcd: '3.5.21', etcdctl: '3.5.21' }, 'container', 'etcdctl'],
  [{ etcd: '3.5.21', etcdctl: '3.5.21', etcdutl: '3.5.21' }, 'unit', 'etcdutl'],
  [{ etcd: '3.5.21', etcdctl: '3.5.21', etcdutl: '3.6.4' }, 'unit', 'etcdctl'],
  // That etcdutl is one of the host, and cannot raise the revision.
  [{ etcd: '3.5.21', etcdctl: '3.5.21', etcdutl: '3.5.4' }, 'static-pod', 'etcdctl'],
  [{ etcd: '3.6.4', etcdctl: '3.6.4', etcdutl: '3.6.4' }, 'static-pod', 'etcdutl'],
])('a member with %j in a %s restores with its %s', async (versions, kind, program) => {
  const found = await findRestorer(hostWith(versions, kind), async (release) => toolOf(release));
  expect(found).toEqual({ program, version: versions.etcd });
});

test('from 3.6 on, a member without etcdutl needs one of its minor version on this machine', async () => {
  const host = hostWith({ etcd: '3.6.4', etcdctl: '3.6.4' }, 'static-pod');
  const here = toolOf('3.6.16');
  expect(await findRestorer(host, async () => here)).toMatchObject({ version: '3.6.16', here });
  await expect(findRestorer(host)).rejects.toThrow('etcdutl is not installed');
  await expect(findRestorer(host, async () => toolOf('3.7.5'))).rejects.toThrow(
    [
      'm1 has etcd 3.6.4, and drill found no tool that restores for it.',
      'm1: etcdutl is not installed.',
      "This machine has etcdutl 3.7.5. Name the one of the member's release with `--etcdutl FILE`.",
    ].join('\n'),
  );
});

test('a tool that the user names is used, although the member has one', async () => {
  const host = hostWith({ etcd: '3.5.9', etcdctl: '3.5.9' }, 'static-pod');
  const here = toolOf('3.5.21');
  const named = Object.assign(async () => here, { isNamed: true });
  expect(await findRestorer(host, named)).toMatchObject({ version: '3.5.21', here });
});

test('a script for kubeadm assumes only what every image of 3.5 has', () => {
  expect(assumedRestorer(memberIn('static-pod'), '3.5.21').program).toBe('etcdctl');
});
