import type { CommittedBlock, Replica, ReplicaState } from '@concordat/consensus';
import type { Evidence } from '@concordat/evidence';
import type {
  Authentic,
  Committee,
  EpochChange,
  Epochs,
  MemberIndex,
  Rejection,
  Sequence,
  Signed,
  View,
} from '@concordat/protocol';
import type { Append } from './append';

/** Reports a broken rule. */
export type Blame = (rule: string, member: MemberIndex, text: string) => void;

/** An epoch as a node takes part in it. */
export interface Seat {
  readonly committee: Committee;
  /** OBSERVER while the table does not name the node with its key. */
  readonly self: MemberIndex;
}

/**
 * What a checker hears of correct nodes. Every method is called at the moment when the thing happens. `member` is the number
 * of the node: its place in the first epoch.
 */
export interface Checker {
  /** A node takes part in an epoch from here on: its process started, or the epoch before has ended. Comes before `started`. */
  began?(member: MemberIndex, seat: Seat): void;
  /** An epoch ends at a node: it will never vote there again. Not durable yet. `epochs`: what the node knows. */
  ended?(member: MemberIndex, change: EpochChange, epochs: Epochs): void;
  /**
   * A replica started, from its disk or from what the one before left, before its first event. `decided`: sequences in its
   * decision store, ascending.
   */
  started?(member: MemberIndex, replica: Replica, decided: readonly number[]): void;
  stopped?(member: MemberIndex): void;
  /** A vote was signed; it is not durable yet. */
  sealed?(member: MemberIndex, message: Signed): void;
  /** Appends became durable. */
  durable?(member: MemberIndex, appends: readonly Append[]): void;
  /** The log has begun a new file with these entries: older ones may go. */
  rotated?(member: MemberIndex, base: readonly Append[]): void;
  /** A message leaves. Called once for each receiver. */
  sent?(member: MemberIndex, to: MemberIndex, message: Signed): void;
  /** A message arrived and holds. */
  received?(member: MemberIndex, message: Signed): void;
  /** The engine did not take what arrived. */
  refused?(member: MemberIndex, message: Signed, code: Rejection['code']): void;
  /** The engine executed a block. */
  executed?(member: MemberIndex, block: CommittedBlock): void;
  /** The engine took over a certified state: it executes none of the sequences up to there. */
  installed?(member: MemberIndex, sequence: Sequence): void;
  /** A client may have been told: everything before the commit is durable. The decision itself need not be. */
  acknowledged?(member: MemberIndex, block: CommittedBlock): void;
  admitted?(member: MemberIndex, envelope: Authentic): void;
  /** A client was told that its envelope is not admitted. */
  turnedAway?(member: MemberIndex, envelope: Authentic): void;
  /** The engine has found a proof; it is not durable yet. */
  found?(member: MemberIndex, evidence: Evidence): void;
  /** A proof is durable, and told. */
  accused?(member: MemberIndex, evidence: Evidence): void;
  /** The engine entered a view, and everything that it made durable for that is. */
  entered?(member: MemberIndex, view: View): void;
  /** After a member's events, from time to time. */
  inspected?(member: MemberIndex, state: ReplicaState): void;
}

/** All checkers as one. */
export type Watch = Required<Checker>;

/** Passes what happens on to those checkers that want to hear of it, in their order. */
export function watchOf(checkers: readonly Checker[]): Watch {
  const all = <Said extends unknown[]>(listenerOf: (checker: Checker) => ((...said: Said) => void) | undefined) => {
    const listeners = checkers.flatMap((checker) => listenerOf(checker) ?? []);
    return (...said: Said): void => {
      for (const listener of listeners) listener(...said);
    };
  };
  return {
    began: all((checker) => checker.began?.bind(checker)),
    ended: all((checker) => checker.ended?.bind(checker)),
    started: all((checker) => checker.started?.bind(checker)),
    stopped: all((checker) => checker.stopped?.bind(checker)),
    sealed: all((checker) => checker.sealed?.bind(checker)),
    durable: all((checker) => checker.durable?.bind(checker)),
    rotated: all((checker) => checker.rotated?.bind(checker)),
    sent: all((checker) => checker.sent?.bind(checker)),
    received: all((checker) => checker.received?.bind(checker)),
    refused: all((checker) => checker.refused?.bind(checker)),
    executed: all((checker) => checker.executed?.bind(checker)),
    installed: all((checker) => checker.installed?.bind(checker)),
    acknowledged: all((checker) => checker.acknowledged?.bind(checker)),
    admitted: all((checker) => checker.admitted?.bind(checker)),
    turnedAway: all((checker) => checker.turnedAway?.bind(checker)),
    found: all((checker) => checker.found?.bind(checker)),
    accused: all((checker) => checker.accused?.bind(checker)),
    entered: all((checker) => checker.entered?.bind(checker)),
    inspected: all((checker) => checker.inspected?.bind(checker)),
  };
}

/** Listens to nothing: what a Byzantine member does breaks no promise of ours. */
export const NOBODY = watchOf([]);
