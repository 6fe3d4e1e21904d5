const hourSeconds = 3600;

/** Of the periodic mode: hours, or a duration of Go. */
export const retentionSeconds = (retention: string): number =>
  /^\d+$/.test(retention) ? Number(retention) * hourSeconds : goSeconds(retention);

/** Of a duration of Go, such as `1h30m`. */
export const goSeconds = (duration: string): number =>
  [...duration.matchAll(/([\d.]+)([^\d.]+)/g)].reduce(
    (sum, [, count, unit = '']) => sum + Number(count) * (unitSeconds[unit] ?? 0),
    0,
  );

const unitSeconds: Readonly<Record<string, number>> = {
  h: hourSeconds,
  m: 60,
  s: 1,
  ms: 1e-3,
  us: 1e-6,
  µs: 1e-6,
  ns: 1e-9,
};
