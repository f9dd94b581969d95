import type { ReplicaConfig, ReplicaEvent } from '@concordat/consensus';
import type { Committee, Hash, MemberIndex, MessageSigner, Signed, Verified } from '@concordat/protocol';
import type { Packet } from '../world/packet';
import type { Random } from '../random';

/**
 * The misbehaviour of a Byzantine member. The member runs the production engine, and the adversary alters the messages
 * that the engine sends.
 */
export interface Adversary {
  /** Returns the messages to send to `to` instead of an honest `message`: the same message, different ones, or none. */
  divert(message: Signed, to: MemberIndex): readonly Signed[];
  /** Called for each message that the member receives. */
  observe?(message: Verified): void;
  /** Called every `ADVERSARY_INTERVAL_MS`. */
  act?(): void;
  /** Returns the events that the member's engine receives instead of `event`. */
  steer?(event: ReplicaEvent, leads: () => boolean): readonly ReplicaEvent[];
  /** The settings in which the member's engine differs from the others. */
  readonly config?: Partial<ReplicaConfig>;
}

/** The virtual time between two `act` calls of an adversary. */
export const ADVERSARY_INTERVAL_MS = 40;

/** The resources available to an adversary: its own key and the network. It cannot use another member's key. */
export interface AdversaryTools {
  readonly self: MemberIndex;
  readonly committee: Committee;
  readonly hash: Hash;
  /** Signs messages as this member. */
  readonly signer: MessageSigner;
  readonly random: Random;
  /** The members' configuration, including their timeouts. */
  readonly config: ReplicaConfig;
  /** Sends bytes to a member. */
  readonly transmit: (to: MemberIndex, packet: Packet) => void;
}

/** A factory for an adversary. */
export type AdversaryMaker = (tools: AdversaryTools) => Adversary;

/** Returns all members except this one. */
export const othersOf = ({ committee, self }: AdversaryTools): MemberIndex[] =>
  committee.indexesInOrder.filter((index) => index !== self);
