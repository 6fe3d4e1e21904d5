import { hasFlaw } from '../etcd/releases/releases.ts';
import { versionAt } from '../facts/versions.ts';
import { listed } from '../lib/listed.ts';
import { type RecordedRun, observed, type Observed } from '../record/journal/recorded-run.ts';
import { amount } from '../lib/format.ts';
import { defineCheck, type Findings } from './assertion.ts';
import { explainedBy } from './evidence/explained-by.ts';

/** The port of gRPC clients, if HTTP clients have their own. */
const ignoresRevocations = 'GHSA-3wh4-j44w-pg92';

/** How gRPC and HTTP requests end without an answer. The member may still have accepted the certificate. */
const timedOut = /no (?:answer|connection) within \d+ ms|operation was aborted/;

/** Reads what `tryCertificates` showed to the ports of a member. A valid certificate must be accepted. */
export const certificatesRefused = defineCheck(
  'certificates-refused',
  'Members refuse every client without a valid certificate',
  judge,
);

function judge(run: RecordedRun): Findings {
  const all = observed(run, 'certificate-shown');
  const unanswered = all.filter(({ error = '' }) => timedOut.test(error));
  const shown = all.filter((one) => one.certificate !== undefined && !unanswered.includes(one));
  const unreachable = all.filter(({ certificate }) => certificate === undefined);
  const wrong = shown.filter(
    ({ certificate, error }) => (certificate === 'valid') !== (error === undefined),
  );
  const refused = shown.filter(({ error }) => error !== undefined);
  const ports = new Set(shown.map(({ port }) => port));
  return {
    violations: wrong.map((one) => tell(run, one)),
    gaps: [
      refused.length === 0 && 'No certificate was refused',
      ...unanswered.map(
        ({ port, member, certificate }) =>
          `The ${port} port of ${member} did not answer a client whose certificate is ${certificate}`,
      ),
      ...unreachable.map(
        ({ port, member }) => `The ${port} port of ${member} cannot be reached from this machine`,
      ),
    ],
    counts: { shown: shown.length, refused: refused.length },
    held: `${amount(refused.length, 'certificate')} refused on ${listed([...ports])} ports`,
  };
}

function tell(
  run: RecordedRun,
  { certificate, error, member, port, http, t }: Observed<'certificate-shown'>,
) {
  if (certificate === 'valid')
    return `${member} refused a valid certificate on its ${port} port: ${error}`;
  const version = versionAt(run, member, t);
  const isIgnored = certificate === 'revoked' && port === 'client' && http === 'separate';
  const hasIt = isIgnored && version !== undefined && hasFlaw(version, ignoresRevocations);
  const message = `${member} accepted a client on its ${port} port whose certificate is ${certificate}`;
  return explainedBy(hasIt ? ignoresRevocations : undefined, message);
}
