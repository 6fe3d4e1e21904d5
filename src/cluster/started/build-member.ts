import { docker } from '../../docker/docker-errors.ts';
import type { EtcdImage } from '../../docker/engine.ts';
import { beginDisposable } from '../../lib/begin.ts';
import type { ClusterStart } from './cluster-start.ts';
import { createEtcdContainer } from './etcd-container.ts';
import { etcdCommand, flagWarnings } from './flags.ts';
import type { RunResources } from './run-resources.ts';
import { warnLost } from '../leases/lease.ts';
import { supportedFlags } from './supported-flags.ts';
import { openMemberLog } from '../member-log.ts';
import type { Joining, Member } from '../member.ts';
import { type MemberContext, createMember } from './create-member.ts';
import { putAccess } from './access-files.ts';
import { type Sandbox, createSandbox } from './sandbox.ts';
import type { Security } from './security.ts';
import { flagName, refuseOwnedFlags } from '../spec.ts';

/** Flags that a restart may change although drill sets them. */
const changeable = [
  'snapshot-count',
  'listen-client-urls',
  'trusted-ca-file',
  'cert-file',
  'key-file',
  'client-cert-auth',
];

/** Creates everything of a member except etcd. */
export async function buildSandbox(
  start: ClusterStart,
  { helper, tools }: RunResources,
  name: string,
): Promise<Sandbox> {
  const { engine, identity, toolbox, undo, log, signal } = start;
  const context = {
    engine,
    identity,
    toolbox,
    helper,
    tools,
    log,
    signal,
    onLost: warnLost(start),
  };
  return beginDisposable(undo, `close the session with ${name}`, () =>
    createSandbox(name, start.spec, context),
  );
}

/** Creates the member of a sandbox, without starting etcd. */
export async function buildMember(
  start: ClusterStart,
  security: Security,
  sandbox: Sandbox,
  image: EtcdImage,
  joins: Joining,
): Promise<Member> {
  const { engine, identity, spec, undo, nowMs, write, signal } = start;
  const { name, address, volumes } = sandbox;
  const log = await beginDisposable(undo, `close the log of ${name}`, () =>
    openMemberLog(name, start.logFolder, nowMs, write),
  );

  const hosts = [name, address, sandbox.clientAddress.replace(/:\d+$/, '')];
  const newAccess = () => security.filesFor(name, hosts);
  let place = { name, address, token: identity.run, ...joins };
  const plan: MemberContext['plan'] = async (chosen, change = {}) => {
    const { flags = [], joining = place, openFiles } = change;
    refuseOwnedFlags(
      'restart',
      flags.filter((flag) => !changeable.includes(flagName(flag))),
      spec.tls === true,
    );
    const asked = { ...spec, extraFlags: [...spec.extraFlags, ...flags] };
    const known = await supportedFlags(engine, chosen, asked);
    warnOnce(start, flagWarnings(asked, known, chosen.version));
    place = { ...place, ...joining };
    const command = change.command ?? etcdCommand(asked, place, known, chosen.version);
    const changed = flags.length > 0 || openFiles !== undefined;
    const usual = changed ? etcdCommand(spec, place, known, chosen.version) : undefined;
    return async () => {
      signal.throwIfAborted();
      return createEtcdContainer(
        engine,
        identity,
        name,
        chosen,
        command,
        volumes,
        spec,
        openFiles,
        usual,
      );
    };
  };
  const member = await beginDisposable(undo, `disconnect from ${name}`, () =>
    createMember(sandbox, image, { engine, nowMs, write, log, plan, security, newAccess }),
  );
  const files = await newAccess();
  await docker(engine, `write the certificates of ${name}`, () =>
    putAccess(engine.docker.getContainer(member.etcdContainer), files),
  );
  return member;
}

/** `name=https://address:2380`, as in `--initial-cluster`. */
export const namedPeer = ({ name, peerUrl }: { name: string; peerUrl: string }): string =>
  `${name}=${peerUrl}`;

const warned = new WeakMap<ClusterStart, Set<string>>();

function warnOnce(start: ClusterStart, messages: readonly string[]): void {
  const told = warned.get(start) ?? new Set();
  warned.set(start, new Set([...told, ...messages]));
  for (const message of messages.filter((each) => !told.has(each)))
    start.write({ type: 'warning', t: start.nowMs(), message });
}
