import type { AccessFlags } from '../access.ts';
import { flag } from '../flag.ts';
import { type FlagValues, inGroup } from '../flags.ts';

/** Of commands that change nothing. */
export const on = flag.text('CLUSTER', 'Use this cluster');

/** Of repairs and faults. */
export const onFile = flag.text('FILE', 'Use the cluster in this file from `drill attach --save`');

export const directForms =
  'ssh:HOST,…, compose:PROJECT, docker:NAME,… or k8s:NAMESPACE/STATEFULSET';

/** For the help of every command that takes a CLUSTER. */
export const clusterNote = `CLUSTER is a file from \`drill attach --save\`, or one of ${directForms}.`;

export const podFlags = inGroup('With k8s:NAMESPACE/STATEFULSET', {
  context: flag.text('NAME', 'Use this context of the kubeconfig', {
    otherwise: 'the current one',
  }),
  toolbox: flag.text('IMAGE', 'Use this image from `drill setup --toolbox` in the pods'),
  secret: flag.text('NAME', 'Take the client certificate or the password from this Secret'),
});

/** The flags with which a command names a cluster, and logs in there. */
export type ClusterFlags = AccessFlags &
  Partial<FlagValues<typeof podFlags>> & {
    readonly on?: string | undefined;
    readonly endpoints?: string | undefined;
  };

/** These flags as they were given. */
export const flagWords = (given: ClusterFlags, names: readonly (keyof ClusterFlags)[]): string[] =>
  names.flatMap((name) => {
    const value = given[name];
    if (typeof value === 'string') return [`--${name}`, value];
    return value ? [`--${name}`] : [];
  });

export const tlsNames = ['cacert', 'cert', 'key', 'insecure-skip-tls-verify'] as const;

/** None of their values is a secret. */
export const accessNames = ['toolbox', 'secret', ...tlsNames, 'user', 'password-file'] as const;
