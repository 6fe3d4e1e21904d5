import lt from 'semver/functions/lt.js';
import minorOf from 'semver/functions/minor.js';
import type { Rule } from '../rule.ts';

interface Kind {
  /** In a configuration file. Absent if etcd does not read the setting from there. */
  readonly type?: string;
  readonly remedy?: string;
  /** What a variable may hold, and an example. Absent if it is any text. */
  readonly text?: readonly [RegExp, string] | undefined;
  /** Values of the right type with which etcd does not start. */
  readonly refused?: RegExp;
  /** The patch release that began to read it, if not the first. */
  readonly since?: string;
}

const duration: Kind = {
  type: 'number',
  remedy: 'Write it as a number of nanoseconds.',
  text: [/^[+-]?(?:0|(?:[\d.]+(?:[nuµm]?s|m|h))+)$/, '`10m`'],
};
const number: Kind = {
  type: 'number',
  remedy: 'Write a number without quotes.',
  text: [/^[+-]?(?:[\d_]+|0x[\da-f_]+)$/i, '`2`'],
};
const truth = '(?:[01tTfF]|[tT]rue|TRUE|[fF]alse|FALSE)';
const boolean: Kind = {
  type: 'boolean',
  remedy: 'Write `true` or `false` without quotes.',
  text: [new RegExp(`^${truth}$`), '`true`'],
};
const string: Kind = {
  type: 'string',
  remedy: 'Write it as one string, like the value of the flag.',
};

const positiveDuration: Kind = { ...duration, refused: /^-|^0+[a-z]*$/ };
const names: Kind = { type: 'list', remedy: 'Put the value in brackets.', since: '3.5.15' };

const onlyVariable = ({ text }: Kind): Kind => ({ text });
const onlyKey = (kind: Kind): Kind => ({ ...kind, text: undefined });
const tlsVersion: Kind = { ...string, text: [/^TLS1\.[23]$/, '`TLS1.3`'] };

/** With those of 3.7, which another rule refuses. */
const gateNames = [
  'AllAlpha',
  'AllBeta',
  'CompactHashCheck',
  'FastLeaseKeepAlive',
  'InitialCorruptCheck',
  'LeaseCheckpoint',
  'LeaseCheckpointPersist',
  'PriorityRequest',
  'SetMemberLocalAddr',
  'StopGRPCServiceOnDefrag',
  'TxnModeWriteWithSharedBuffer',
];
const gate = `\\s*(?:${gateNames.join('|')})\\s*=\\s*${truth}\\s*`;
const gates: Kind = {
  ...string,
  text: [new RegExp(`^(?:${gate})?(?:,(?:${gate})?)*$`), '`InitialCorruptCheck=true`'],
};

const logOutputs: Kind = {
  type: 'list',
  remedy: 'Replace it with a list, such as `log-outputs: [default]`.',
};

/** 3.3 reads `log-output` as a string. */
const changedIn34: Readonly<Record<string, Kind>> = {
  'backend-batch-interval': duration,
  'backend-batch-limit': number,
  'bcrypt-cost': number,
  'discovery-srv-name': string,
  'enable-grpc-gateway': boolean,
  'experimental-backend-bbolt-freelist-type': string,
  'experimental-compaction-batch-limit': number,
  'experimental-enable-lease-checkpoint': boolean,
  'experimental-enable-lease-checkpoint-persist': boolean,
  'experimental-warning-apply-duration': duration,
  'experimental-watch-progress-notify-interval': duration,
  'host-whitelist': string,
  'log-level': string,
  'log-output': logOutputs,
  'log-outputs': logOutputs,
  logger: { ...string, text: [/^(?:zap|capnslog)$/, '`zap`'] },
  'max-concurrent-streams': number,
  'pre-vote': boolean,
  'unsafe-no-fsync': boolean,
};

const addedIn35: Readonly<Record<string, Kind>> = {
  'client-transport-security.allowed-cn': names,
  'client-transport-security.allowed-hostname': names,
  'enable-log-rotation': boolean,
  'experimental-bootstrap-defrag-threshold-megabytes': number,
  'experimental-compact-hash-check-enabled': boolean,
  'experimental-compact-hash-check-time': positiveDuration,
  'experimental-compaction-sleep-interval': duration,
  'experimental-distributed-tracing-sampling-rate': number,
  'experimental-downgrade-check-time': duration,
  'experimental-enable-distributed-tracing': boolean,
  'experimental-memory-mlock': boolean,
  'experimental-snapshot-catch-up-entries': onlyKey(number),
  'experimental-snapshot-catchup-entries': onlyVariable(number),
  'experimental-stop-grpc-service-on-defrag': boolean,
  'experimental-txn-mode-write-with-shared-buffer': boolean,
  'listen-client-http-urls': string,
  'log-rotation-config-json': string,
  'peer-transport-security.allowed-cn': names,
  'peer-transport-security.allowed-hostname': names,
  'raft-read-timeout': onlyVariable(duration),
  'raft-write-timeout': onlyVariable(duration),
  'self-signed-cert-validity': number,
  'socket-reuse-address': onlyVariable(boolean),
  'socket-reuse-port': onlyVariable(boolean),
  'tls-max-version': tlsVersion,
  'tls-min-version': tlsVersion,
  'v2-deprecation': { text: [/^(?:not-yet|write-only(?:-[a-z-]+)?|gone)$/, '`not-yet`'] },
};

const addedIn36: Readonly<Record<string, Kind>> = {
  'bootstrap-defrag-threshold-megabytes': number,
  'compact-hash-check-time': positiveDuration,
  'compaction-batch-limit': number,
  'compaction-sleep-interval': duration,
  'corrupt-check-time': duration,
  'discovery-dial-timeout': onlyVariable(duration),
  'discovery-insecure-skip-tls-verify': onlyVariable(boolean),
  'discovery-insecure-transport': onlyVariable(boolean),
  'discovery-keepalive-time': onlyVariable(duration),
  'discovery-keepalive-timeout': onlyVariable(duration),
  'discovery-request-timeout': onlyVariable(duration),
  'distributed-tracing-address': string,
  'distributed-tracing-instance-id': string,
  'distributed-tracing-sampling-rate': number,
  'distributed-tracing-service-name': string,
  'downgrade-check-time': duration,
  'enable-distributed-tracing': boolean,
  'experimental-warning-unary-request-duration': duration,
  'feature-gates': gates,
  'log-format': { ...string, text: [/^(?:json|console)$/, '`json` or `console`'] },
  'max-learners': number,
  'memory-mlock': boolean,
  'peer-skip-client-san-verification': onlyVariable(boolean),
  'peer-transport-security.skip-client-san-verification': onlyKey(boolean),
  'snapshot-catchup-entries': number,
  'warning-apply-duration': duration,
  'warning-unary-request-duration': duration,
  'watch-progress-notify-interval': duration,
};

const added: Readonly<Record<number, typeof addedIn36>> = {
  4: changedIn34,
  5: addedIn35,
  6: addedIn36,
};

/** Those whose values are checked. None is a secret. */
export const checkedValues = Object.values(added).flatMap((kinds) =>
  Object.keys(kinds).filter((key) => kinds[key]?.text),
);

/** The minor version before ignores these keys and variables, so `corrupt-check-time: 5m` in a file goes unnoticed. */
export const wrongTypes: Rule = ({ members }, to) =>
  members.flatMap(({ name, keyTypes, emptyKeys = [], settings = {} }) =>
    Object.entries(added[minorOf(to)] ?? {}).flatMap(([key, kind]) => {
      const { type, remedy = '', text, refused, since = to } = kind;
      const refuse = (what: string, first: string) => ({
        rule: 'wrong-types',
        why: `${what}, so ${to} does not start`,
        first,
      });
      if (emptyKeys.includes(key) || lt(to, since)) return [];
      if (type && (keyTypes?.[key] ?? type) !== type)
        return refuse(`\`${key}\` in the configuration file of ${name} is not a ${type}`, remedy);
      const value = settings[key];
      if (!value || !text) return [];
      if (refused?.test(value))
        return refuse(`${name} has \`${value}\` for \`${key}\``, 'Remove it, or use more than 0.');
      // In a file, only strings are parsed like variables.
      if (text[0].test(value) || (keyTypes && type !== 'string')) return [];
      return refuse(
        `${name} has \`${value}\` for \`${key}\``,
        `Remove it, or use a value such as ${text[1]}.`,
      );
    }),
  );
