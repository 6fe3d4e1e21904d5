import { expect, test } from 'vitest';
import { loginsAccepted } from '../../src/assertions/logins-accepted.ts';
import { excuse } from '../../src/assertions/time/excuses.ts';
import { runOf } from '../fixtures/run-builder.ts';

const judged = (...logins: readonly { kept: boolean; refused?: string }[]) =>
  loginsAccepted().judge(
    runOf({
      events: logins.map((login, t) => ({
        type: 'observation',
        t,
        name: 'login',
        member: 'm1',
        data: { after: 'a restart', ...login },
      })),
    }),
  );

test('accepts that old tokens are forgotten', () => {
  expect(judged({ kept: true })).toMatchObject({ status: 'held', summary: '1 login accepted' });
  expect(judged({ kept: false })).toMatchObject({
    status: 'held',
    summary: '1 login accepted; old tokens were forgotten by m1 after a restart',
  });
});

test('rejects a member that refuses a new token', () => {
  expect(judged({ kept: true }, { kept: false, refused: 'invalid auth token' })).toMatchObject({
    status: 'violated',
    summary: 'm1 refused a user who had just logged in, after a restart: invalid auth token',
  });
});

test('is inconclusive if nobody logged in', () => {
  expect(judged()).toMatchObject({ status: 'inconclusive' });
});

test.for([
  ['no answer within 2000 ms', 2500, 'inconclusive'],
  ['no answer within 2000 ms', 200, 'violated'],
  ['invalid auth token', 2500, 'violated'],
] as const)('"%s" after a stall of %i ms is %s', ([refused, lastedMs, status]) => {
  const data = { after: 'a restart', kept: true, refused };
  const run = runOf({
    events: [
      { type: 'stall', t: 9000, where: 'drill', lastedMs },
      { type: 'observation', t: 9001, name: 'login', member: 'm1', data },
    ],
  });
  expect(excuse(run, loginsAccepted().judge(run)).status).toBe(status);
});

test('is inconclusive if an observation that may be a refusal cannot be read', () => {
  expect(judged({ kept: true }, { kept: true, refused: true as never })).toMatchObject({
    status: 'inconclusive',
    summary: 'Left out 1 `login` observation with missing or wrong fields',
  });
});

test.for([
  [{ refused: 'it kept silent', silentMs: 2000 }, 'inconclusive'],
  [{ refused: 'no answer within 2000 ms', silentMs: 0 }, 'violated'],
] as const)('the wording of %j does not decide after a stall', ([refusal, status]) => {
  const data = { after: 'a restart', ...refusal };
  const run = runOf({
    events: [
      { type: 'stall', t: 9000, where: 'drill', lastedMs: 2500 },
      { type: 'observation', t: 9001, name: 'login', member: 'm1', data },
    ],
  });
  expect(excuse(run, loginsAccepted().judge(run)).status).toBe(status);
});
