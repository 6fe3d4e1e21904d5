import { describe, expect, test } from 'vitest';
import { labelQueries, prometheusConfig } from '../../src/alerts/setups.ts';
import type { Setup } from '../../src/facts/alerts.ts';

/** The labels of the first member, without empty ones. */
function labelsFor(setup: Setup, ...expressions: readonly string[]): object {
  const { scrape_configs: jobs } = prometheusConfig(setup, expressions, 'a:1', ['m1'], []) as {
    scrape_configs: { static_configs: { labels: Record<string, string> }[] }[];
  };
  const labels = jobs[0]?.static_configs[0]?.labels ?? {};
  return Object.fromEntries(
    Object.entries(labels).filter(([name, value]) => value !== '' && !name.startsWith('__')),
  );
}

describe('the labels of members', () => {
  test('are those of a host or a pod', () => {
    const hosts = { job: 'etcd', instance: 'm1:2379' };
    expect(labelsFor('hosts', 'up{job=~".*etcd.*"} == 0')).toEqual(hosts);
    const pod = { cluster: 'drilled', namespace: 'kube-system', pod: 'etcd-drilled-m1' };
    expect(labelsFor('pods', 'etcd_x > 1')).toEqual({ ...hosts, ...pod });
  });

  test('have the values that the rules select', () => {
    const expr = 'etcd_x{job=~"(etcd-main|etcd-events)", cluster="prod", pod=~"etcd-.+"} > 1';
    expect(labelsFor('hosts', expr)).toEqual({
      job: 'etcd-main',
      instance: 'm1:2379',
      cluster: 'prod',
      pod: 'etcd-drilled-m1',
    });
  });

  test('include those of the team, but not those that etcd sets', () => {
    const expr =
      'grpc_x{job=~"kube-etcd.*", env="prod", zone=~"eu-.+", grpc_code="OK", To="1"} > 1';
    expect(labelsFor('hosts', expr)).toEqual({
      job: 'kube-etcd',
      instance: 'm1:2379',
      env: 'prod',
      zone: 'eu-x',
    });
    expect(labelsFor('hosts', 'etcd_x{job=~"(?i)ETCD"} > 1')).toMatchObject({ job: 'etcd' });
  });

  test('are those of most rules, so that the others match nothing', () => {
    const usual = 'etcd_x{job="kube-etcd"} > 1';
    expect(labelsFor('hosts', usual, usual, 'etcd_x{job="etdc"} > 1')).toMatchObject({
      job: 'kube-etcd',
    });
  });

  test('do not follow rules for other programs', () => {
    expect(labelsFor('hosts', 'up{job="node"} == 0', 'node_x{job="node"} > 1')).toMatchObject({
      job: 'etcd',
    });
  });
});

test('a query names each set of labels that drill took from the rules', () => {
  const rules = [
    'up{job="etcd-bakup", env="prod"} == 0',
    'grpc_x{env="prod", job="etcd-bakup", grpc_code="OK"} > 1',
    'etcd_x{job="etdc"} > 1',
    'etcd_x{To="1"} > 1',
  ];
  expect(labelQueries(rules)).toEqual([
    'etcd_server_id{env="prod", job="etcd-bakup"}',
    'etcd_server_id{job="etdc"}',
  ]);
});
