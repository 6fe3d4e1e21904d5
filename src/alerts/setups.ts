import { type Setup, setupNames } from '../facts/alerts.ts';
import { accepts, type Matcher, matcherText } from './matcher.ts';
import { matchersFor, targetLabels } from './target-labels.ts';
import { ofTimers, watchesTimers } from './timers.ts';

/** Between two scrapes, and between two evaluations of a rule. */
export const everySeconds = 15;

/** Until an alert shows an event: a scrape, a recording rule, and its own evaluation. */
export const noticedWithinMs = 3 * everySeconds * 1000;

/**
 * The configuration of Prometheus for rules with these expressions; `address` serves the metrics, and `secured` members
 * have certificates. `neighbours` are the members of the healthy second cluster, which stay when `members` change.
 */
export function prometheusConfig(
  setup: Setup,
  expressions: readonly string[],
  address: string,
  members: readonly string[],
  secured: readonly string[],
  neighbours = members,
): object {
  const target = (path: string, instance: string, labels: object): object => ({
    targets: [address],
    labels: { __metrics_path__: path, instance: `${instance}:2379`, ...labels },
  });
  const member = (name: string, cluster: string): object => {
    const labels = memberLabels(setup, expressions, name, cluster);
    return cluster === neighbour
      ? target(`/before/${name}`, `n${name}`, { ...labels, cluster })
      : target(`/now/${name}`, name, labels);
  };
  const probed = probeLabels(expressions);
  const exporter = {
    targets: [address],
    labels: { __metrics_path__: '/timers', instance: 'backups:9100', ...nodeLabels(expressions) },
  };
  return {
    global: { scrape_interval: `${everySeconds}s`, evaluation_interval: `${everySeconds}s` },
    scrape_configs: [
      {
        job_name: 'etcd',
        static_configs: [
          ...members.map((name) => member(name, drilled)),
          ...(setup === 'pods' ? neighbours.map((name) => member(name, neighbour)) : []),
        ],
      },
      {
        job_name: 'certificates',
        static_configs: secured.map((name) => target(`/certificate/${name}`, name, probed)),
      },
      {
        job_name: 'node',
        static_configs: expressions.some(watchesTimers) ? [exporter] : [],
      },
    ],
  };
}

const ofMembers = (expressions: readonly string[]): Matcher[] =>
  matchersFor(expressions, /^(?:up$|etcd_|grpc_)/).filter((each) => !isOfAnotherJob(each));

const ofProbes = (expressions: readonly string[]): Matcher[] => matchersFor(expressions, /^probe_/);

const ofNode = (expressions: readonly string[]): Matcher[] => matchersFor(expressions, ofTimers);

function memberLabels(setup: Setup, expressions: readonly string[], name: string, cluster: string) {
  const job = 'etcd';
  const pod = { cluster, namespace: 'kube-system', pod: `etcd-${cluster}-${name}` };
  const usual = setup === 'pods' ? { job, ...pod } : { job };
  const others = { ...pod, container: 'etcd', service: '', endpoint: '' };
  return targetLabels(ofMembers(expressions), usual, others);
}

const probeLabels = (expressions: readonly string[]) =>
  targetLabels(ofProbes(expressions), { job: 'certificates' }, {});

const nodeLabels = (expressions: readonly string[]) =>
  targetLabels(ofNode(expressions), { job: 'node' }, {});

/** Finds a condition on a label that members lack in a run with these rules, and the value that they have instead. */
export function unmatchedLabels(expressions: readonly string[]) {
  const targets = [
    ...setupNames.map(
      (setup) => [ofMembers, memberLabels(setup, expressions, 'm1', drilled)] as const,
    ),
    [ofProbes, probeLabels(expressions)] as const,
    [ofNode, nodeLabels(expressions)] as const,
  ];
  return (expr: string): { readonly matcher: Matcher; readonly actual: string } | undefined =>
    targets.flatMap(([matchersIn, labels]) =>
      matchersIn([expr]).flatMap((matcher) => {
        const actual = labels[matcher.label];
        return actual === undefined || accepts(matcher, actual) ? [] : { matcher, actual };
      }),
    )[0];
}

/** Members get the labels that rules select, even misspelt ones. These queries show whether a team's members have them. */
export function labelQueries(expressions: readonly string[]): string[] {
  const queries = expressions.flatMap((expr) => {
    const given = memberLabels('hosts', [expr], 'm1', drilled);
    const selected = ofMembers([expr]).filter(({ label }) => label in given);
    const texts = [...new Set(selected.map(matcherText))].toSorted();
    return texts.length === 0 ? [] : [`etcd_server_id{${texts.join(', ')}}`];
  });
  return [...new Set(queries)];
}

export type UnmatchedLabels = ReturnType<typeof unmatchedLabels>;

const drilled = 'drilled';

/** Other jobs have these metrics, too. */
const isOfAnotherJob = ({ metric, label, value }: Matcher): boolean =>
  /^(?:up$|grpc_|process_|go_)/.test(metric) && label === 'job' && !value.includes('etcd');

/** A second cluster, which is healthy. */
export const neighbour = 'neighbour';
