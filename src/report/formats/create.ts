import { DrillError, messageOf } from '../../lib/errors.ts';
import { didYouMean, suggest } from '../../lib/suggest.ts';
import { githubReporter } from './github.ts';
import { fileReporter, type Reporter, type ReporterContext } from './reporter.ts';
import { terminalReporter } from './terminal.ts';

/** What reporters write into the folder of a run. */
export const reportFiles = { html: 'report.html', json: 'run.json', junit: 'junit.xml' } as const;

/** In the order in which they run. The terminal is last, because it prints the paths of the other reports. */
const reporters = {
  html: () =>
    fileReporter(reportFiles.html, async () => (await import('../page/render.ts')).renderReport),
  json: () =>
    fileReporter(reportFiles.json, async () => (await import('./run-json.ts')).runJsonText),
  junit: () => fileReporter(reportFiles.junit, async () => (await import('./junit.ts')).runJunit),
  github: githubReporter,
  terminal: terminalReporter,
} as const satisfies Record<string, (context: ReporterContext) => Reporter>;

/** Names as `--reporter` takes them. */
export const reporterNames = Object.keys(reporters);

/** The default reporters. */
export const defaultReporters = (environment: ReporterContext['environment']): string[] => [
  'terminal',
  'html',
  'json',
  'junit',
  ...(environment['GITHUB_ACTIONS'] === 'true' ? ['github'] : []),
];

/** For a run whose output and files drill reads itself: `drill.config.ts` may name fewer reporters. */
export const defaultReporterFlags = (environment: ReporterContext['environment']): string[] =>
  defaultReporters(environment).flatMap((name) => ['--reporter', name]);

/**
 * Combines reporters into one. An error of a reporter is printed as a warning and reaches neither the
 * run nor other reporters; that reporter is skipped until the next run. An unknown name is a DrillError.
 */
export function createReporters(names: readonly string[], context: ReporterContext): Reporter {
  const unknown = names.find((name) => !reporterNames.includes(name));
  if (unknown !== undefined)
    throw new DrillError(
      `There is no reporter \`${unknown}\`${didYouMean(suggest(unknown, reporterNames))} ` +
        `Reporters: ${reporterNames.join(', ')}.`,
    );
  return multiplexed(
    Object.entries(reporters)
      .filter(([name]) => names.includes(name))
      .map(([name, create]) => ({ name, reporter: create(context) })),
    context,
  );
}

interface Named {
  readonly name: string;
  readonly reporter: Reporter;
}

/** Exported for its test: a reporter that throws cannot be asked for by name. */
export function multiplexed(
  all: readonly Named[],
  { screen, onFailure }: ReporterContext,
): Reporter {
  const broken = new Set<string>();
  /** Synchronous unless a reporter returns a promise. */
  const tellAll = async (tell: (reporter: Reporter) => unknown): Promise<void> => {
    for (const { name, reporter } of all.filter((one) => !broken.has(one.name))) {
      try {
        const told = tell(reporter);
        if (told instanceof Promise) await told;
      } catch (error) {
        broken.add(name);
        onFailure?.();
        screen.write(`warning: the ${name} reporter failed: ${messageOf(error)}\n`);
      }
    }
  };
  return {
    onEvent(event) {
      if (event.type === 'run.started') broken.clear();
      void tellAll((reporter) => reporter.onEvent?.(event));
    },
    onProgress: (...progress) => void tellAll((reporter) => reporter.onProgress?.(...progress)),
    onEnd: (...end) => tellAll((reporter) => reporter.onEnd?.(...end)),
    onCorrected: (...end) => tellAll((reporter) => reporter.onCorrected?.(...end)),
    onDone: () => void tellAll((reporter) => reporter.onDone?.()),
  };
}
