import { DrillError } from '../lib/errors.ts';
import { didYouMean, suggest } from '../lib/suggest.ts';
import type { Exercise } from './exercise.ts';
import { allMembersLost } from './exercises/all-members-lost.ts';
import { deletedObjects } from './exercises/deleted-objects.ts';
import { differentAnswers } from './exercises/different-answers.ts';
import { failedHandshakes } from './exercises/failed-handshakes.ts';
import { leaderChanges } from './exercises/leader-changes.ts';
import { lostQuorum } from './exercises/lost-quorum.ts';
import { membersExit } from './exercises/members-exit.ts';
import { missingKeys } from './exercises/missing-keys.ts';
import { missingMember } from './exercises/missing-member.ts';
import { noMemberStarts } from './exercises/no-member-starts.ts';
import { stuckUpgrade } from './exercises/stuck-upgrade.ts';
import { writesRefused } from './exercises/writes-refused.ts';

/** Every exercise by name, the easiest first. The name is that of its file. */
export const exercises: Readonly<Record<string, Exercise>> = {
  'missing-member': missingMember,
  'writes-refused': writesRefused,
  'members-exit': membersExit,
  'lost-quorum': lostQuorum,
  'failed-handshakes': failedHandshakes,
  'missing-keys': missingKeys,
  'different-answers': differentAnswers,
  'deleted-objects': deletedObjects,
  'leader-changes': leaderChanges,
  'stuck-upgrade': stuckUpgrade,
  'no-member-starts': noMemberStarts,
  'all-members-lost': allMembersLost,
};

export function exerciseOf(name: string): Exercise {
  const found = exercises[name];
  if (found) return found;
  throw new DrillError(
    `There is no exercise \`${name}\`${didYouMean(suggest(name, Object.keys(exercises)))} See \`drill train\`.`,
  );
}
