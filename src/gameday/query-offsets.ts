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
    groups.map((group) => measuredOffset(prometheus, group).catch(() => 0)),
  );
  // Groups in different files may have one name.
  return (name) => Math.max(global, ...measured.filter((_, index) => groups[index]?.name === name));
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
  const ranAt = rules.map(({ lastEvaluation }) => Date.parse(lastEvaluation) / 1000 || 0);
  return values.length === 0 ? 0 : Math.max(...ranAt) - Math.max(...values);
}
