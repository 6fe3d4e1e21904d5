import { posix } from 'node:path';
import { parseDocument } from 'yaml';
import { z } from 'zod';
import { dataFolderOf, type EtcdInvocation, settingOf } from '../../../etcd/settings.ts';
import { quoted } from '../../../lib/advice.ts';
import { DrillError } from '../../../lib/errors.ts';
import { namesEtcd } from '../etcd-settings.ts';
import { aside, podFolders } from '../control/static-pod.ts';
import type { Run } from '../systemd-unit.ts';
import { describeSettings, type MemberDescription } from './description.ts';
import type { EtcdProcess } from './read-processes.ts';
import { withHostFile } from './with-host-file.ts';

/** The temporary pod with which `drill replace` lets a member join. */
export const joinManifest = 'drill-join.yaml';

/** RKE2 writes its manifest anew at every start. */
const printManifests = `${podFolders}
pod_folders | sort -u | grep -v /rancher/ | while read -r folder; do
  grep -l etcd "$folder"/* "$folder"/${aside}* 2>/dev/null
done; true`;

const listOf = <Item extends z.ZodType>(item: Item) => z.array(item).catch([]);
const optional = z.string().optional();
const user = z.object({ runAsUser: z.number().optional(), runAsGroup: z.number().optional() });
const podSchema = z.object({
  spec: z.object({
    securityContext: user.optional(),
    containers: listOf(
      z.object({
        image: z.string(),
        command: listOf(z.coerce.string()),
        args: listOf(z.coerce.string()),
        env: listOf(z.object({ name: z.string(), value: optional })),
        securityContext: user.optional(),
        volumeMounts: listOf(
          z.object({ name: z.string(), mountPath: z.string(), subPath: optional }),
        ),
      }),
    ),
    volumes: listOf(
      z.object({ name: z.string(), hostPath: z.object({ path: z.string() }).optional() }),
    ),
  }),
});
type PodSpec = z.infer<typeof podSchema>['spec'];
type PodContainer = PodSpec['containers'][number];

/** The members that the static pods of a host start, also while drill has stopped them. */
export async function describePods(
  run: Run,
  host: string,
  processes: readonly EtcdProcess[],
): Promise<MemberDescription[]> {
  const files = (await run(printManifests))
    .split('\n')
    .filter((file) => file && posix.basename(file) !== joinManifest);
  // While both exist, the manifest that drill has moved aside is the user's.
  const own = files.filter((file) => !files.includes(file.replace(/[^/]*$/, `${aside}$&`)));
  const found = await Promise.all(own.map((file) => describePod(file, processes, { run, host })));
  return found.flatMap((each) => each ?? []);
}

async function describePod(
  file: string,
  processes: readonly EtcdProcess[],
  { run, host }: { readonly run: Run; readonly host: string },
): Promise<MemberDescription | undefined> {
  const text = await run(`cat ${quoted(file)}`);
  const spec = podSchema.safeParse(parseDocument(text).toJS()).data?.spec;
  const etcd = spec?.containers.find(({ command }) => namesEtcd(command));
  if (!spec || !etcd) return undefined;
  const declared = invocationIn(etcd);
  const locate = (path: string): string => onHost(path, etcd, spec) ?? path;
  const invocation = await withHostFile(declared, { run, host }, locate);
  if (onHost(dataFolderOf(invocation), etcd, spec) === undefined)
    throw new DrillError(
      `The data folder of ${file} on ${host}, ${dataFolderOf(invocation)}, is not in a \`hostPath\` volume, so it does not survive a restart. Correct the manifest.`,
    );
  const settings = describeSettings(invocation, locate);
  const { runAsUser = 0, runAsGroup = 0 } = { ...spec.securityContext, ...etcd.securityContext };
  const isSame = ({ invocation: other }: EtcdProcess): boolean =>
    ['data-dir', 'config-file'].every(
      (name) => settingOf(other, name) === settingOf(declared, name),
    );
  return {
    ...settings,
    owner: `${runAsUser}:${runAsGroup}`,
    isRunning: processes.some(isSame),
    runner: {
      kind: 'static-pod',
      host,
      manifest: file.replace(aside, ''),
      text,
      image: etcd.image,
    },
  };
}

/** Kubernetes replaces `$(NAME)` with a variable of the container. Some have a value only once the pod starts. */
function invocationIn({ command, args, env }: PodContainer): EtcdInvocation {
  const words = [...command, ...args].map((word) =>
    word.replaceAll(
      /\$\((\w+)\)/g,
      (whole, name) => env.find((each) => each.name === name)?.value ?? whole,
    ),
  );
  return {
    command: words,
    environment: env.map(({ name, value = '' }) => `${name}=${value}`),
    ...(posix.basename(words[0] ?? '') === 'etcd' && { isLiteral: true }),
    ...(words.some((word) => word.includes('$(')) && { isGuess: true }),
  };
}

/** Where a path of the container is on the host. */
function onHost(path: string, { volumeMounts }: PodContainer, spec: PodSpec): string | undefined {
  const inside = posix.resolve('/', path);
  const [mount] = volumeMounts
    .filter(({ mountPath }) => !posix.relative(mountPath, inside).startsWith('..'))
    .toSorted((a, b) => b.mountPath.length - a.mountPath.length);
  const folder = spec.volumes.find(({ name }) => name === mount?.name)?.hostPath?.path;
  if (!mount || folder === undefined) return undefined;
  return posix.resolve(folder, mount.subPath ?? '', posix.relative(mount.mountPath, inside));
}
