import { z } from 'zod';
import { matcherText } from '../alerts/matcher.ts';
import { get, query, ruleGroups } from '../alerts/prometheus.ts';
import { promDurationMs } from '../alerts/read-rules.ts';

type Group = Awaited<ReturnType<typeof ruleGroups>>[number];

/** Keeps the query short. */
const witnessesPerGroup = 20;

/** For these rule groups, by name: how many seconds before its evaluation a rule reads its series. */
export async function queryOffsets(
  prometheus: string,
  names: readonly string[],
): Promise<(group: string) => number> {
  if (names.length === 0) return () => 0;
  const [global, all] = await Promise.all([
    globalOffset(prometheus).catch(() => 0),
    ruleGroups(prometheus, 'rule_group', [...new Set(names)]).catch(() => []),
  ]);
  const groups = all.filter(({ name }) => names.includes(name));
  const measured = await Promise.all(
    groups.map(async (group) =>
      Math.max(global + lagOf(group), await measuredOffset(prometheus, group).catch(() => 0)),
    ),
  );
  // Groups in different files may have one name.
  return (name) => Math.max(global, ...measured.filter((_, index) => groups[index]?.name === name));
}

const lastRunOf = (rules: Group['rules']): number =>
  Math.max(...rules.map(({ lastEvaluation }) => Date.parse(lastEvaluation) / 1000 || 0));

/** Every rule asks about the time at which its group began, however long the rules before it took. */
function lagOf({ lastEvaluation, rules }: Group): number {
  const beganAt = Date.parse(lastEvaluation) / 1000;
  return beganAt > 0 ? Math.max(0, lastRunOf(rules) - beganAt) : 0;
}

const configAnswer = z.object({ data: z.object({ yaml: z.string() }) });

async function globalOffset(prometheus: string): Promise<number> {
  const { yaml } = configAnswer.parse(await get(prometheus, 'api/v1/status/config')).data;
  return promDurationMs(/^ +rule_query_offset: (\w+)$/m.exec(yaml)?.[1] ?? '0s') / 1000;
}

/** The API does not have `query_offset`, but the series that a group writes lag behind its evaluation by as much. */
async function measuredOffset(prometheus: string, { rules }: Group): Promise<number> {
  const written = rules
    .filter(
      ({ health, type, alerts }) => health === 'ok' && (type === 'recording' || alerts.length > 0),
    )
    .slice(0, witnessesPerGroup)
    .map(({ type, name, labels }, index) => {
      const own =
        type === 'recording'
          ? { ...labels, __name__: name }
          : { __name__: 'ALERTS', alertname: name };
      const matchers = Object.entries(own).map(([label, value]) =>
        matcherText({ metric: '', label, operator: '=', value }),
      );
      // `or` keeps only one of the series that have the same labels.
      return `label_replace(max(timestamp({${matchers.join(',')}})), "rule", "${index}", "", "")`;
    });
  if (written.length === 0) return 0;
  const { values } = await query(prometheus, written.join(' or '));
  return values.length === 0 ? 0 : lastRunOf(rules) - Math.max(...values);
}
