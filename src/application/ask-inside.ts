import type { Session } from '../cluster/session.ts';
import { quoted } from '../lib/advice.ts';
import { splitLogin } from '../lib/fetch-with-login.ts';
import { urlOf } from './ask-http.ts';
import {
  type Ask,
  byExitCode,
  byStatus,
  mostOutputBytes,
  type Question,
  type Reply,
  tooMuchOutput,
} from './place.ts';

/** A frozen container freezes its shell, too, which goes on after the revert. */
const shellWaitsMs = 24 * 3_600_000;

/** A shell that is opened with the first question, and again after its container has restarted. */
export interface Inside extends AsyncDisposable {
  readonly run: Ask;
}

/** Runs commands one after another, in a shell that stays open: starting one would take longer than most probes. */
export function askInside(open: () => Promise<Session>): Inside {
  let session: Session | undefined;
  let queue: Promise<unknown> = Promise.resolve();
  let isClosed = false;
  const close = async (): Promise<void> => {
    await session?.[Symbol.asyncDispose]();
    session = undefined;
  };
  const runNow = async (question: Question): Promise<Reply> => {
    try {
      question.signal.throwIfAborted();
      session ??= await open();
      if (isClosed) await session[Symbol.asyncDispose]();
      return replyIn((await session.run(scriptFor(question), shellWaitsMs)).stdout);
    } catch {
      if (!question.signal.aborted) await close();
      return { failure: 'no shell: it is not running, or has no `sh`', output: '' };
    }
  };
  return {
    run(question) {
      const reply = queue.then(() => runNow(question));
      queue = reply;
      return reply;
    },
    async [Symbol.asyncDispose]() {
      isClosed = true;
      await close();
    },
  };
}

/**
 * The command comes in a variable, so that no list of processes shows it. The last line is its exit code. The `timeout`
 * of BusyBox ends only the shell, so the command gets a process group, which is ended after it.
 */
const scriptFor = ({ request, value, timeoutMs }: Question): string => `
export DRILL_VALUE=${value} DRILL_PROBE=${quoted(request)}
{
  $(command -v setsid) timeout -s KILL ${Math.ceil(timeoutMs / 1000)} sh -c 'eval "$DRILL_PROBE"' 2>&1 &
  wait $!; code=$?
  kill -KILL -$!
  printf '\\nexit %s' $code
} | head -c ${mostOutputBytes}`;

function replyIn(printed: string): Reply {
  const end = /\nexit (\d+)$/.exec(printed.slice(-16));
  if (end) return byExitCode(Number(end[1]), printed.slice(0, -end[0].length));
  return printed === '' ? { failure: 'it has no `head`', output: '' } : tooMuchOutput;
}

/** The toolbox has no other HTTP client. */
const sendRequest = `
use IO::Socket::INET;
my $server = IO::Socket::INET->new($ENV{SERVER}) or do { print $!; exit 1 };
print $server $ENV{REQUEST};
print while <$server>;`;

/** Sends HTTP requests with the commands that `run` runs in a toolbox. */
export const httpThrough =
  (run: Ask): Ask =>
  async (question) => {
    const { url, login } = splitLogin(urlOf(question.request, question.value));
    const headers = Object.entries({ host: url.host, 'content-length': '0', ...login });
    const lines = [
      `${question.method} ${url.pathname}${url.search} HTTP/1.0`,
      ...headers.map(([name, value]) => `${name}: ${value}`),
    ];
    const server = quoted(`${url.hostname}:${url.port || 80}`);
    const sent = quoted(`${lines.join('\r\n')}\r\n\r\n`);
    const request = `SERVER=${server} REQUEST=${sent} perl -e ${quoted(sendRequest)}`;
    const reply = await run({ ...question, request });
    if (reply.failure !== undefined) return { failure: reply.output || reply.failure, output: '' };
    const head = /^HTTP\/\S+ (\d+).*?\r\n\r\n/s.exec(reply.output);
    if (head === null) return { failure: 'the answer is not HTTP', output: '' };
    return byStatus(Number(head[1]), reply.output.slice(head[0].length));
  };
