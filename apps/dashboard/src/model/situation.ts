import type { ProblemCode } from '@concordat/api';
import type { NodeStatus, PageAnswer, SwarmStatus } from './answers';
import { faultMargin, type FaultMargin } from './fault-margin';
import { listed, numberWord } from './format';

/** The severity of the swarm's current state. The page always conveys it in words as well as by colour. */
type Tone = 'good' | 'care' | 'bad' | 'unknown';

/** A summary of the swarm's state for a reader without prior knowledge. */
export interface Situation {
  readonly tone: Tone;
  readonly headline: string;
  readonly detail: string;
}

/** The state of the connection to the server of this page. */
export type Connection = 'connecting' | 'connected' | 'lost' | 'locked';

const LOCKED: Situation = {
  tone: 'unknown',
  headline: 'Access token required',
  detail: 'This server responds only to requests with an access token.',
};
const UNREACHABLE: Situation = {
  tone: 'unknown',
  headline: 'No member responds',
  detail: 'The server of this page is running, but cannot reach any member of the swarm. It retries every second.',
};

function spareText({ spare, working }: FaultMargin): string {
  if (working.length === 1) return 'No failure can be tolerated: decisions stop if this member fails.';
  if (spare === 0 && working.length === 2) return 'No further failure can be tolerated: both members are needed.';
  if (spare === 0)
    return `No further failure can be tolerated: all ${numberWord(working.length)} remaining members are needed.`;
  const who = spare === 1 ? 'Any one of them' : `Any ${numberWord(spare)} of them`;
  return `${who} can fail or lie, and decisions continue.`;
}

const clockText = ({ node_id: name, not_voting_because: why }: NodeStatus): string =>
  `${name}: ${why ?? 'its clock is wrong'}`;

/** Returns the member's own explanations of the given problems, without the marks around commands. */
const messagesOf = ({ problems }: SwarmStatus, ...codes: readonly ProblemCode[]): string[] =>
  problems
    .filter(({ code }) => codes.some((wanted) => wanted === code))
    .map(({ message }) => message.replaceAll('`', ''));

function stopped(status: SwarmStatus, { working, missing }: FaultMargin): Situation {
  // If a member reaches no other member, it cannot know whether its own connection or the others have failed.
  if (working.length === 1 && status.total_nodes > 1)
    return {
      tone: 'bad',
      headline: `${listed(working)} reaches no other member`,
      detail:
        'The broker is down, this member is cut off, or all other members are down. If the others can reach each other, they continue without it.',
    };
  const away = status.node_statuses.filter(({ node_id: name }) => !working.includes(name)).map((node) => node.node_id);
  const wrong = status.node_statuses.filter(({ state }) => state === 'wrong-clock');
  if (wrong.length > 0)
    return {
      tone: 'bad',
      headline: 'No decisions now',
      detail: `Too few members can vote, because their clocks are wrong: ${wrong.map(clockText).join('; ')}. Decisions resume as soon as the clocks are corrected.`,
    };
  if (status.consensus_possible)
    return {
      tone: 'bad',
      headline: `Only ${listed(working)} are reachable`,
      detail:
        'These are too few for a quorum. If the others can reach each other, they continue without these members. No decision is lost.',
    };
  const groups = status.connectivity.groups.filter(({ members }) => members.length > 0);
  const back = missing === 1 ? 'one more member returns' : `${numberWord(missing)} more members return`;
  const why = groups.length > 1 ? 'The members cannot reach each other' : `There is no quorum without ${listed(away)}`;
  return {
    tone: 'bad',
    headline: 'No decisions now',
    detail: `${why}. Decisions resume as soon as ${back}. No decision is lost.`,
  };
}

/** Summarizes the swarm's state in a headline and a short explanation. */
export function situationOf(answer: PageAnswer | undefined, connection: Connection): Situation {
  if (connection === 'locked') return LOCKED;
  if (connection === 'lost')
    return {
      tone: 'unknown',
      headline: `${answer?.served_by ?? 'The server'} does not respond`,
      detail:
        (answer?.elsewhere.length ?? 0) > 0
          ? 'That server provided this page. You see its last response while the page looks for another member.'
          : 'That server provided this page. You see its last response while the page retries every second.',
    };
  if (answer === undefined) return { tone: 'unknown', headline: 'Connecting', detail: "Loading the swarm's status." };
  const { status } = answer;
  if (status === null) return UNREACHABLE;
  const [split] = messagesOf(status, 'states_differ', 'checkpoint_blocked');
  if (split !== undefined) return { tone: 'bad', headline: 'The members report different states', detail: split };
  const [migration] = messagesOf(status, 'migrating');
  if (migration !== undefined) return { tone: 'care', headline: 'The swarm is migrating', detail: migration };
  const margin = faultMargin(status);
  if (margin.missing > 0) return stopped(status, margin);
  const members = deciding(status, margin);
  const log = logTrouble(status);
  if (log === undefined) return members;
  return {
    tone: 'bad',
    headline: log.headline,
    detail: `${log.messages.join(' ')} ${members.headline}. ${members.detail}`,
  };
}

/** Returns what is wrong with the swarm's audit logs, according to the member that reports the status. */
export function logTrouble(status: SwarmStatus): { headline: string; messages: string[] } | undefined {
  const messages = messagesOf(status, 'log_not_written', 'log_damaged').map(
    (message) => `${message.charAt(0).toUpperCase()}${message.slice(1)}.`,
  );
  if (messages.length === 0) return undefined;
  const isStopped = messagesOf(status, 'log_not_written').length > 0;
  return { headline: isStopped ? 'The audit log is not being written' : 'The audit log is damaged', messages };
}

function deciding(status: SwarmStatus, margin: FaultMargin): Situation {
  const liars = status.node_statuses.filter(({ state, isolated }) => state === 'byzantine' || isolated);
  const away = status.node_statuses.filter(({ state }) => state === 'unreachable');
  const behind = status.node_statuses.filter(({ state }) => state === 'behind');
  const wrong = status.node_statuses.filter(({ state }) => state === 'wrong-clock');
  const names = (nodes: typeof liars): string => listed(nodes.map((node) => node.node_id));
  const tone: Tone = margin.spare === 0 ? 'care' : 'good';
  if (liars.length > 0)
    return {
      tone: 'care',
      headline: `${names(liars)} ${liars.length === 1 ? 'was' : 'were'} caught lying, decisions continue`,
      detail: [
        `Signed messages prove it${liars.every(({ isolated }) => isolated) ? ', and its votes no longer count' : ''}.`,
        spareText(margin),
        ...messagesOf(status, 'byzantine_member'),
      ].join(' '),
    };
  if (away.length > 0)
    return {
      tone: 'care',
      headline: `${names(away)} ${away.length === 1 ? 'is' : 'are'} down, decisions continue`,
      detail: spareText(margin),
    };
  if (wrong.length > 0)
    return {
      tone: 'care',
      headline: `${names(wrong)} cannot vote, decisions continue`,
      detail: `${wrong.map(clockText).join('; ')}. ${spareText(margin)}`,
    };
  if (behind.length > 0)
    return {
      tone,
      headline: `${names(behind)} ${behind.length === 1 ? 'is' : 'are'} catching up`,
      detail: spareText(margin),
    };
  const count = status.total_nodes;
  return {
    tone,
    headline: count === 1 ? 'One member decides alone' : `All ${numberWord(count)} members agree`,
    detail: spareText(margin),
  };
}
