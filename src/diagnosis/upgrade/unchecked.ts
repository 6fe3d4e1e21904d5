import gte from 'semver/functions/gte.js';
import minorOf from 'semver/functions/minor.js';
import { nameList } from '../../lib/listed.ts';
import { hasRevocationList } from '../certificate-gaps.ts';
import { type Diagnosis, diagnose } from '../diagnose.ts';
import { doubtfulStarts, editedUnits, hasEditedFile, withUnreadStart } from '../edited.ts';
import { unreadMachines } from '../members.ts';
import { peersIn } from '../peer-certificates.ts';
import { hiddenDowngrade } from '../rules/known-flaws.ts';
import { hasSetting, settingOf } from '../settings.ts';
import { isSwitchedOn } from '../../etcd/is-switched-on.ts';
import { minorVersions } from '../../etcd/releases/minor-versions.ts';
import { fixesOf, isKnownRelease } from '../../etcd/releases/releases.ts';
import { general } from './preflight.ts';
import { type Facts, factsOf, type TriedState } from './rule.ts';
import { isPlain } from './rules/lost-settings.ts';
import { hasFirstMembers, promotedLearners } from './rules/promoted-learners.ts';
import { gaining } from './rules/refused-certificates.ts';
import { turnsV2Off } from './rules/v2-data.ts';
import { flagsUnknownTo } from './unknown-flags.ts';

/** A fact that can block a version change, and that was not read. */
export interface Unchecked {
  /** For `--checked`. Scripts contain it, so it never changes. */
  readonly name: string;
  readonly what: string;
  /** Whether it is out of reach in healthy clusters, too. Any other one leaves the verdict unknown until it is confirmed. */
  readonly isUsual: boolean;
}

export const uncheckedFacts = (state: TriedState, to: string): Unchecked[] =>
  uncheckedIn(factsOf(state), to);

const uncheckedIn = (state: Facts, to: string): Unchecked[] => [
  ...unknownReleases(state, to),
  ...machines(state),
  ...flags(state, to),
  ...untried(state, to),
  ...standIns(state, to),
  ...newGo(state, to),
  ...nextStart(state),
  ...editedFiles(state),
  ...doubtfulStarts(state).map(({ what }) => ({ name: 'restart', what, isUsual: false })),
  ...volumes(state),
  ...dataFiles(state),
  ...clientCertificates(state, to),
  ...downgrade(state, to),
  ...hiddenV2Keys(state, to),
  ...largeEntries(state, to),
  ...oldClients(state, to),
  ...oldPromotions(state, to),
  ...staleMembers(to),
  ...newerData(state, to),
  ...revocationLists(state, to),
  ...unusedAuthorities(state, to),
  ...diagnose(state, general).unseen.flatMap((gap) => ofDiagnosis(state, gap)),
  ...replacedFiles(state),
];

/** The codes of the gaps that healthy clusters have, too. */
const usual = new Set([
  'certificate-starts',
  'client-authority',
  'gateway-certificates',
  'hidden-peer-authority',
  'hidden-quota',
  'links',
  'masked-link',
  'peer-client-certificates',
  'revoked-certificates',
  'server-authority',
  'unhashable',
]);

function ofDiagnosis(state: Facts, { rule, code, what }: Diagnosis['unseen'][number]): Unchecked[] {
  // A member that does not answer blocks the change, and an edited unit has its own name.
  if (code === 'status' || code === 'unit-files') return [];
  if (rule === 'own-cluster') return [force(state)];
  // 3.3 does not tell what the comparison needs.
  const isTooOld =
    code === 'data' && state.members.some(({ version }) => version.startsWith('3.3.'));
  return [
    { name: rule === 'certificates' ? code : rule, what, isUsual: usual.has(code) || isTooOld },
  ];
}

/** Tools backdate certificates, so their dates do not show every renewal. */
function replacedFiles(state: Facts): Unchecked[] {
  const old = peersIn(state).filter(({ own, isRenewed }) => own.beginsAt && !isRenewed);
  const what = `whether the peer certificates or trusted authorities of ${nameList(old)} were replaced since their start: only a restart shows that new ones work`;
  return old.length > 0 ? [{ name: 'certificate-files', what, isUsual: true }] : [];
}

function force(state: Facts): Unchecked {
  const hasFlags = state.members.every((member) => member.flags ?? member.commandLine.value);
  const what = `whether a ${hasFlags ? '' : 'flag, '}variable or file sets \`force-new-cluster\`, with which a member forms a separate cluster when it restarts${hint(state)}`;
  return { name: 'own-cluster', what, isUsual: true };
}

function machines(state: Facts): Unchecked[] {
  const unread = unreadMachines(state);
  const what = `whether ${nameList(unread)} would come back from a restart: drill could not read the settings and files. Check that the cluster file names the right host or container`;
  return unread.length === 0 ? [] : [{ name: 'machines', what, isUsual: false }];
}

const hint = ({ namesMachines }: Facts): string => (namesMachines ? '' : '. `--on` checks this');

/** `to`, and newer releases of members: these may have flags and data that `to` refuses. */
const unknownReleases = ({ members }: Facts, to: string): Unchecked[] =>
  [...new Set([to, ...members.map(({ version }) => version)])]
    .filter((version) => version !== '' && gte(version, to) && !isKnownRelease(version))
    .map((version) => {
      const { newest } =
        minorVersions[minorOf(version)] ?? Object.values(minorVersions).at(-1) ?? {};
      return {
        name: `etcd-${version}`,
        what: `what has changed in etcd ${version}: the newest release that this version of drill knows is ${newest}. Update drill, or read etcd's changelog and upgrade guide`,
        isUsual: false,
      };
    });

/** etcd reports at most its command line. The rest can be checked only if the machines of the members are known. */
function flags(state: Facts, to: string): Unchecked[] {
  const { members } = state;
  const unread = members.filter((member) => member.version !== '' && member.flags === undefined);
  const refused = [...new Set(unread.flatMap(({ version }) => flagsUnknownTo(to, version)))];
  const isOtherMinor = unread.some(({ version }) => minorOf(version) !== minorOf(to));
  if (refused.length === 0 && !isOtherMinor) return [];
  const silent = unread.filter(({ commandLine }) => commandLine.value === undefined);
  const what =
    silent.length > 0
      ? `flags of ${nameList(silent)}`
      : `variables and configuration files of ${unread.length < members.length ? nameList(unread) : 'the members'}`;
  const isUpgrade = unread.some(({ version }) => minorOf(version) < minorOf(to));
  const named = (isUpgrade ? refused : refused.slice(0, 3)).map((flag) => `\`${flag}\``).join(', ');
  const except = named.includes('=') ? ', but not those with a value' : '';
  const known = `. ${to} does not start with ${isUpgrade ? '' : 'later flags such as '}${named}, and ignores them as \`ETCD_…\` variables${except}`;
  return [
    {
      name: 'flags',
      what: `the ${what}, which etcd does not report${named && known}${hint(state)}`,
      isUsual: !isOtherMinor,
    },
  ];
}

/** Where settings are unread, `flags` and `data-files` say so. */
function untried({ members }: Facts, to: string): Unchecked[] {
  const open = members.filter(
    ({ machine, trial }) => machine.value && (!trial || trial.state === 'unknown'),
  );
  const byReason = Map.groupBy(open, ({ trial }) =>
    trial?.state === 'unknown' ? trial.reason : 'drill did not try',
  );
  return [...byReason].map(([reason, same]) => ({
    name: 'start',
    what: `whether ${to} starts with the settings of ${nameList(same)}: ${reason}`,
    isUsual: false,
  }));
}

function standIns({ members }: Facts, to: string): Unchecked[] {
  const tried = members.filter(({ trial }) => trial?.state === 'started');
  const what = `the addresses, key files and permissions of ${nameList(tried)}: ${to} started with their settings, but with stand-ins for these. Change one member first`;
  return tried.length === 0 ? [] : [{ name: 'stand-ins', what, isUsual: true }];
}

/** Even patch releases change the version of Go, and each refuses more certificates. */
function newGo({ members, certificates }: Facts, to: string): Unchecked[] {
  const what = `whether ${to} accepts the certificates: a newer Go refuses more, and drill knows only the common cases. Change one member first`;
  const isOpen =
    certificates.value?.some(({ endsAt }) => endsAt) &&
    members.some(({ version }) => version && !gte(version, to));
  return isOpen ? [{ name: 'new-go', what, isUsual: true }] : [];
}

function nextStart(state: Facts): Unchecked[] {
  const [edited] = editedUnits(state);
  if (edited) return [{ name: 'unit-files', what: edited.what, isUsual: false }];
  const unread = withUnreadStart(state);
  const same = `whether ${nameList(unread)} would start with the same flags and variables again: drill read those of the running etcd`;
  return unread.length === 0 ? [] : [{ name: 'next-start', what: same, isUsual: true }];
}

/** The rules read the new file, but know only some of its keys. */
function editedFiles(state: Facts): Unchecked[] {
  const edited = state.members.filter(hasEditedFile);
  const what = `whether ${nameList(edited)} can start with the configuration file, which seems to have changed since the last start`;
  return edited.length === 0 ? [] : [{ name: 'config-file', what, isUsual: false }];
}

/** The program may also be replaced inside the container. */
function volumes({ members }: Facts): Unchecked[] {
  const bare = members.filter(({ hasNoVolume }) => hasNoVolume);
  const what = `whether the data of ${nameList(bare)} survives the change: it is in no named volume, so a new container may start without it`;
  return bare.length === 0 ? [] : [{ name: 'volumes', what, isUsual: false }];
}

function dataFiles(state: Facts): Unchecked[] {
  const { members } = state;
  const hidden = members.filter(({ hidesFiles }) => hidesFiles);
  const blind = `whether the members would start again, and find their data${hint(state)}`;
  if (members.every(({ settings, hidesFiles }) => settings === undefined && !hidesFiles))
    return [{ name: 'data-files', what: blind, isUsual: true }];
  const what = `whether ${nameList(hidden)} would find all files and free space at the next start: drill sees only part of that in k3s, in an image without a shell, and in folders that are closed to it`;
  return hidden.length === 0 ? [] : [{ name: 'data-files', what, isUsual: true }];
}

/** 3.3 asks for them only with `--client-cert-auth`. */
function clientCertificates({ members }: Facts, to: string): Unchecked[] {
  const open = members.filter(
    (each) =>
      each.version.startsWith('3.3.') &&
      hasSetting(each, 'trusted-ca-file') &&
      !isPlain(each, 'client') &&
      !isSwitchedOn(settingOf(each, 'client-cert-auth')),
  );
  const what = `whether all clients of ${nameList(open)} have certificates: with \`--trusted-ca-file\`, ${to} refuses the others even without \`--client-cert-auth\``;
  return open.length > 0 && minorOf(to) > 3
    ? [{ name: 'client-certificates', what, isUsual: false }]
    : [];
}

const downgrade = (state: Facts, to: string): Unchecked[] =>
  state.isDowngradeUnknown && minorOf(to) > 4
    ? [{ name: 'downgrade', what: hiddenDowngrade(state), isUsual: false }]
    : [];

function hiddenV2Keys({ v2Keys, clusterVersion }: Facts, to: string): Unchecked[] {
  const what = `keys of the v2 API whose names begin with \`_\`, which etcd does not list. ${to} serves them only with \`--enable-v2\``;
  return (v2Keys === 'unknown' || v2Keys === 'served') && turnsV2Off(clusterVersion, to)
    ? [{ name: 'v2-data', what, isUsual: true }]
    : [];
}

/** Before 3.5.5, etcd writes entries that it cannot read at its next start. */
function largeEntries({ members }: Facts, to: string): Unchecked[] {
  const allowing = members.filter(
    (each) => Number(settingOf(each, 'max-request-bytes')) >= 10 * 1024 ** 2,
  );
  const what = `whether the write-ahead log has a request of 10 MiB or more, which \`--max-request-bytes\` allows: ${to} does not start with one`;
  return allowing.length > 0 && !gte(to, '3.5.5')
    ? [{ name: 'large-requests', what, isUsual: false }]
    : [];
}

/** Only a snapshot shows them. */
function staleMembers(to: string): Unchecked[] {
  const what = `whether the database has stale members from a restore, which ${to} counts for the quorum: \`drill backup\` warns of them`;
  return minorOf(to) < 7 ? [] : [{ name: 'stale-members', what, isUsual: true }];
}

/** 3.5 and older ignore, and keep, the marks that a newer version left in their data. */
function newerData({ clusterVersion }: Facts, to: string): Unchecked[] {
  const what = `whether the data came from a backup of etcd 3.${minorOf(to) + 1} or later, with which ${to} may not start: \`drill rehearse\` of a new backup tells`;
  const isOpen = minorOf(clusterVersion) < minorOf(to) && [5, 6].includes(minorOf(to));
  return isOpen ? [{ name: 'newer-data', what, isUsual: true }] : [];
}

/** What clients may rely on, by the minor version that ends it. */
const endedIn = { 4: 'the path `/v3alpha`', 6: 'a peer port' };

const oldClients = ({ clusterVersion }: Facts, to: string): Unchecked[] =>
  Object.entries(endedIn)
    .filter(([minor]) => minorOf(clusterVersion) < Number(minor) && Number(minor) <= minorOf(to))
    .map(([, way]) => ({
      name: 'old-clients',
      what: `whether clients use ${way}, where ${to} no longer serves them`,
      isUsual: true,
    }));

/** A promoted member repairs its record when it starts, but only on members that have the fix by then. */
function oldPromotions(state: Facts, to: string): Unchecked[] {
  const { members } = state;
  const isOpen =
    minorOf(to) >= 6 &&
    members.length > 1 &&
    members.some(({ version }) => version.startsWith('3.5.')) &&
    members.some(({ wasLearner }) => wasLearner !== false) &&
    !hasFirstMembers(state) &&
    promotedLearners(state, to).length === 0;
  const what = `whether members still store promoted members as learners, with which ${to} may not start (\`too many learner members\`). If members joined as learners before ${fixesOf('19557')[0]}, as with kubeadm, restart each one again while all run that release or a later one`;
  return isOpen ? [{ name: 'promoted-learners', what, isUsual: false }] : [];
}

function revocationLists(state: Facts, to: string): Unchecked[] {
  const reading = gaining(state, to, 'refusal of old revocation lists').filter(hasRevocationList);
  const what = `the format of the files in \`--client-crl-file\` and \`--peer-crl-file\` of ${nameList(reading)}. ${to} refuses every connection unless they are DER, and of version 2: check that \`openssl crl -inform DER -in FILE -noout -text\` shows \`Version 2\`, and that the file does not begin with \`-----BEGIN\``;
  return reading.length > 0 ? [{ name: 'revocation-lists', what, isUsual: false }] : [];
}

/** etcd parses its whole file, which may be another one than `--cacert`. */
function unusedAuthorities(state: Facts, to: string): Unchecked[] {
  const isRefused =
    state.certificates.value?.some(
      (each) => each.role === 'spare-authority' && (each.hasNegativeSerial || each.rareFeature),
    ) &&
    (['refusal of negative serial numbers', 'refusal of repeated policies'] as const).some(
      (refusal) => gaining(state, to, refusal).length > 0,
    );
  const what = `whether members have the unused certificate in \`--cacert\` that has a negative serial number or a rare extension. ${to} may not start with it: remove it from their files, and from \`--cacert\``;
  return isRefused ? [{ name: 'negative-serials', what, isUsual: false }] : [];
}
