import type { Member } from '../member.ts';

/** Starting and stopping etcd. */
type Service = Pick<Member, 'start' | 'stop' | 'kill' | 'restart'>;
/** Inspecting and freezing its process. */
type Process = Pick<Member, 'process' | 'ending' | 'pause' | 'resume'>;
/** Reading and changing its files. */
type Disk = Pick<Member, 'files' | 'tool' | 'addAccess' | 'renewCertificates' | 'discard'>;
/** Running commands beside it. */
type Shell = Pick<Member, 'session' | 'tools'>;

/** Every ability of a member, refused. A kind of member starts from these, and lists only what it can do. */
export function noAbilities(refuse: () => Promise<never>): Service & Process & Disk & Shell {
  return {
    start: refuse,
    stop: refuse,
    kill: refuse,
    restart: refuse,
    process: refuse,
    ending: refuse,
    pause: refuse,
    resume: refuse,
    files: refuse,
    tool: refuse,
    addAccess: refuse,
    renewCertificates: refuse,
    discard: refuse,
    session: { run: refuse, must: refuse, [Symbol.asyncDispose]: async () => undefined },
    tools: refuse,
  };
}
