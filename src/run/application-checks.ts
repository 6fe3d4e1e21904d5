import type { Application } from '../application/application.ts';
import type { Assertion } from '../assertions/assertion.ts';
import { probeAvailable } from '../assertions/probe-available.ts';
import { probeCurrent } from '../assertions/probe-current.ts';
import { probeDurable } from '../assertions/probe-durable.ts';
import { probeExclusive } from '../assertions/probe-exclusive.ts';
import { probesBack } from '../assertions/probes-back.ts';
import { servicesRunning } from '../assertions/services-running.ts';

/** A check for each expectation of an application. */
export function applicationChecks({ probes, compose }: Application): Assertion[] {
  const own = probes.flatMap(({ name: probe, maxGapMs: maxGap, atMostOne, readBack, shows }) => {
    const expected = [
      ...(atMostOne ? [probeExclusive({ probe })] : []),
      ...(readBack === undefined ? [] : [probeDurable({ probe })]),
      ...(shows ? [probeCurrent({ probe, within: shows.withinMs })] : []),
    ];
    // A probe that is there for something else gets no figure that nobody asked for.
    const isMeasured = maxGap !== undefined || expected.length === 0;
    return isMeasured ? [probeAvailable({ probe, maxGap }), ...expected] : expected;
  });
  const within = Object.fromEntries(probes.map(({ name, backWithinMs }) => [name, backWithinMs]));
  return [...own, probesBack({ within }), ...(compose === undefined ? [] : [servicesRunning()])];
}
