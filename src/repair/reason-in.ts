/** Why a command has failed. etcd's tools print their log before the error, and sometimes a stack after it. */
export function reasonIn(output: string, lastLines = 1): string {
  const lines = output.trim().split('\n');
  const error = lines.find((line) => /^(?:Error|panic|fatal error): /.test(line));
  const reason = error?.replace(/^Error: /, '') ?? lines.slice(-lastLines).join(' ');
  return reason.trim() || 'it printed nothing';
}
