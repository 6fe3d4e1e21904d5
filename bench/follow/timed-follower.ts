/** The follower of `drill backup --follow FOLDER ADDRESS`, which prints each revision that it has synced, and when. */
import { follow } from '../../src/backup/continuous/follow/follow.ts';

const [folder = '', address = ''] = process.argv.slice(2);
await follow({
  folder,
  isOnce: false,
  signal: new AbortController().signal,
  readTargets: async () => [{ member: address, address }],
  onBackup: async () => undefined,
  tell: (told) => void (told.event === 'saved' && console.log(told.position.revision, Date.now())),
});
