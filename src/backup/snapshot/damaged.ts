import { DrillError } from '../../lib/errors.ts';

export class Damaged extends DrillError {
  /** A clause such as `page 7 is …`. */
  readonly detail: string;
  constructor(path: string, detail: string) {
    super(`The snapshot ${path} is damaged: ${detail}. Copy it again, or use another snapshot.`);
    this.detail = detail;
  }
}

export const damaged = (path: string, detail: string): DrillError => new Damaged(path, detail);
