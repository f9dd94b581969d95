import type { Effect, ReplicaEvent } from '@concordat/consensus';
import { EVIDENCE_KINDS, isRejection, type Authentic, type MemberIndex } from '@concordat/protocol';
import {
  ReplicaHost,
  type Answer,
  type EpochRuntime,
  type EpochStart,
  type HaltReason,
  type HostOptions,
  type Sized,
} from '@concordat/replica-host';
import type { Blame, Watch } from '../watch';

/** The number of events between two inspections of a member's state. */
const INSPECTION_INTERVAL = 16;

/** A node and the checkers that observe it. */
export interface Watched {
  readonly index: MemberIndex;
  readonly watch: Watch;
  /**
   * True if the node is faulty. Such a node does not fail-stop when it sees an unknown vote signed with its own key,
   * because its adversary or its twin may have signed that vote.
   */
  readonly isFaulty: boolean;
  /** The sequences in the node's decision store at startup, in ascending order. */
  readonly decided: readonly number[];
}

/**
 * Creates the production host, instrumented to report its actions to the checkers. The checkers do not influence the
 * host.
 */
export function watchedHost<Packet extends Sized, Runtime extends EpochRuntime<Packet>>(
  options: HostOptions<Runtime>,
  { index, watch, isFaulty, decided }: Watched,
): ReplicaHost<Packet, Runtime> {
  const { observer } = options;
  let events = 0;
  const runtimeOf = (start: EpochStart): Runtime => {
    const runtime = options.runtimeOf(start);
    if (isFaulty) runtime.replica.unknownVote = () => undefined;
    watch.began(index, runtime);
    watch.started(index, runtime.replica, start === options.start ? decided : []);
    const verify: Runtime['verify'] = (packet) => {
      const message = runtime.verify(packet);
      if (!isRejection(message)) watch.received(index, message);
      return message;
    };
    const signMessage: Runtime['signMessage'] = (draft) => {
      const message = runtime.signMessage(draft);
      if (EVIDENCE_KINDS.includes(message.kind)) watch.signed(index, message);
      return message;
    };
    return { ...runtime, verify, signMessage };
  };
  const stepped = (event: ReplicaEvent, effects: readonly Effect[]): void => {
    observer?.stepped?.(event, effects);
    for (const effect of effects) {
      if (effect.kind === 'accuse') watch.found(index, effect.evidence);
      else if (effect.kind === 'installed') watch.installed(index, effect.sequence);
      else if (effect.kind === 'epochEnded') watch.ended(index, effect.change, options.start.epochs);
      else if (effect.kind === 'rejected' && event.kind === 'message' && event.message.sender === effect.sender)
        watch.refused(index, event.message, effect.rejection.code);
    }
    if (++events % INSPECTION_INTERVAL === 0) watch.inspected(index, host.runtime.replica.state());
  };
  const host: ReplicaHost<Packet, Runtime> = new ReplicaHost({
    ...options,
    runtimeOf,
    observer: {
      ...observer,
      stepped,
      committed: (block) => watch.acknowledged(index, block),
      accused: (evidence) => watch.accused(index, evidence),
      viewEntered: (view) => watch.entered(index, view),
    },
  });
  return host;
}

/** Returns a callback that reports to the checkers whether a client's envelope was admitted or rejected. */
export const answerOf =
  ({ index, watch }: Pick<Watched, 'index' | 'watch'>, envelope: Authentic): Answer =>
  (outcome) => {
    if (outcome === undefined) watch.admitted(index, envelope);
    else if (!(outcome instanceof Error) && outcome.code !== 'redundant') watch.turnedAway(index, envelope);
  };

/**
 * Reports a fail-stop as a violation. A correct member must never fail-stop, and any exception from its engine is a
 * bug.
 */
export function blameHalt(blame: Blame, index: MemberIndex, { code, message, cause }: HaltReason): void {
  const thrown = code === 'execution' && cause instanceof Error ? cause.cause : cause;
  if (code !== 'execution' && code !== 'invariant' && code !== 'defect') blame('halted', index, message);
  else blame('engine-throws', index, thrown instanceof Error ? String(thrown.stack) : message);
}
