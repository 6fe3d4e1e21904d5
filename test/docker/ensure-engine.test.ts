import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { describe, expect, test } from 'vitest';

const root = fileURLToPath(new URL('../..', import.meta.url));

/**
 * Runs commands without a running engine: with separate file systems, network and processes, which
 * all end with the commands. Requires root, like the installation of an engine.
 */
function withoutEngine(commands: string) {
  const apart =
    'mount -t tmpfs tmpfs /run; mount -t tmpfs tmpfs /var/lib/docker; mount -t tmpfs tmpfs /var/log; ' +
    'mkdir -p /etc/docker; mount -t tmpfs tmpfs /etc/docker; ip link set lo up; ';
  const isolation = ['--mount', '--net', '--pid', '--fork', '--kill-child', '--mount-proc'];
  return execa('unshare', [...isolation, 'sh', '-c', apart + commands], {
    cwd: root,
    reject: false,
    all: true,
    env: { DRILL_NO_SETUP: '', DOCKER_HOST: '', DOCKER_CONTEXT: '' },
  });
}

const ensure = (env: string) => `${env} ./drill node --input-type=module --eval "
  import { ensureEngine } from '${root}src/docker/ensure-engine.ts';
  import { printSteps } from '${root}src/docker/setup/print-steps.ts';
  const announce = printSteps(process.stderr);
  await ensureEngine({ env: process.env, announce }).then(
    ({ source }) => console.log(source),
    ({ message }) => console.log(message),
  );
  process.exit();
"`;

describe.skipIf(process.getuid?.() !== 0)('if no engine answers', { timeout: 60_000 }, () => {
  test('does not start one with DRILL_NO_SETUP, and says what to do', async () => {
    const { all } = await withoutEngine(ensure('DRILL_NO_SETUP=1'));
    expect(all).toBe(
      'No Docker Engine is running on this machine, and DRILL_NO_SETUP is set. ' +
        'Start it (`sudo systemctl start docker`), set DOCKER_HOST, or unset DRILL_NO_SETUP.',
    );
  });

  test('does not start one if DOCKER_HOST is set', async () => {
    const { all } = await withoutEngine(ensure('DOCKER_HOST=unix:///nowhere.sock'));
    expect(all).toContain('DOCKER_HOST=unix:///nowhere.sock does not answer: ');
    expect(all).not.toContain('Starting the Docker Engine');
  });

  test('starts the installed one once for two concurrent callers, and keeps it running', async () => {
    const both = `${ensure('')} & ${ensure('')}; wait; docker version >/dev/null && echo running`;
    const { all } = await withoutEngine(both);
    // The lines of both processes may be mixed.
    expect(all.match(/ {2}Starting the Docker Engine …/g)).toHaveLength(1);
    expect(all.match(/\/var\/run\/docker\.sock/g)).toHaveLength(2);
    expect(all).toMatch(/\nrunning$/);
  });

  test('reports an engine that does not start, with the end of its log', async () => {
    const { all } = await withoutEngine(`echo nonsense > /etc/docker/daemon.json; ${ensure('')}`);
    expect(all).toContain(
      'dockerd ended (exit code 1). Last lines of /var/log/etcd-drill-dockerd.log:\n',
    );
    expect(all).toContain(
      'unable to configure the Docker daemon with file /etc/docker/daemon.json',
    );
  });
});
