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
import { visible } from '../../lib/format.ts';
import { accessFlags, on, readPlaces, readTargets } from '../access.ts';
import { command } from '../command.ts';
import { loginOf } from '../diagnose/login.ts';
import { flag } from '../flag.ts';
import type { FlagTable, FlagValues } from '../flags.ts';
import { say, warnings } from '../screen.ts';
import { refusalText, resultCode, resultText } from './result-text.ts';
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
    'Confirm that each member saved a snapshot of writes made under 3.6',
  ),
  'v2store-checked': flag.switch('Confirm that you took care of data of the v2 API'),
  checked: flag.list('NAME', 'Confirm that you checked what drill could not; it prints NAME'),
  ...accessFlags,
} as const satisfies FlagTable;

export default command({
  flags,
  examples: {
    'upgrade check --endpoints 10.0.0.1:2379 --to 3.6.16': 'Check the upgrade of a cluster',
    'upgrade check --on staging.yaml --to 3.7.4':
      'Also try the settings of its members on that release',
  },
  notes: [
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
    if (majorOf(given.to) !== 3) {
      process.stdout.write(
        `Unknown whether it is safe to change to ${given.to}: this version of drill knows only etcd 3. Read etcd's upgrade guide.\n`,
      );
      return exitCode.inconclusive;
    }
    const state = await stateOf(given).catch(ifBroken);
    if (state instanceof BrokenCluster) {
      const { why, remedy } = state;
      say(refusalText(given.to, [{ rule: 'unhealthy-member', why, first: `${remedy}.` }]));
      return exitCode.violated;
    }
    for (const finding of preflightWarnings(state, given.to))
      warnings.write(`drill: Warning: ${visible(findingText(finding, state.members))}\n`);
    const refusals = preflight(state, given.to);
    const checked = given.checked.flatMap((names) => names.split(','));
    say(resultText(state, given.to, refusals, checked));
    return resultCode(state, given.to, refusals, checked);
  },
});

/** Distributions append their build, as in `3.6.5-0` or `v3.6.5-k3s1`. A release candidate is not the release. */
function releaseOf(tag: string): string {
  const release = tag.replace(/[-+](?!alpha|beta|rc|pre|dev)[\w.+-]+$/i, '');
  return String(readValue(`--to ${tag}`, { kind: 'version' }, release));
}

async function stateOf(given: FlagValues<typeof flags>): Promise<TriedState> {
  // They may be secret, so they stay out of the state.
  const settings = new Map<string, EtcdInvocation>();
  const { state, voter, answering } = await readCluster(await readTargets(given, process.env), {
    listens: true,
    comparesValues: true,
    machineOf: machinesIn(await readPlaces(given, process.env), (id, each) =>
      settings.set(id, each),
    ),
  });
  const v2Keys = await readV2Keys(answering);
  return {
    ...state,
    // They tell a cluster of Kubernetes, where advice differs.
    ...(voter && { prefixes: await readPrefixes(voter) }),
    ...loginOf(given, process.env),
    ...(await readDowngrade(state, voter)),
    ...(await readUsers(state, voter)),
    trials: await tryMembers(settings, given.to, process.env),
    oldEntriesUpTo: given['snapshots-written'] ? 0 : 'unknown',
    v2Keys: given['v2store-checked'] ? confirmedV2Keys(v2Keys, given.to) : v2Keys,
  };
}
