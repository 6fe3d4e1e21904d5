import { observed, type RecordedRun } from '../record/journal/recorded-run.ts';
import { defineCheck, type Findings } from './assertion.ts';
import { readingAll } from './evidence/unreadable.ts';
import { tooLate } from './time/late.ts';

/** Also if the handshake has not ended after `waitedMs`. */
const none = 'no certificate';
const waitedMs = 3000;

/**
 * Compares the serial numbers that ports showed after a rotation (`certificate` observations) with the new ones. Clients
 * must always get one; the peer port may be out of reach of drill, and then it is unknown what it shows.
 */
export const certificatesCurrent = defineCheck(
  'certificates-current',
  'Members show their new certificate after every rotation',
  readingAll('certificate', judge),
);

function judge(run: RecordedRun): Findings {
  const shown = observed(run, 'certificate');
  const unreached = shown.filter(({ peer }) => peer === '');
  const compared = shown.flatMap(({ t, member, expected, client, peer }) =>
    Object.entries({ client: client || none, ...(peer !== '' && { peer }) }).map(
      ([port, serial]) => ({ port: `the ${port} port of ${member}`, serial, expected, t }),
    ),
  );
  const kept = shown.some(({ wasKept }) => wasKept)
    ? '. Not checked: clients and peers that reconnect, because this kernel cannot reset connections'
    : '';
  return {
    violations: compared
      .filter(({ serial, expected }) => serial !== expected)
      .map(({ port, serial, expected, t }) => {
        const message = `${port} showed ${serial} instead of ${expected}`;
        const waited = { startMs: t - waitedMs, endMs: t };
        return serial === none ? tooLate(message, waited, waitedMs / 2) : message;
      }),
    gaps:
      shown.length === 0
        ? ['No certificate was replaced']
        : unreached.map(({ member }) => `The peer port of ${member} could not be reached`),
    counts: { compared: compared.length },
    held: `${compared.length} ports showed the new certificate to whoever reconnected${kept}`,
  };
}
