import { accepts, type Matcher } from './matcher.ts';
import { matchersOf } from './promql.ts';

type Labels = Readonly<Record<string, string>>;

/**
 * The labels of a target. Teams name their jobs and namespaces differently, so each label has the value that most selectors
 * of the rules accept: the `usual` one if possible, or one of `others`, or one that they name. Empty labels do not exist.
 */
export function targetLabels(matchers: readonly Matcher[], usual: Labels, others: Labels): Labels {
  const valueOf = (label: string): string => {
    const own = matchers.filter((matcher) => matcher.label === label);
    const named = own
      .flatMap(({ value }) => value.split(/[()|]/))
      .map((text) => text.replaceAll('.*', '').replaceAll('.+', 'x'))
      .filter((text) => plain.test(text));
    const accepting = (value: string): number => own.filter((each) => accepts(each, value)).length;
    return [others[label] ?? '', ...new Set(named)].reduce(
      (best, each) => (accepting(each) > accepting(best) ? each : best),
      usual[label] ?? '',
    );
  };
  const selected = matchers.map(({ label }) => label).filter(isTargetLabel);
  return Object.fromEntries(
    [...new Set([...Object.keys({ ...usual, ...others }), ...selected])].map((label) => [
      label,
      valueOf(label),
    ]),
  );
}

/** The labels of etcd's own metrics, and of Prometheus. Any other one, such as `env`, is the team's. */
const taken =
  /^(?:__|[A-Z]|grpc_|server_|(?:instance|le|action|call|name|op|reason|stage|status|success|type|(?:\w+_)?version)$)/;

const isTargetLabel = (label: string): boolean => !taken.test(label);

const plain = /^[\w./:-]+$/;

/** What the rules expect of targets whose metrics are called like this. */
export const matchersFor = (expressions: readonly string[], metric: RegExp): Matcher[] =>
  expressions.flatMap(matchersOf).filter((matcher) => metric.test(matcher.metric));
