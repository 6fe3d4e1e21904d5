import lt from 'semver/functions/lt.js';
import minorOf from 'semver/functions/minor.js';
import {
  allowDowngrade,
  choice,
  DrillError,
  duration,
  membersSurvive,
  pathOf,
  runPreflight,
  scenario,
  sound,
  upgradeCluster,
  version,
  writeGapWithin,
} from '../index.ts';

export default scenario(
  {
    summary:
      'Downgrade a cluster to an older etcd version, one member after another, under load. No acknowledged write may be lost.',
    teaches:
      'A member older than the cluster version exits at once (`version "3.7.0" is not supported` since 3.6, `invalid downgrade` before). `etcdctl downgrade enable` first lowers the version of the cluster and its storage, within seconds and under load. Then downgrade one member after another, as in an upgrade. Go one minor version at a time, down to 3.5. From there, members of 3.4.32 or later can join with `--next-cluster-version-compatible`; for anything older you need a snapshot from before the upgrade. `etcdctl downgrade cancel` reports success even if no downgrade was in progress.',
    matrix: { members: [3, 5, 7] },
    parameters: {
      from: version('3.7.5', 'version at the start'),
      to: version('3.6.16', 'version at the end, 3.5 or newer'),
      enable: choice(['yes', 'no'], 'yes', 'whether to run `downgrade enable` before each step'),
      ending: choice(
        ['stop', 'kill'],
        'stop',
        'how to stop a member; a graceful stop takes 7 s while watches are open',
      ),
      rest: duration('2s', 'pause between two members'),
    },
    short: { ending: 'kill', rest: '200ms' },
    control: {
      set: { enable: 'no' },
      violates: ['timeline', 'members-survive', 'converges'],
      because: 'a member older than the cluster version does not start',
    },
    cluster: ({ from }) => ({ etcd: [from] }),
    images: ({ from, to }) => {
      if (!lt(to, from))
        throw new DrillError(
          `${to} is not older than ${from}. Use \`drill run rolling-upgrade\` to upgrade.`,
        );
      if (minorOf(to) < 5)
        throw new DrillError(
          `This drill cannot downgrade to ${to}. The oldest possible version is 3.5.`,
        );
      return pathOf(from, to, 'safe').slice(1);
    },
    // Members whose releases check permissions differently would diverge.
    load: { defrag: false, users: false },
    assertions: [membersSurvive(), writeGapWithin('3s', { during: 'change-version' }), ...sound()],
  },
  async (stage) => {
    const { from, to, enable, ending, rest } = stage.parameters;
    const pace = { ending, rest };
    let now = from;
    for (const next of pathOf(from, to, 'safe').slice(1)) {
      if (enable === 'yes') {
        if (minorOf(next) < minorOf(now)) await allowDowngrade(stage, next);
        await runPreflight(stage, next, { oldEntriesUpTo: 0, promoted: [] }, pace);
      }
      await upgradeCluster(stage, next, { rollBack: false, ...pace });
      now = next;
    }
    await stage.step('Keep writing', () => stage.load.run(rest));
  },
);
