import type { Leadership, Role, RoleSpan } from '../../model/leadership.ts';
import { html, type Safe } from '../html.ts';
import { type Canvas, chart, type LegendEntry, spanTable } from './frame.ts';

const lanePx = 26;
const barPx = 18;
/** A follower's line is thin, so that the leader stands out. */
const thinPx = 4;
/** Shorter terms, as a share of the run, have no room for a label. */
const narrowest = 0.06;

const roleWords: Record<Role, string> = {
  leader: 'leader',
  'stale-leader': 'stale leader',
  follower: 'follower',
  learner: 'learner',
  'no-leader': 'no leader',
  unreachable: 'unreachable',
  down: 'not running',
};

const legendRoles = [
  'leader',
  'follower',
  'learner',
  'stale-leader',
  'no-leader',
  'unreachable',
  'down',
] as const satisfies readonly Role[];

/** A lane per member, coloured by the role that the member reported, with the term of leaders. */
export function leadersChart(canvas: Canvas, { lanes, leaders }: Leadership): Safe | null {
  if (lanes.every(({ spans }) => spans.length === 0)) return null;
  const ofCluster = leaders.map(({ leader, term, startMs, endMs }) => ({
    startMs,
    endMs,
    cells: ['majority', leader === null ? 'no leader seen' : `leader ${leader}`, `term ${term}`],
  }));
  const ofMembers = lanes.flatMap(({ member, spans }) =>
    spans.map(({ role, term, startMs, endMs }) => ({
      startMs,
      endMs,
      cells: [member, roleWords[role], `term ${term}`],
    })),
  );
  return chart(canvas, {
    id: 'leaders',
    title: 'Leadership',
    unit: 'as each member saw itself',
    legend: roleEntries(lanes),
    heightPx: lanes.length * lanePx,
    gutter: lanes.map(({ member }, lane) => ({ yPx: (lane + 0.5) * lanePx, text: member })),
    plot: lanes.map(({ spans }, lane) =>
      spans.map((span) => roleBar(canvas, span, (lane + 0.5) * lanePx)),
    ),
    table: spanTable(['Who', 'Role', 'Term'], [...ofCluster, ...ofMembers]),
  });
}

/** The roles that occur, in the order of the legend. */
export function roleEntries(lanes: Leadership['lanes']): LegendEntry[] {
  const roles = new Set(lanes.flatMap(({ spans }) => spans.map(({ role }) => role)));
  return legendRoles
    .filter((role) => roles.has(role))
    .map((role) => ({ mark: role, label: roleWords[role] }));
}

/** A time span with one role; `middlePx` is the middle of its lane. */
export function roleBar(
  { axis }: Canvas,
  { role, term, startMs, endMs }: RoleSpan,
  middlePx: number,
): Safe {
  const leads = role === 'leader' || role === 'stale-leader';
  const thickPx = leads ? barPx : thinPx;
  const x = axis.at(startMs);
  const length = axis.length(endMs - startMs);
  const hasRoom = (endMs - startMs) / axis.durationMs > narrowest;
  const label =
    leads && hasRoom
      ? html`<svg x="${x}" y="${middlePx - barPx / 2}" width="${length}" height="${barPx}">
          <text class="term" x="6" y="${barPx / 2}" dy=".34em">term ${term}</text>
        </svg>`
      : null;
  return html`<rect
      class="${role}"
      x="${x}"
      y="${middlePx - thickPx / 2}"
      width="${length}"
      height="${thickPx}"
      rx="${leads ? 3 : 1}"
      ><title>${roleWords[role]}, term ${term}</title></rect
    >${label}`;
}
