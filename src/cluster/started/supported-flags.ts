import type { Engine, EtcdImage } from '../../docker/engine.ts';
import { etcdEnvironment } from '../../docker/etcd-environment.ts';
import { runOnce } from '../../docker/run-once.ts';
import { docker } from '../../docker/docker-errors.ts';
import { askedFlags, flagsInHelp, namesOf } from './flags.ts';
import { type ClusterSpec, flagName } from '../spec.ts';

/** The flags of an etcd, as far as the spec needs to know them. Its help is written by hand, and leaves some out. */
export async function supportedFlags(
  engine: Engine,
  image: EtcdImage,
  spec: ClusterSpec,
): Promise<ReadonlySet<string>> {
  const asked = askedFlags(spec);
  if (asked.length === 0) return new Set();
  const known = flagsInHelp(await ask(engine, image, ['--help']));
  const unlisted = asked.filter((flag) => !known.has(flagName(flag))).flatMap(namesOf);
  for (const name of unlisted.filter((each) => !known.has(each) && !withoutEffect.test(each)))
    if (isDefined.test(await ask(engine, image, ['--version', `--${name}=1`]))) known.add(name);
  return known;
}

/** Flags of etcd 0.4, which every release accepts and ignores. */
const withoutEffect =
  /^(?:cluster-(?:active-size|remove-delay|sync-interval)|config|force|max-(?:result-buffer|retry-attempts)|peer-(?:heartbeat-interval|election-timeout)|retry-interval|snapshot|vv?)$/;

/** etcd accepts the flag, or refuses only its value. */
const isDefined = /^(?:etcd Version|invalid (?:boolean )?value)/m;

const answers = new Map<string, Promise<string>>();

/** What etcd prints for these words; it is asked only once. */
function ask(engine: Engine, image: EtcdImage, words: readonly string[]): Promise<string> {
  const key = [image.reference, ...words].join(' ');
  const answer =
    answers.get(key) ??
    docker(engine, `read the flags of etcd ${image.version}`, async () => {
      const { output } = await runOnce(engine, {
        image: image.reference,
        command: ['etcd', ...words],
        environment: etcdEnvironment(engine),
        hostConfig: { CapDrop: ['ALL'] },
      });
      return output;
    });
  answers.set(key, answer);
  return answer;
}
