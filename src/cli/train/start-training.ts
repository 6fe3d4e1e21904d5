import { randomInt } from 'node:crypto';
import { join } from 'node:path';
import { ensureEngine } from '../../docker/ensure-engine.ts';
import type { Announce } from '../../docker/engine.ts';
import { ensureApiServer } from '../../docker/images/ensure-api-server.ts';
import { ensureToolbox } from '../../docker/images/ensure-toolbox.ts';
import { exerciseOf } from '../../training/exercises.ts';
import type { TrainingPlan } from '../../training/training.ts';
import { imagesFor } from '../prepare-engine.ts';
import { runName } from '../../run/run-name.ts';

/** Everything that an exercise needs, checked and built before it starts. */
export async function prepareTraining(
  name: string,
  announce: Announce,
): Promise<
  (run: {
    readonly seed?: number | undefined;
    readonly output: string;
  }) => Omit<TrainingPlan, 'interrupt'>
> {
  const exercise = exerciseOf(name);
  const engine = await ensureEngine({ env: process.env, announce });
  const context = { engine, announce };
  const toolbox = await ensureToolbox(context);
  const { kubernetes } = exercise;
  const shellImage = await ensureToolbox(context, kubernetes ? 'kubernetes-shell' : 'shell');
  const apiServer = kubernetes && (await ensureApiServer(context));
  const [first, ...later] = exercise.versions ?? [];
  const { images, laterImages } = await imagesFor({ etcd: [first], later }, engine, announce);
  return ({ seed = randomInt(2 ** 31), output }) => {
    const run = runName('training');
    return {
      name,
      exercise,
      seed,
      engine,
      images: [images[0], ...laterImages],
      toolbox,
      shellImage,
      ...(apiServer && { apiServer }),
      run,
      folder: join(output, run),
      announce,
    };
  };
}
