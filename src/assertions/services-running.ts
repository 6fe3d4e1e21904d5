import { amount } from '../lib/format.ts';
import { observed, type RecordedRun } from '../record/journal/recorded-run.ts';
import { defineCheck, type Findings } from './assertion.ts';

/** Every service that ran before the fault runs at the end. A probe that succeeds in another service does not show this. */
export const servicesRunning = defineCheck(
  'services-running',
  'Every service of the application runs at the end',
  judge,
);

function judge(run: RecordedRun): Findings {
  const [inspected] = observed(run, 'clients-inspected');
  if (inspected === undefined)
    return { gaps: ['The run ended before the services were inspected'] };
  const down = observed(run, 'client-ended').filter(({ exitCode }) => exitCode !== undefined);
  const violations = down.map(({ t, name, exitCode }) => ({
    message: `${name} exited with ${exitCode} and stayed down`,
    moments: [{ t, text: `${name} is not running` }],
  }));
  const { count } = inspected;
  return {
    violations,
    consequence: violations.map(({ message }) => message).join('; '),
    skipped: count === 0 && 'No service was running when the drill began',
    held: `${amount(count, 'service was', 'services were')} running at the end`,
    counts: { services: count, down: down.length },
  };
}
