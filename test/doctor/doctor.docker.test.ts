/** @module-tag long */
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { describe, expect, test } from 'vitest';
import { capabilities, freeDisk, leftovers } from '../../src/doctor/examine.ts';
import { kernelFeatures, probeFeature } from '../../src/doctor/kernel-features.ts';
import { connectEngine } from '../../src/docker/connect-engine.ts';
import { labels } from '../../src/docker/engine.ts';
import { ensureToolbox } from '../../src/docker/images/ensure-toolbox.ts';
import { resolveEtcdImage } from '../../src/docker/images/resolve-etcd-image.ts';
import { printSteps } from '../../src/docker/setup/print-steps.ts';

const engine = await connectEngine({ env: process.env });
const announce = printSteps(process.stderr);
const root = fileURLToPath(new URL('../..', import.meta.url));
const doctor = (words: string[], env = {}) =>
  execa('./drill', ['doctor', ...words], { cwd: root, env, reject: false });

describe('drill doctor', () => {
  test('prints one line per check, with a fix for each problem', async () => {
    await ensureToolbox({ engine, announce });
    const { exitCode, stdout } = await doctor([]);
    expect(exitCode).toBe(0);
    expect(stdout).toMatch(
      /^ok {9}Docker Engine {5}\d+\.\d+.* \(.*\), linux\/(amd64|arm64), kernel /,
    );
    const heads = stdout.split('\n').filter((line) => !line.startsWith(' '));
    expect(heads.map((line) => line.slice(11, 27).trim())).toEqual([
      'Docker Engine',
      'cgroups',
      'iptables',
      'connection reset',
      'netem',
      'loop devices',
      'XFS',
      'device-mapper',
      'capabilities',
      'free disk',
      'load',
      'images',
      'leftovers',
    ]);
    const troubles = heads.filter((line) => !line.startsWith('ok'));
    expect(stdout.match(/^ {29}fix: /gm) ?? []).toHaveLength(troubles.length);
  }, 30_000);

  test('prints the same as JSON', async () => {
    const { stdout } = await doctor(['--json']);
    const { partitionCanRun, findings } = JSON.parse(stdout);
    expect(partitionCanRun).toBe(true);
    expect(findings[1]).toEqual({
      state: 'ok',
      subject: 'cgroups',
      detail: `version ${engine.cgroupVersion}`,
    });
  }, 30_000);

  test('exits with 3 if the given engine does not answer', async () => {
    const { exitCode, stdout } = await doctor([], { DOCKER_HOST: 'unix:///nowhere.sock' });
    expect(exitCode).toBe(3);
    expect(stdout.split('\n')).toEqual([
      'missing    Docker Engine     DOCKER_HOST=unix:///nowhere.sock does not answer: connect ENOENT ' +
        '/nowhere.sock. Start that engine, or choose another with DOCKER_HOST or DOCKER_CONTEXT.',
      `${' '.repeat(29)}affects: every drill`,
      `${' '.repeat(29)}fix: start that engine, or choose another with DOCKER_HOST or DOCKER_CONTEXT`,
    ]);
  });

  test('rejects unknown flags', async () => {
    expect((await doctor(['--jsn'])).exitCode).toBe(3);
  });
});

describe('probes', () => {
  test('count as missing if they cannot run, and block what a partition needs', async () => {
    const { reference } = await resolveEtcdImage({ engine, announce });
    // An image without a shell instead of the toolbox.
    const context = { engine, toolbox: reference };
    const [rules, disk, granted, reset] = await Promise.all([
      probeFeature(kernelFeatures[0], context),
      freeDisk(context),
      capabilities(context),
      probeFeature(kernelFeatures[1], context),
    ]);
    expect(rules).toMatchObject({ state: 'missing', affects: 'partition', blocks: true });
    expect(disk).toMatchObject({ state: 'missing', affects: 'every drill', blocks: true });
    expect(reset).toMatchObject({ state: 'missing', subject: 'connection reset', blocks: true });
    expect(granted).toMatchObject({
      state: 'missing',
      detail: 'Docker denies containers NET_ADMIN, NET_RAW, SYS_ADMIN, SYS_PTRACE, KILL',
      blocks: true,
    });
  }, 60_000);

  test('a run is a leftover if it has no runner, unless it has just started', async () => {
    const run = `doctor-${crypto.randomUUID()}`;
    await engine.docker.createVolume({ Name: run, Labels: { [labels.run]: run } });
    const info = async () => ({ SystemTime: new Date(Date.now() + 3_600_000).toISOString() });
    const docker: typeof engine.docker = Object.assign(Object.create(engine.docker), { info });
    try {
      expect((await leftovers(engine)).detail).toMatch(new RegExp(`alive: .*${run}`));
      const finding = await leftovers({ ...engine, docker });
      expect(finding).toMatchObject({ state: 'attention', subject: 'leftovers' });
      expect(finding.detail).toMatch(new RegExp(`crashed: [^;]*${run}`));
    } finally {
      await engine.docker.getVolume(run).remove();
    }
  });
});
