import { isId } from '../ids';
import { MESSAGE_KINDS, type MessageKind } from '../messages/messages';

/** The kinds of objects that the validator verifies on request. */
export const VALIDATION_KINDS = ['message', 'certificate', 'evidence', 'ballot', 'threshold-share'] as const;
/** One of VALIDATION_KINDS. */
export type ValidationKind = (typeof VALIDATION_KINDS)[number];

/**
 * The kinds of messages about threats: evidence (Spec §8), a guard's report of a threat, and a guard's response to one.
 */
export type ThreatSubjectKind = 'evidence' | 'report' | 'response';

/** The kinds of events that subscribers can receive. */
export const EVENT_KINDS = ['decided', 'decisions', 'view', 'member', 'security'] as const;
/** One of EVENT_KINDS. */
export type EventKind = (typeof EVENT_KINDS)[number];

const token = (text: string): string => {
  if (!isId(text)) throw new RangeError(`not a subject token ([A-Za-z0-9_-]{1,63}): ${text.slice(0, 80)}`);
  return text;
};

/** The last token of a subject: the message kind, or `relayed` for a message that another member signed. */
type SubjectKind = MessageKind | typeof RELAYED;
/** The last token of the subject on which a member forwards another member's message. */
export const RELAYED = 'relayed';

const kebab = (kind: SubjectKind): string => kind.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);

/**
 * Returns the NATS subjects of a swarm (Spec, Appendix B). Throws a RangeError if the swarm's name is not a valid
 * subject token.
 */
export function subjectsOf(swarm: string): {
  /** Returns the subject for a member's broadcast. */
  consensus(sender: string, kind: SubjectKind): string;
  /** Returns the subject for a message from one member to another. */
  direct(receiver: string, sender: string, kind: SubjectKind): string;
  /** The wildcard for all subjects of the swarm. */
  readonly all: string;
  /** The wildcard for all broadcasts. */
  readonly allConsensus: string;
  /** The wildcard for all direct messages between members. */
  readonly allDirects: string;
  /** Returns the wildcard for all direct messages to one member. */
  allDirect(receiver: string): string;
  /** Returns the subject for a node's messages about threats. */
  threat(sender: string, kind: ThreatSubjectKind): string;
  readonly allThreats: string;
  event(kind: EventKind): string;
  readonly allEvents: string;
  /** Returns the subject of an API endpoint. Any ready member or validator responds, unless `node` selects one. */
  api(endpoint: string, node?: string): string;
} {
  const root = `bft.${token(swarm)}`;
  return {
    consensus: (sender, kind) => `${root}.consensus.${token(sender)}.${kebab(kind)}`,
    direct: (receiver, sender, kind) => `${root}.direct.${token(receiver)}.${token(sender)}.${kebab(kind)}`,
    all: `${root}.>`,
    allConsensus: `${root}.consensus.>`,
    allDirects: `${root}.direct.>`,
    allDirect: (receiver) => `${root}.direct.${token(receiver)}.>`,
    threat: (sender, kind) => `${root}.threat.${token(sender)}.${kind}`,
    allThreats: `${root}.threat.>`,
    event: (kind) => `${root}.event.${kind}`,
    allEvents: `${root}.event.>`,
    api: (endpoint, node) =>
      node === undefined ? `${root}.api.${endpoint}` : `${root}.api.${endpoint}.${token(node)}`,
  };
}

/** All message kinds as they are spelled in subjects. */
export const SUBJECT_KINDS: readonly string[] = (Object.keys(MESSAGE_KINDS) as MessageKind[]).map(kebab);
