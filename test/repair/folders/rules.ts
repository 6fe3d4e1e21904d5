import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { contentOf, type Hosts, liveFiles, logFiles, names } from './hosts.ts';

/**
 * What is wrong on the hosts, by the first three rules of a repair. The fourth is that what cannot be finished can be
 * undone: the tests show it by doing that.
 */
export const brokenRules = (hosts: Hosts): string[] => [
  ...names.flatMap((name) => mixedData(hosts, name)),
  ...hosts.startedEmpty.map((name) => `${name} was started on an empty folder`),
  ...names.flatMap((name) => lostData(hosts, name)),
];

/** Live data is wholly old or wholly restored, and stays in place while etcd runs. */
function mixedData(hosts: Hosts, name: string): string[] {
  const files = liveFiles(hosts, name);
  const kinds = new Set(hosts.running.has(name) ? files : files.filter(Boolean));
  const isMoved =
    hosts.running.has(name) && kinds.has(undefined) && !hosts.startedEmpty.includes(name);
  return kinds.size > 1 || isMoved
    ? [`${name} has the live files ${files.map(String).join(', ')}`]
    : [];
}

/** Only copies of a backup are deleted. Data that a member has run on is none. */
function lostData(hosts: Hosts, name: string): string[] {
  const kept = readdirSync(join(hosts.root, name), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
    .map((path) => `${basename(path)} of ${name} ${contentOf(path)}`);
  return [...hosts.served]
    .filter((data) => data.startsWith(`${name} `))
    .flatMap((data) => ['db', ...logFiles].map((file) => `${file} of ${data}`))
    .filter((file) => !kept.includes(file))
    .map((file) => `${file} was deleted`);
}
