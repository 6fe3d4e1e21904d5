import majorOf from 'semver/functions/major.js';
import { machinesIn } from '../../cluster/external/machines.ts';
import { BrokenCluster, ifBroken } from '../../etcd/broken-cluster.ts';
import { findingText } from '../../diagnosis/diagnose.ts';
import { readCluster } from '../../diagnosis/read-cluster.ts';
import { readPrefixes } from '../../diagnosis/read-prefixes.ts';
import type { EtcdInvocation } from '../../etcd/settings.ts';
import { preflight, preflightWarnings } from '../../diagnosis/upgrade/preflight.ts';
import { readDowngrade } from '../../diagnosis/upgrade/read-downgrade.ts';
import { readUsers } from '../../diagnosis/upgrade/read-users.ts';
import { readV2Keys } from '../../diagnosis/upgrade/read-v2-keys.ts';
import type { TriedState } from '../../diagnosis/upgrade/rule.ts';
import { confirmedV2Keys } from '../../diagnosis/upgrade/rules/v2-data.ts';
import { exitCode } from '../../lib/errors.ts';
import { readValue } from '../../lib/parameters.ts';
import { sentenceCase, visible } from '../../lib/format.ts';
import { accessFlags } from '../access.ts';
import { command, json } from '../command.ts';
import { loginOf } from '../diagnose/login.ts';
import { flag } from '../flag.ts';
import type { FlagTable, FlagValues } from '../flags.ts';
import { clusterNote, on, podFlags } from '../on/flags.ts';
import { readNamed } from '../on/read-named.ts';
import { print, say, warnings } from '../screen.ts';
import { resultJson, type UpgradeJson, withoutState } from './result-json.ts';
import { refusalText, resultText } from './result-text.ts';
import { tryMembers } from './try-members.ts';

const flags = {
  endpoints: flag.text('HOST:PORT,...', 'Name one member; the cluster lists the others'),
  on,
  to: {
    kind: 'text',
    value: 'VERSION',
    required: true,
    help: 'Check the change to this version, or image tag such as 3.6.5-0',
  },
  'snapshots-written': flag.switch(
    'Confirm that each member has written a snapshot since it ran 3.6',
  ),
  'v2store-checked': flag.switch('Confirm that you have migrated or deleted the v2 data'),
  checked: flag.list('NAME', 'Confirm a check that drill could not make, by the NAME it printed'),
  json,
  ...podFlags,
  ...accessFlags,
} as const satisfies FlagTable;

export default command({
  flags,
  examples: {
    'upgrade check --endpoints 10.0.0.1:2379 --to 3.6.16': 'Check the upgrade of a cluster',
    'upgrade check --on staging.yaml --to 3.7.4':
      'Also try the settings of the members with that release',
  },
  notes: [
    clusterNote,
    'With `--on`, it starts the new release with the settings of each member, in a container without a network. That needs a running Docker on this machine, and pulls the image of the release.',
    'With three or more members, it counts heartbeats for 5 to 15 s to check that followers reach each other. While members run different minor versions, it may miss a lost connection, and says so.',
  ],
  exitCodes: {
    0: 'Safe, as far as checked',
    1: 'Blocked',
    2: 'Unknown: drill could not check something, and `--checked` does not name it',
    3: 'The check could not run',
  },
  run: async (read) => {
    const given = { ...read, to: releaseOf(read.to) };
    const { text, result } = await check(given);
    if (given.json) print(JSON.stringify(result, null, 2));
    else say(text);
    return exitCodes[result.result];
  },
});

type Flags = FlagValues<typeof flags>;

const exitCodes = {
  safe: exitCode.held,
  blocked: exitCode.violated,
  unknown: exitCode.inconclusive,
} as const;

async function check(given: Flags): Promise<{ text: string; result: UpgradeJson }> {
  const { to } = given;
  if (majorOf(to) !== 3) {
    const what = "this version of drill knows only etcd 3. Read etcd's upgrade guide";
    return {
      text: `Unknown whether it is safe to change to ${to}: ${what}.`,
      result: { ...withoutState(to, 'unknown'), notes: [`${sentenceCase(what)}.`] },
    };
  }
  const state = await stateOf(given).catch(ifBroken);
  if (state instanceof BrokenCluster) {
    const blockers = [{ rule: 'unhealthy-member', why: state.why, first: `${state.remedy}.` }];
    return {
      text: refusalText(to, blockers),
      result: { ...withoutState(to, 'blocked'), blockers },
    };
  }
  const risks = preflightWarnings(state, to).map((each) => findingText(each, state.members));
  for (const risk of risks) warnings.write(`drill: Warning: ${visible(risk)}\n`);
  const refusals = preflight(state, to);
  const checked = given.checked.flatMap((names) => names.split(','));
  return {
    text: resultText(state, to, refusals, checked),
    result: { ...resultJson(state, to, refusals, checked), warnings: risks },
  };
}

/** Distributions append their build, as in `3.6.5-0` or `v3.6.5-k3s1`. A release candidate is not the release. */
function releaseOf(tag: string): string {
  const release = tag.replace(/[-+](?!alpha|beta|rc|pre|dev)[\w.+-]+$/i, '');
  return String(readValue(`--to ${tag}`, { kind: 'version' }, release));
}

async function stateOf(given: Flags): Promise<TriedState> {
  // They may be secret, so they stay out of the state.
  const settings = new Map<string, EtcdInvocation>();
  const named = await readNamed(given, process.env);
  const { state, voter, answering } = await readCluster(named.targets, {
    listens: true,
    comparesValues: true,
    machineOf: machinesIn(named.places, (id, each) => settings.set(id, each)),
  });
  const v2Keys = await readV2Keys(answering);
  return {
    ...state,
    // They tell a cluster of Kubernetes, where advice differs.
    ...(voter && { prefixes: await readPrefixes(voter) }),
    ...loginOf(named.flags, process.env, named.tls),
    ...(await readDowngrade(state, voter)),
    ...(await readUsers(state, voter)),
    trials: await tryMembers(settings, given.to, process.env),
    oldEntriesUpTo: given['snapshots-written'] ? 0 : 'unknown',
    v2Keys: given['v2store-checked'] ? confirmedV2Keys(v2Keys, given.to) : v2Keys,
  };
}
