import { PassThrough } from 'node:stream';
import { expect, onTestFinished, test, vi } from 'vitest';
import { listRuns } from '../../src/cluster/started/list-runs.ts';
import { type Engine, labels } from '../../src/docker/engine.ts';

test('does not wait for minutes for the shell of another run', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const Labels = { [labels.run]: 'other', [labels.kind]: 'helper' };
  const docker = {
    listContainers: async () => [{ Id: 'a', State: 'running', Created: 0, Labels }],
    listVolumes: async () => ({ Volumes: [] }),
    listNetworks: async () => [],
    info: async () => ({ SystemTime: new Date().toISOString() }),
    getContainer: () => ({
      exec: async () => ({ start: async () => new PassThrough() }),
      modem: { demuxStream: () => undefined },
    }),
  };
  const listed = vi.fn<(runs: unknown) => void>();
  const listing = listRuns({ docker } as unknown as Engine).then(listed);
  await vi.advanceTimersByTimeAsync(29_000);
  expect(listed).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(10_000);
  await listing;
  expect(listed).toHaveBeenCalledWith([{ run: 'other', state: 'silent' }]);
});
