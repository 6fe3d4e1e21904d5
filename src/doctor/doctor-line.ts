import type { Engine } from '../docker/engine.ts';
import { runOnce, type OneShot } from '../docker/run-once.ts';
import { engineErrorText } from '../docker/docker-errors.ts';
import { DrillError } from '../lib/errors.ts';

export type DoctorLine = { readonly subject: string; readonly detail: string } & (
  | { readonly state: 'ok' }
  /** `affects` cannot run; `blocks` if that includes `drill run partition`. */
  | {
      readonly state: 'missing';
      readonly remedy: string;
      readonly affects: string;
      readonly blocks: boolean;
    }
  /** Something needs attention. `isUnchecked`: it hides whether drills can run; otherwise, all can. */
  | { readonly state: 'attention'; readonly remedy: string; readonly isUnchecked?: true }
);

/** Whether `drill run partition` can run; null if that was not checked. */
export function canRun(findings: readonly DoctorLine[]): boolean | null {
  if (findings.some((finding) => finding.state === 'missing' && finding.blocks)) return false;
  return findings.some((finding) => 'isUnchecked' in finding) ? null : true;
}

export interface ProbeContext {
  readonly engine: Engine;
  /** Id of the toolbox image. */
  readonly toolbox: string;
}

/** Runs a shell script in a toolbox container; it fails if the container cannot start. Throws if it takes too long. */
export async function tryScript(
  { engine, toolbox }: ProbeContext,
  script: string,
  hostConfig: NonNullable<OneShot['hostConfig']> = {},
): Promise<{ ok: boolean; output: string }> {
  try {
    const { status, output } = await runOnce(engine, {
      image: toolbox,
      command: ['sh', '-ec', script],
      hostConfig: { CapDrop: ['ALL'], ...hostConfig },
    });
    return { ok: status === 0, output: output.trim() };
  } catch (error) {
    if (error instanceof DrillError) throw error;
    return { ok: false, output: engineErrorText(error) };
  }
}
