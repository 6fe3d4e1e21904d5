import { DrillError } from '../lib/errors.ts';
import { command } from './command.ts';
import { completionRules } from './completion/rules.ts';
import { completionScript, shells } from './completion/script.ts';
import { flag } from './flag.ts';
import { print } from './screen.ts';

export default command({
  flags: { shell: flag.argument('SHELL', shells.join(' or '), { required: true }) },
  examples: {
    'completion bash > ~/.drill.bash': 'Save the script, then source that file in ~/.bashrc',
    'completion zsh > ~/.drill.zsh': 'The same for ~/.zshrc, after `compinit`',
  },
  notes: [
    'The script contains all commands and flags, so the Tab key does not start drill. Save it again after you upgrade drill.',
  ],
  run: async (given) => {
    const shell = shells.find((each) => each === given.shell);
    if (shell === undefined)
      throw new DrillError(
        `There is no completion for the shell \`${given.shell}\`. Choose ${shells.join(' or ')}.`,
      );
    print(completionScript(shell, await completionRules()));
  },
});
