import { readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { onEngine } from '../fixtures/docker/docker.ts';
import { drill } from '../fixtures/drill.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

/** What a curious trainee looks at. */
const curious =
  'env; ps aux; ls -R /root /run /members /usr/local; cat /etc/hosts /members/*/flags';

test('a trainee gets a page, hints and a check, and nothing that names the run or the cause', async () => {
  using folder = temporaryFolder();
  const commands = ['member', 'hint', 'hint', 'echo שלום 🚀', 'check', curious, 'exit'];
  const { exitCode, stdout } = await drill(['train', 'missing-member', '--output', folder.path], {
    input: `${commands.join('\n')}\n`,
  });
  expect(exitCode, stdout).toBe(1);
  const [page = '', shell = ''] = stdout.split('use its seed');
  expect(page).toMatch(/EtcdMemberDown: m\d has not answered/);
  expect(shell).toMatch(/^m\d {2}exited/m);
  expect(shell).toContain('Which members answer?');
  expect(shell).toContain('What does m');
  expect(shell).toContain('שלום 🚀');
  expect(shell).toMatch(/✗ No writes through m\d$/m);
  expect(shell).toMatch(
    /FAILED {2}Not repaired: .*No writes through m\d.* No acknowledged write was lost.\n\nDebriefing {2}/,
  );
  const seen = shell.slice(shell.indexOf('Not fixed yet.'), shell.indexOf('FAILED'));
  expect(seen).toContain('ETCDCTL_ENDPOINTS=');
  expect(seen).not.toMatch(/\Sdrill|drill\S|docker(?!-init)|data-loss|fault/i);
  const [run] = readdirSync(folder.path);
  expect(await onEngine(run)).toEqual([]);
});
