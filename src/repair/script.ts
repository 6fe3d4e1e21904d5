import { visible } from '../lib/format.ts';
import { quoted } from '../lib/advice.ts';
import type { ClientPart, Step } from './step.ts';

/** What a script needs of a step. */
export interface PrintedStep extends Pick<Step, 'title' | 'notes' | 'commands'> {
  readonly client?: Pick<ClientPart, 'script'> | undefined;
}

/** The steps as a script for this machine, one host after another. `comments` come first. */
export function scriptOf(comments: readonly string[], steps: readonly PrintedStep[]): string[] {
  const body = steps.flatMap(stepLines);
  const usesSudo = body.some((line) => /(?:^|\| )ssh /.test(line));
  return [
    '#!/bin/sh',
    ...comments.map(comment),
    'set -e',
    ...(usesSudo ? ['SUDO=${SUDO-sudo} # leave it empty if you log in as root'] : []),
    ...body,
  ];
}

const stepLines = (
  { title, notes = [], commands = [], client }: PrintedStep,
  index: number,
): string[] => [
  '',
  `echo ${quoted(`${index + 1}. ${visible(title)}`)}`,
  ...notes.map(comment),
  ...commands.flat().map(({ shell, ...request }) => shell.print(request)),
  ...(client?.script ?? []),
];

/** A line break in a name must not end the comment. */
const comment = (text: string): string => `# ${visible(text)}`.trimEnd();
