import { useEffect, useState } from 'preact/hooks';
import type { NodeStatus, SwarmStatus } from '../model/answers';
import { isDeciding, type FaultMargin } from '../model/fault-margin';
import { lookOf } from '../model/member-look';
import { type Label, labelsOf, type TypeSize } from '../model/labels';
import { chord, type Point, seatRadiusFor, seats } from '../model/ring';
import { progressOf, type Round, type Rounds } from '../model/rounds';
import { Glyph } from './glyph';

const [WIDTH, HEIGHT] = [680, 540];
const CENTRE = { x: WIDTH / 2, y: HEIGHT / 2 };
const RADIUS = 176;
/** The radius of the progress circle, which closes when the members agree. */
const INNER_RADIUS = 88;
/** With more members than this, links are not drawn, because they would merge into a grey disc. */
const LINKED_MAX = 16;
const NAMED_MAX = 24;
/** The width of the halo around a member that has voted. */
const HALO = 6;
/** The gap between the halo and the member's name. */
const LABEL_GAP = 6;
/** Font metrics that match page.css. On small screens the letters are larger relative to the drawing. */
const [TYPE, SMALL_SCREEN_TYPE]: readonly [TypeSize, TypeSize] = [
  { letterWidths: [10.3, 7.8], lineHeight: 18 },
  { letterWidths: [15.4, 10.8], lineHeight: 27 },
];
const SMALL_SCREEN = '(max-width: 760px)';
/** The duration of the proposal animation. The real message takes about a millisecond. */
const SHOWN_MS = 700;

/** Returns true if a member is unreachable or isolated, so that its messages do not count. */
const isAway = ({ state, isolated }: NodeStatus): boolean => state === 'unreachable' || isolated;

/** Returns true on a small screen, and renders the component again when that changes, as when a phone is turned. */
function useSmallScreen(): boolean {
  const [query] = useState(() => matchMedia(SMALL_SCREEN));
  const [isSmall, setSmall] = useState(query.matches);
  useEffect(() => {
    const update = (): void => setSmall(query.matches);
    query.addEventListener('change', update);
    update();
    return () => query.removeEventListener('change', update);
  }, [query]);
  return isSmall;
}

/** The properties of `Ring`. */
export interface RingProps {
  readonly status: SwarmStatus;
  readonly margin: FaultMargin;
  readonly suspects: ReadonlySet<string>;
  readonly rounds: Rounds;
}

function Links({ status, places: positions, gap }: { status: SwarmStatus; places: readonly Point[]; gap: number }) {
  const nodes = status.node_statuses;
  if (nodes.length > LINKED_MAX) return null;
  const down = new Set(status.connectivity.links_down.flatMap(({ from, to }) => [`${from} ${to}`, `${to} ${from}`]));
  return (
    <g class="links">
      {nodes.flatMap((one, index) =>
        nodes.slice(index + 1).map((other, offset) => {
          const [a, b] = [positions[index], positions[index + 1 + offset]];
          if (a === undefined || b === undefined) return null;
          const { from, to } = chord(a, b, gap);
          const look =
            isAway(one) || isAway(other) ? 'away' : down.has(`${one.node_id} ${other.node_id}`) ? 'down' : 'up';
          return (
            <line key={`${one.node_id} ${other.node_id}`} class={look} x1={from.x} y1={from.y} x2={to.x} y2={to.y} />
          );
        }),
      )}
    </g>
  );
}

/**
 * Animates the leader's proposal travelling to the other members. Shown once per batch, and only while batches are slow
 * enough to follow.
 */
function ProposalArrows({
  round,
  status,
  places: positions,
}: {
  round: Round;
  status: SwarmStatus;
  places: readonly Point[];
}) {
  const index = status.node_statuses.findIndex(({ node_id: name }) => name === (round.leader ?? status.current_leader));
  const start = positions[index];
  const receivers = status.node_statuses.map((node) => !isAway(node));
  if (start === undefined) return null;
  return (
    <g class="proposal" aria-hidden="true">
      {positions.map((position, other) =>
        other === index || receivers[other] !== true ? null : (
          <circle
            key={other}
            cx={start.x}
            cy={start.y}
            r="5"
            style={{ '--dx': `${position.x - start.x}px`, '--dy': `${position.y - start.y}px` }}
          />
        ),
      )}
    </g>
  );
}

/**
 * A circle that shows a batch's progress. Each of the two voting steps fills half of it as votes arrive. The circle
 * stays full until the next batch.
 */
function Agreement({ round, status }: { round: Round | undefined; status: SwarmStatus }) {
  const decides = isDeciding(status);
  const isOpen = !decides && round?.step === 'decided';
  const share = isOpen ? 0 : round === undefined ? Number(decides) : progressOf(round, status.quorum);
  return (
    <g class="agreement" transform={`rotate(-90 ${CENTRE.x} ${CENTRE.y})`}>
      <circle cx={CENTRE.x} cy={CENTRE.y} r={INNER_RADIUS} />
      <circle
        class="closed"
        cx={CENTRE.x}
        cy={CENTRE.y}
        r={INNER_RADIUS}
        pathLength="1"
        stroke-dasharray={`${share} 1.01`}
      />
    </g>
  );
}

function Margin({ margin, wordsHeight }: { margin: FaultMargin; wordsHeight: number }) {
  const isStopped = margin.missing > 0;
  const count = isStopped ? margin.missing : margin.spare;
  const label = isStopped
    ? ['must return', 'for a quorum']
    : count === 0
      ? ['more can fail:', 'all are needed']
      : ['more can fail,', 'no matter which'];
  return (
    <g class={`margin ${isStopped ? 'bad' : count === 0 ? 'care' : 'good'}`} text-anchor="middle">
      <text class="count" x={CENTRE.x} y={CENTRE.y + 12}>
        {count}
      </text>
      {label.map((line, index) => (
        <text key={line} class="words" x={CENTRE.x} y={CENTRE.y + 34 + wordsHeight * index}>
          {line}
        </text>
      ))}
    </g>
  );
}

function Name({ label: { name, notes, anchor, x, y }, lineHeight }: { label: Label; lineHeight: number }) {
  return (
    <text class="name" x={x} y={y} text-anchor={anchor}>
      {name}
      {notes.map((note, index) => (
        <tspan key={index} class="note" x={x} dy={lineHeight}>
          {note}
        </tspan>
      ))}
    </text>
  );
}

/**
 * Draws the members on a ring, with the leader, the links, the votes, and the number of failures that can still be
 * tolerated.
 */
export function Ring({ status, margin, suspects, rounds }: RingProps) {
  const nodes = status.node_statuses;
  const seatRadius = seatRadiusFor(nodes.length, RADIUS);
  const ring = { centre: CENTRE, radius: RADIUS };
  const positions = seats(nodes.length, ring);
  const isSmall = useSmallScreen();
  const type = isSmall ? SMALL_SCREEN_TYPE : TYPE;
  // Small screens use larger letters, so extend the drawing at the top and bottom to fit the labels.
  const overhang = isSmall ? 60 : 0;
  const captions = nodes.map((node) => {
    const { kind, label } = lookOf(node, suspects);
    if (nodes.length > NAMED_MAX && !node.is_leader && kind === 'good') return undefined;
    const note = [node.is_leader && 'leads', kind !== 'good' && label].filter((word) => word !== false).join(', ');
    return { name: node.node_id, note };
  });
  const labelRadius = RADIUS + seatRadius + HALO + LABEL_GAP;
  const labels = labelsOf(
    captions,
    { ...ring, width: WIDTH, top: -overhang, bottom: HEIGHT + overhang, labelRadius },
    type,
  );
  const current = rounds.findLast(({ step }) => step !== 'decided') ?? rounds.at(-1);
  const now = performance.now();
  const fresh = rounds.filter(({ startedAt }) => now - startedAt < SHOWN_MS);
  const descriptions = nodes.map(
    (node) => `${node.node_id}: ${lookOf(node, suspects).label}${node.is_leader ? ', leads' : ''}`,
  );
  return (
    <svg
      class="ring"
      viewBox={`0 ${-overhang} ${WIDTH} ${HEIGHT + 2 * overhang}`}
      role="img"
      aria-label={`The members. ${descriptions.join('; ')}.`}
    >
      <Links status={status} places={positions} gap={seatRadius + 5} />
      {fresh.length <= 3 &&
        fresh.map((round) => <ProposalArrows key={round.sequence} {...{ round, status, places: positions }} />)}
      <Agreement round={current} status={status} />
      {nodes.map((node, index) => {
        const position = positions[index];
        if (position === undefined) return null;
        const { kind } = lookOf(node, suspects);
        const label = labels[index];
        const voted = !isAway(node) && current?.voters.includes(node.node_id) === true;
        return (
          <g key={node.node_id} class={`member ${kind}${node.is_leader ? ' leader' : ''}${voted ? ' voted' : ''}`}>
            {seatRadius > 12 && <circle class="halo" cx={position.x} cy={position.y} r={seatRadius + HALO} />}
            <circle class="seat" cx={position.x} cy={position.y} r={seatRadius} />
            {seatRadius > 10 && (
              <Glyph kind={node.is_leader && kind === 'good' ? 'leader' : kind} at={position} size={seatRadius} />
            )}
            {label !== undefined && <Name label={label} lineHeight={type.lineHeight} />}
          </g>
        );
      })}
      <Margin margin={margin} wordsHeight={isSmall ? 21 : 18} />
    </svg>
  );
}
