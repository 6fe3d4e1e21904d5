import { noteKinds } from '../../gameday/day.ts';
import { command } from '../command.ts';
import { output, send } from './live-day.ts';
import { flag } from '../flag.ts';

export default command({
  flags: {
    text: flag.argument('TEXT', 'What happened', { required: true }),
    kind: {
      kind: 'choice',
      choices: noteKinds,
      default: 'noticed',
      help: 'Choose the kind of note',
    },
    by: flag.text('NAME', 'Name the author of the note'),
    output,
  },
  examples: { 'gameday note "paged at 10:02"': 'Note that the alert arrived' },
  run: ({ text, kind, by, output: folder }) =>
    send({ do: 'note', kind, text, ...(by !== undefined && { by }) }, folder),
});
