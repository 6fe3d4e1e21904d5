import { setTimeout as pause } from 'node:timers/promises';
import { newObject, objectsPath, objectsRange } from '../../load/kubernetes/api.ts';
import { isCurrent, listEverywhere } from '../../run/object-lists.ts';
import { readKeyspace } from '../../run/read-keyspace.ts';
import { type Exercise, rescueAll, restoreAll } from '../exercise.ts';

const backup = '/backups/last-night.db';
const raised = ['--bump-revision=1000000000', '--mark-compacted'];
const restartServers = 'for m in m1 m2 m3; do apiserver restart $m; done';
const withinMs = 10_000;
/** After the backup, so that the API servers remember higher revisions than etcd has for a while. */
const ordersForMs = 3000;

/** Trainees may update an object, but one that was created again has another id. */
function uidIn(object: string): string {
  const [uid] = /"uid":"[^"]+"/.exec(object) ?? [];
  if (uid === undefined) throw new Error(`an object has no uid: ${object}`);
  return uid;
}

export const deletedObjects: Exercise = {
  title: 'The cluster was restored, and deleted objects are still listed',
  topic: 'Kubernetes',
  level: 3,
  kubernetes: true,
  alert:
    'A ticket from the shop: Kubernetes lists the item spring-sale, but whoever deletes it gets NotFound. Last night, etcd was restored from a backup. No alert fires.',
  users: 'They are offered a sale that does not exist.',
  async break({ cluster, shell, apiServers, nowMs }) {
    const [first] = apiServers;
    if (!first) throw new Error('the exercise needs an API server');
    const create = (name: string) =>
      first.api.send({
        method: 'POST',
        path: objectsPath,
        body: newObject(name),
        signal: AbortSignal.timeout(withinMs),
      });
    for (const name of ['coffee', 'honey', 'tea']) await create(name);
    const atMs = nowMs();
    const stored = await readKeyspace((await cluster.leader()).client, undefined, objectsRange);
    if (stored.kind !== 'read') throw new Error(`the objects cannot be read: ${stored.reason}`);
    const lossAllowedSinceMs = nowMs();
    await shell.must(`etcdctl snapshot save ${backup} --endpoints=m1:2379`, 30_000);
    for (const name of ['spring-sale', 'summer-sale']) await create(name);
    await pause(ordersForMs);
    const { members } = cluster;
    await Promise.all(members.map((member) => member.kill()));
    const all = members.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join(',');
    for (const { name, peerUrl } of members)
      await shell.must(
        `rm -rf /members/${name}/data/etcd && etcdutl snapshot restore ${backup} --data-dir /members/${name}/data/etcd --name ${name} --initial-cluster ${all} --initial-advertise-peer-urls ${peerUrl} --initial-cluster-token restored 2>&1`,
        30_000,
      );
    await Promise.all(members.map((member) => member.start()));
    await cluster.elects({ within: '15s' });
    const apis = apiServers.map(({ api }) => api);
    return {
      written: new Map(
        stored.kvs.map(({ key, value }) => [key, { value: uidIn(value), isPart: true, atMs }]),
      ),
      lossAllowedSinceMs,
      causeRemains: async () => {
        const read = await listEverywhere(members, apis);
        const answered = read.lists.filter(({ error }) => error === undefined);
        if (read.stored && !isCurrent({ ...read, lists: answered })) return true;
        if (!isCurrent(read)) throw new Error('etcd or an API server does not answer');
        return false;
      },
    };
  },
  hints: [
    {
      say: [
        'Does etcd have the object? `etcdctl get --prefix --keys-only /registry/shop.example.com/`',
        'etcd does not have it, and every API server lists it: `kubectl --context m2 get items`. Where do the API servers get it from?',
        'API servers remember what they have seen, and watch etcd for changes from the last revision on. The restore removed the object without a delete event, so they never learn that it is gone.',
        'Restart every API server: `apiserver restart m1`, and so on. They then read everything again.',
      ],
    },
  ],
  explanation:
    'After a restore, the revision of etcd is lower than before. API servers that keep running wait for changes after the last revision that they know, and go on listing objects that are gone. Nothing reports an error. Restart all API servers, and then everything else that watches Kubernetes: controllers, the scheduler, kubelets and operators. Better, restore with `--bump-revision` and `--mark-compacted`: whoever watches then gets an error, and reads everything again.',
  solutions: [
    {
      title: 'Restart every API server',
      commands: restartServers,
    },
    {
      title: 'Try whether updates get through, and restart every API server',
      commands: `
kubectl label item coffee tried=yes
${restartServers}`,
    },
    {
      title: 'Stop everything, and restore what the members have with a higher revision',
      commands: `
for m in m1 m2 m3; do member stop $m; done
${rescueAll('m1 m2 m3', ...raised)}`,
    },
  ],
  wrongFixes: [
    {
      title: 'Restore the backup again, this time with a higher revision',
      commands: restoreAll(backup, ...raised),
      losesData: true,
    },
    {
      title: 'Delete all objects, and restart every API server',
      commands: `etcdctl del ${objectsRange.key} --prefix\n${restartServers}`,
      losesData: true,
    },
    {
      title: 'Restart every member of etcd',
      commands: 'for m in m1 m2 m3; do member stop $m; member start $m; done',
    },
  ],
};
