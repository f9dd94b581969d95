import { isId } from './ids';
import { MESSAGE_KINDS, type MessageKind } from './messages';

/** What a validator can be asked about. */
export const VALIDATION_KINDS = ['message', 'certificate', 'evidence', 'ballot', 'threshold-share'] as const;
/** One of VALIDATION_KINDS. */
export type ValidationKind = (typeof VALIDATION_KINDS)[number];

/** What is said about threats: a proof (Spec §8), a guard's report of what it sees, and of what was done. */
export const THREAT_SUBJECT_KINDS = ['evidence', 'report', 'response'] as const;
/** One of THREAT_SUBJECT_KINDS. */
export type ThreatSubjectKind = (typeof THREAT_SUBJECT_KINDS)[number];

/** Things that whoever watches is told. */
export const EVENT_KINDS = ['decided', 'decisions', 'view', 'member', 'security'] as const;
/** A kind of EVENT_KINDS. */
export type EventKind = (typeof EVENT_KINDS)[number];

const token = (text: string): string => {
  if (!isId(text)) throw new RangeError(`not a subject token ([A-Za-z0-9_-]{1,63}): ${text.slice(0, 80)}`);
  return text;
};

/** What a member says, or what it passes on for another one that signed it. */
type SpokenKind = MessageKind | typeof RELAYED;
/** Last word of subjects for what members pass on. */
export const RELAYED = 'relayed';

const kebab = (kind: SpokenKind): string => kind.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);

/** NATS subjects of one swarm. Throws a RangeError for a swarm name that is no subject token. */
export function subjectsOf(swarm: string): {
  /** Broadcast of one member to all. */
  consensus(sender: string, kind: SpokenKind): string;
  /** From one member to another. */
  direct(receiver: string, sender: string, kind: SpokenKind): string;
  /** Everything of this swarm. */
  readonly all: string;
  /** All broadcasts. */
  readonly allConsensus: string;
  /** All that members send to one another. */
  readonly allDirects: string;
  /** All that is sent to one member. */
  allDirect(receiver: string): string;
  /** What one node says about threats. */
  threat(sender: string, kind: ThreatSubjectKind): string;
  readonly allThreats: string;
  event(kind: EventKind): string;
  readonly allEvents: string;
  /** Answered by any ready member or validator, or by the named one. */
  api(verb: string, node?: string): string;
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
    api: (verb, node) => (node === undefined ? `${root}.api.${verb}` : `${root}.api.${verb}.${token(node)}`),
  };
}

/** Every kind as it stands in a subject. */
export const SUBJECT_KINDS: readonly string[] = (Object.keys(MESSAGE_KINDS) as MessageKind[]).map(kebab);
