import { certificates } from './causes/certificates.ts';
import { clocks } from './causes/clocks.ts';
import { crash } from './causes/crash.ts';
import { cutLink } from './causes/cut-link.ts';
import { damagedData } from './causes/damaged-data.ts';
import { defragmentation } from './causes/defragmentation.ts';
import { frozen } from './causes/frozen.ts';
import { fullDisk } from './causes/full-disk.ts';
import { largeRequests } from './causes/large-requests.ts';
import { quota } from './causes/quota.ts';
import { slowDisk } from './causes/slow-disk.ts';
import { stopped } from './causes/stopped.ts';
import type { Facts } from './facts.ts';
import type { Finding } from './finding.ts';
import { spanIndex } from './span-index.ts';

/** Logs state these outright, so no other cause explains them away. */
const stated = [fullDisk, damagedData, stopped, crash, quota, clocks];
/** Each of these can look like a later one. */
const inferred = [certificates, frozen, cutLink, defragmentation, slowDisk, largeRequests];

const slackMs = 2000;

/** All causes, without those that are only an effect of another on the same member. */
export function findingsOf(facts: Facts): Finding[] {
  let found = stated.flatMap((cause) => cause(facts));
  for (const cause of inferred) {
    const strongerAt = spanIndex(found.filter((each) => each.cause !== 'clocks'));
    const own = cause(facts).filter(
      (finding) =>
        !strongerAt(finding.startMs, finding.startMs + slackMs).some((other) =>
          covers(other, finding),
        ),
    );
    found = [...found, ...withoutRepeats(own)];
  }
  return found;
}

/** Of a weaker finding that begins with it or during it. One that outlasts it by far has a cause of its own. */
const covers = (stronger: Finding, weaker: Finding): boolean =>
  weaker.endMs <= stronger.endMs + 60_000 &&
  weaker.members.some((member) => stronger.members.includes(member));

/** A cause may show in two ways. The first in the list counts. */
function withoutRepeats(findings: readonly Finding[]): Finding[] {
  const at = spanIndex(findings.map((finding, index) => ({ ...finding, index })));
  return findings.filter(
    (finding, index) =>
      !at(finding.startMs, finding.endMs).some(
        (other) => other.index < index && covers(other, finding),
      ),
  );
}
