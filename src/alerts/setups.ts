import type { Setup } from '../facts/alerts.ts';
import type { Matcher } from './promql.ts';
import { matchersFor, targetLabels } from './target-labels.ts';

/** Between two scrapes, and between two evaluations of a rule. */
export const everySeconds = 15;

/**
 * The configuration of Prometheus for rules with these expressions; `address` serves the metrics, and `secured` members
 * have certificates.
 */
export function prometheusConfig(
  setup: Setup,
  expressions: readonly string[],
  address: string,
  members: readonly string[],
  secured: readonly string[],
): object {
  const matchers = matchersFor(expressions, /^(?:up$|etcd_|grpc_)/).filter(
    (each) => !isOfAnotherJob(each),
  );
  const target = (path: string, instance: string, labels: object): object => ({
    targets: [address],
    labels: { __metrics_path__: path, instance: `${instance}:2379`, ...labels },
  });
  const member = (name: string, cluster: string): object => {
    const job = 'etcd';
    const pod = { cluster, namespace: 'kube-system', pod: `etcd-${cluster}-${name}` };
    const usual = setup === 'pods' ? { job, ...pod } : { job };
    const others = { ...pod, container: 'etcd', service: '', endpoint: '' };
    return cluster === neighbour
      ? target(`/before/${name}`, `n${name}`, {
          ...targetLabels(matchers, usual, others),
          cluster,
        })
      : target(`/now/${name}`, name, targetLabels(matchers, usual, others));
  };
  const probed = targetLabels(matchersFor(expressions, /^probe_/), { job: 'certificates' }, {});
  return {
    global: { scrape_interval: `${everySeconds}s`, evaluation_interval: `${everySeconds}s` },
    scrape_configs: [
      {
        job_name: 'etcd',
        static_configs: [
          ...members.map((name) => member(name, 'drilled')),
          ...(setup === 'pods' ? members.map((name) => member(name, neighbour)) : []),
        ],
      },
      {
        job_name: 'certificates',
        static_configs: secured.map((name) => target(`/certificate/${name}`, name, probed)),
      },
    ],
  };
}

/** Other jobs have `up`, too. */
export const isOfAnotherJob = ({ metric, label, value }: Matcher): boolean =>
  metric === 'up' && label === 'job' && !value.includes('etcd');

/** A second cluster, which is healthy. */
export const neighbour = 'neighbour';
