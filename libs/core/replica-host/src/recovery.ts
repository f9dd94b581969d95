import { sharedRootOf } from '@concordat/consensus';
import type { Sequence } from '@concordat/protocol';
import { recoverLog, type LogRecord, type RecoveredLog, type RecoverLogOptions } from '@concordat/records';
import { lostVotesError } from './lost-votes';
import type { DecisionsPort, EpochStart, PagesPort, StoredDecision } from './ports';

/** The maximum bytes of decisions in one read from the store. */
const READ_BYTES_MAX = 8 << 20;

/** The stored data from which a member recovers, and the identity that the data must match. */
export interface RecoveryOptions extends RecoverLogOptions {
  /** The records of the vote log, in order. */
  readonly records: readonly LogRecord[];
  /** True if the last write to the vote log was incomplete. */
  readonly tornTail: boolean;
  readonly decisions: Pick<DecisionsPort, 'lastSequence' | 'appendGap' | 'reopenGap' | 'read'>;
  readonly pages?: Pick<PagesPort, 'load'>;
}

/**
 * Recovers a member after a restart (Spec §6.4). Reads the vote log, then the pages of the states in that log, and then
 * the decisions after the newest state. Leaves the decision store ready for the next decision.
 *
 * Throws a RecoveryError if the vote log does not belong to this member. Errors from the stores are passed to `done`,
 * and so is the error for a vote log that ends before the decisions.
 */
export function recoverMember(options: RecoveryOptions, done: (start: EpochStart | Error) => void): void {
  const past = recoverLog(options.records, options);
  const { state, olderStates } = past.votes;
  const states = state === undefined ? [] : [...olderStates, state];
  const roots = states.flatMap(({ sequence, bytes }) => {
    const root = sharedRootOf(bytes);
    return root === undefined ? [] : { sequence, pages: root.pages };
  });
  if (roots.length === 0 || options.pages === undefined) {
    recoverDecisions(options, past, done);
    return;
  }
  options.pages.load(roots, (versions) => {
    if (versions instanceof Error) {
      done(versions);
      return;
    }
    const whole = states.map((each) => ({
      ...each,
      pages: versions[roots.findIndex((root) => root.sequence === each.sequence)],
    }));
    const votes = { ...past.votes, state: whole.at(-1), olderStates: whole.slice(0, -1) };
    recoverDecisions(options, { ...past, votes }, done);
  });
}

function recoverDecisions(
  { tornTail, decisions, memberIndexOf }: RecoveryOptions,
  { epochs, committee, votes }: RecoveredLog,
  done: (start: EpochStart | Error) => void,
): void {
  const state = (votes.state?.sequence ?? 0) as Sequence;
  // The decision store was lost, or is older than the vote log. Record the missing decisions as a gap. The state
  // already includes their effects, and other members still have copies.
  if (state > decisions.lastSequence) decisions.appendGap((decisions.lastSequence + 1) as Sequence, state);
  const decided: StoredDecision[] = [];
  const finish = (error?: Error): void =>
    done(
      error ??
        lostVotesError({ epochs, committee, votes }, memberIndexOf(committee), decided) ?? {
          epochs,
          committee,
          recovered: { ...votes, decided, tornTail },
          waiting: [],
        },
    );
  const readOn = (): void => {
    const next = (state + decided.length + 1) as Sequence;
    if (next > decisions.lastSequence) {
      finish();
      return;
    }
    decisions.read(next, decisions.lastSequence as Sequence, READ_BYTES_MAX, (found) => {
      if (found instanceof Error) finish(found);
      // The next decision is missing: either it is damaged, or a state transfer skipped it and the transferred state
      // never became durable. Discard the later decisions, so that the member fetches them all again.
      else if (found.length === 0) decisions.reopenGap(next, finish);
      else {
        for (const decision of found) decided.push(decision);
        readOn();
      }
    });
  };
  readOn();
}
