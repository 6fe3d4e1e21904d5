import { FaultNotVerified } from '../../cluster/fault.ts';
import { choice } from '../../lib/parameters.ts';
import { defineFault } from '../define-fault.ts';
import { nameList } from '../../lib/listed.ts';
import { byHandOnFiles } from './damage-file.ts';
import { refuseStalled } from './disk-conflicts.ts';

const folders = '/data/etcd /wal/etcd';
const remove = `rm -rf ${folders}`;
const find = `{ find ${folders} 2>/dev/null | head -n 1; true; }`;

/** The members stay down; when they are started again, their disks are empty. */
export const dataLoss = defineFault({
  name: 'data-loss',
  summary: 'Kill members and delete all their data.',
  undo: 'irreversible',
  traits: ['may-end-etcd', 'deletes-data'],
  on: 'members',
  parameters: {
    process: choice(['killed', 'left'], 'killed', 'kill etcd, or leave it running'),
  },
  create(members, { process }) {
    const killed = process === 'killed' ? members : [];
    return {
      title: `${process === 'killed' ? 'Kill' : 'Delete the data of'} ${nameList(members)}${process === 'killed' ? ' and delete the data' : ''}`,
      effect: `${nameList(members)} lost all data on disk`,
      async prepare() {
        await refuseStalled(...members);
        // A second container for the verification would add seconds to the measured recovery.
        let left: readonly string[] | undefined;
        const onEach = (script: string): Promise<string[]> =>
          Promise.all(members.map(({ files }) => files((shell) => shell.must(script, 30_000))));
        return {
          async inject() {
            await Promise.all(killed.map((member) => member.kill()));
            left = await onEach(`${remove} && ${find}`);
          },
          async verify() {
            const found = left ?? (await onEach(find));
            return members.map(({ name }, index) => verifyEmpty(name, found[index]?.trim()));
          },
          commands: {
            inject: [
              ...killed.map(({ etcdContainer }) => `docker kill ${etcdContainer}`),
              ...members.map((member) => byHandOnFiles(member, remove)),
            ],
            heal: [],
          },
        };
      },
    };
  },
});

function verifyEmpty(name: string, found: string | undefined): string {
  if (found !== '') throw new FaultNotVerified(`${name} still has ${found}`);
  return `${folders.replace(' ', ' and ')} of ${name} are gone`;
}
