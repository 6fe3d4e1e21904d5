import { readFileSync } from 'node:fs';
import { quoted } from '../../lib/advice.ts';

export const shells = ['bash', 'zsh'] as const;
export type Shell = (typeof shells)[number];

export interface Choice {
  readonly word: string;
  /** Only zsh shows it. */
  readonly help?: string | undefined;
}

export interface Offer {
  readonly choices: readonly Choice[];
  readonly files?: boolean;
}

export interface Rule extends Offer {
  /** `command FIRST-WORD`, `flag COMMAND`, `value COMMAND --FLAG` or `argument COMMAND`, as `offer.sh` asks for them. */
  readonly place: string;
}

/** A script to source. It has the rules as a shell function, because starting drill would delay every Tab. */
export function completionScript(shell: Shell, rules: readonly Rule[]): string {
  const table = [
    '# Adds to `choices` and sets `files` for one place of a command line. Fails for an unknown place.',
    '_drill_rule() {',
    '  case $1 in',
    ...rules.map((rule) => `    ${quoted(rule.place)}) ${actionOf(rule, shell)} ;;`),
    '    *) return 1 ;;',
    '  esac',
    '}\n',
  ];
  return [table.join('\n'), sourceOf('offer'), sourceOf(shell)].join('\n').trimEnd();
}

function actionOf({ choices, files }: Rule, shell: Shell): string {
  const words = choices.map(({ word, help }) =>
    quoted(shell === 'zsh' && help !== undefined ? `${word}:${help}` : word),
  );
  return `choices+=(${words.join(' ')})${files ? '; files=yes' : ''}`;
}

const sourceOf = (name: string): string =>
  readFileSync(new URL(`./${name}.sh`, import.meta.url), 'utf8');
