import type { Member } from '../cluster/member.ts';
import type { Session } from '../cluster/session.ts';
import { accessFolder } from '../cluster/tls-flags.ts';
import { docker } from '../docker/docker-errors.ts';
import type { Engine } from '../docker/engine.ts';
import { type EtcdInvocation, withFlags } from '../etcd/settings.ts';
import { quoted } from '../lib/advice.ts';

/** What `/members/NAME/version` and `/members/NAME/flags` hold. */
export interface Start {
  readonly version: string;
  readonly flags: readonly string[];
}

/** The volumes of a member, and their names below `/members/NAME` in the trainee's container. */
export const volumeNames: Readonly<Record<string, string>> = {
  '/data': 'data',
  '/wal': 'wal',
  [accessFolder]: 'tls',
};

/** What the trainee's files say about the next start of a member. */
export async function nextStartOf(shell: Session, name: string): Promise<Start> {
  const version = (await shell.must(`cat /members/${name}/version`)).trim();
  const flags = (await shell.must(`grep -v '^ *#' /members/${name}/flags`))
    .split('\n')
    .map((line) => line.trim())
    .filter(Boolean);
  return { version, flags };
}

export const nextSettingsOf = async (shell: Session, name: string): Promise<EtcdInvocation> =>
  withFlags((await nextStartOf(shell, name)).flags);

/** How a member was started last, and the names of its volumes by their paths. */
export async function lastStartOf(engine: Engine, member: Member) {
  const { Config, Mounts } = await docker(engine, `inspect ${member.name}`, () =>
    engine.docker.getContainer(member.etcdContainer).inspect(),
  );
  return {
    version: member.image.version,
    flags: [Config.Entrypoint ?? []].flat().slice(1),
    volumes: Object.fromEntries(Mounts.map(({ Destination, Name = '' }) => [Destination, Name])),
  };
}

/** Where the trainee finds what a member opens at `path`; undefined if that is not on one of its volumes. */
export async function seenFromShell(
  shell: Session,
  name: string,
  path: string,
): Promise<string | undefined> {
  const root = `/members/${name}`;
  const inShell = (own: string): string | undefined => {
    const [, top, ...below] = own.split('/');
    const volume = volumeNames[`/${top}`];
    return volume && [root, volume, ...below].join('/');
  };
  const given = inShell(path);
  if (given === undefined) return undefined;
  const real = (await shell.must(`realpath -m ${quoted(given)}`)).trim();
  // An absolute link names a path of the member.
  return real.startsWith(`${root}/`) ? real : inShell(real);
}
