import { writeFileSync } from 'node:fs';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openClient } from '../../src/etcd/client.ts';
import {
  type ComposeProject,
  names,
  startComposeProject,
  variablesOf,
} from '../fixtures/docker/compose-project.ts';
import { docker } from '../fixtures/docker/docker.ts';
import { drill } from '../fixtures/drill.ts';
import { keysIn } from '../fixtures/keys-in.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';
import { undoWords } from '../fixtures/undo-words.ts';
import { until } from '../fixtures/until.ts';

// Compose with an image whose start script behaves as Bitnami's up to 3.5.17-r3.

const name = 'drill-test-scripted';
const [toolbox, image] = [`${name}-toolbox`, `${name}-etcd`];
const folder = temporaryFolder();
const on = ['--on', 'prod.yaml'];
const long = { timeout: 300_000 };
let project: ComposeProject;

/** It chooses the data folder, notes the member's id there, and at later starts fails unless the cluster knows that id. */
const startScript = `#!/bin/sh -e
export ETCD_DATA_DIR=$VOLUME/data
note=$ETCD_DATA_DIR/member_id
if [ ! -d "$ETCD_DATA_DIR/member" ] || [ -s "$note" ]; then
  etcd >/dev/null 2>&1 &
  until etcdctl endpoint health >/dev/null 2>&1; do sleep 1; done
  if [ -s "$note" ]; then
    etcdctl member update "$(cat "$note")" --peer-urls "$ETCD_INITIAL_ADVERTISE_PEER_URLS"
  else
    etcdctl member list | grep -F "$ETCD_INITIAL_ADVERTISE_PEER_URLS" | cut -d , -f 1 >"$note"
  fi
  kill $!
  wait
fi
exec etcd
`;

async function projectWith(etcd: string): Promise<object> {
  const input = `FROM ${toolbox}
COPY --from=${etcd} /usr/local/bin /usr/local/bin
RUN echo ${btoa(startScript)} | base64 -d >/start && chmod 755 /start && install -d -o 1001 /bitnami/etcd /elsewhere
USER 1001
ENTRYPOINT ["/start"]
`;
  await execa('docker', ['build', '--quiet', '--tag', image, '-'], { input });
  const serviceOf = (each: string) => serviceIn(each, '/bitnami/etcd');
  return {
    services: Object.fromEntries(names.map((each) => [each, serviceOf(each)])),
    volumes: Object.fromEntries(names.map((each) => [each, {}])),
  };
}

const serviceIn = (member: string, volume: string) => ({
  image,
  environment: [
    ...variablesOf(member).filter((each) => !each.includes('DATA_DIR')),
    `VOLUME=${volume}`,
  ],
  volumes: [`${member}:${volume}`],
});

async function exits(code: number, ...words: string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await drill(words, { cwd: folder.path });
  expect(exitCode, stdout + stderr).toBe(code);
  return stdout + stderr;
}

const inMember = (member: string, ...words: string[]): Promise<string> =>
  docker(['exec', project.containerOf(member), ...words]);

const scriptsEnd = () =>
  until('the scripts to end', 120_000, async () => {
    const first = await Promise.all(names.map((each) => inMember(each, 'cat', '/proc/1/comm')));
    return first.every((program) => program.trim() === 'etcd') || undefined;
  });

async function expectKeys(keys: readonly string[]): Promise<void> {
  await scriptsEnd();
  for (const member of names) {
    await using client = openClient(await project.targetOf(member));
    expect(await keysIn(client)).toEqual(keys);
  }
}

const put = (key: string) =>
  until('a write', 30_000, () => inMember('etcd1', 'etcdctl', 'put', key, 'v'));

beforeAll(async () => {
  await exits(0, 'setup', '--toolbox', toolbox);
  project = await startComposeProject(name, undefined, projectWith);
  await scriptsEnd();
  await put('saved');
  await exits(0, 'attach', `compose:${name}`, '--save', 'prod.yaml');
}, 600_000);

afterAll(async () => {
  await project?.[Symbol.asyncDispose]();
  await docker(['rmi', image, toolbox]);
  folder[Symbol.dispose]();
});

test(
  'stopped members are rescued and restored, and their old ids move with the old data',
  long,
  async () => {
    await project.compose('stop', '--timeout=2');
    await exits(0, 'rescue', ...on, '--to', 'backups');
    const output = await exits(0, 'restore', 'backups', ...on, '--yes');
    expect(output).toContain('/bitnami/etcd/data.drill/member.before-');
    await expectKeys(['saved']);
    const notes = await project.inVolume('etcd2', 'cd /bitnami/etcd; find . -name member_id');
    expect(notes.trim()).toMatch(/^\.\/data\.drill\/member\.before-\w+\/member_id$/);
  },
);

test('a second restore of the running members is undone', long, async () => {
  await put('later');
  const output = await exits(0, 'restore', 'backups', ...on, '--yes');
  await expectKeys(['saved']);
  await exits(0, 'restore', ...undoWords(output), ...on, '--yes');
  await expectKeys(['later', 'saved']);
});

test('a stopped member is replaced, although it has noted its old id', long, async () => {
  await project.compose('stop', '--timeout=2', 'etcd3');
  await project.inVolume('etcd3', 'cd /bitnami/etcd/data; rm -r member/wal; echo 1234 >member_id');
  await exits(0, 'replace', 'etcd3', ...on, '--yes');
  await expectKeys(['later', 'saved']);
});

test('a folder that drill can only guess is not read, instead of empty', long, async () => {
  await project.compose('stop', '--timeout=2');
  const changes = `${folder.path}/changes.yaml`;
  const { environment, volumes } = serviceIn('etcd3', '/elsewhere');
  const service = `{ environment: ${JSON.stringify(environment)}, volumes: !override ${JSON.stringify(volumes)} }`;
  writeFileSync(changes, `services: { etcd3: ${service} }`);
  await project.compose('-f', 'compose.yaml', '-f', changes, 'up', '--no-start', 'etcd3');
  const { stdout, stderr } = await drill(['rescue', ...on, '--to', 'guessed'], {
    cwd: folder.path,
  });
  expect(stdout + stderr).toMatch(/etcd3-1\s+were\s+not\s+read:\s+A\s+script\s+chooses/);
  const diagnosis = await drill(['diagnose', '--quick', '--json', ...on], { cwd: folder.path });
  expect(JSON.parse(diagnosis.stdout).findings).toContainEqual(
    expect.objectContaining({ code: 'unread', member: project.containerOf('etcd3') }),
  );
});
