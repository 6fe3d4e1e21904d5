import { type Attendance, listedIn } from '../read-attendance.ts';

/** Whether the places include one that is no member of the cluster: a mistyped name, or a member of another cluster. */
export function isMisnamed(attendance: Attendance): boolean {
  // Members that have lost their data may have another cluster id, but they keep their addresses.
  const [first = [], ...others] = attendance.answers
    .map(({ listed }) => listed.flatMap(({ peerUrls }) => peerUrls))
    .filter((urls) => urls.length > 0);
  const isStranger = (urls: readonly string[]) => !urls.some((url) => first.includes(url));
  return others.some(isStranger) || whyMistyped(attendance) !== undefined;
}

/** Why a machine cannot be read, if every member answers elsewhere. */
export function whyMistyped(attendance: Attendance): string | undefined {
  const { answers, silent } = attendance;
  const listed = listedIn(attendance);
  const isWhole =
    listed.length > 0 &&
    listed.every(({ id }) => answers.some(({ status }) => status.memberId === id));
  return isWhole ? silent.find(({ machine }) => machine.unseen)?.machine.unseen : undefined;
}
