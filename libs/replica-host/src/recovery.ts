import type { Sequence } from '@concordat/protocol';
import { recoverPast, type LogRecord, type PastOptions } from '@concordat/records';
import type { DecisionsPort, EpochStart, StoredDecision } from './ports';

/** Bytes of decisions that one read of the store brings in. */
const READ_BYTES_MAX = 8 << 20;

/** What a start finds on the disk, and whose it must be. */
export interface RecoveryOptions extends PastOptions {
  /** Of the vote log, in order. */
  readonly records: readonly LogRecord[];
  /** The log's last group was not whole. */
  readonly tornTail: boolean;
  readonly decisions: Pick<DecisionsPort, 'lastSequence' | 'appendGap' | 'reopenGap' | 'read'>;
}

/**
 * Reads what a member goes on from (Spec §6): its log, then the decisions above the newest state there. Leaves the store ready for the
 * decision that follows them. Throws a RecoveryError for a log that is not this member's; errors of the store go to `done`.
 */
export function recoverMember(options: RecoveryOptions, done: (start: EpochStart | Error) => void): void {
  const { records, tornTail, decisions } = options;
  const { epochs, committee, votes } = recoverPast(records, options);
  const state = (votes.state?.sequence ?? 0) as Sequence;
  // They were lost, or are older than the votes. The state stands for them, and others have them.
  if (state > decisions.lastSequence) decisions.appendGap((decisions.lastSequence + 1) as Sequence, state);
  const decided: StoredDecision[] = [];
  const finish = (error?: Error): void =>
    done(error ?? { epochs, committee, recovered: { ...votes, decided, tornTail }, waiting: [] });
  const readOn = (): void => {
    const next = (state + decided.length + 1) as Sequence;
    if (next > decisions.lastSequence) {
      finish();
      return;
    }
    decisions.read(next, decisions.lastSequence as Sequence, READ_BYTES_MAX, (found) => {
      if (found instanceof Error) finish(found);
      // A gap whose state did not become durable, or what was damaged: it is fetched anew, and so is what is behind it.
      else if (found.length === 0) decisions.reopenGap(next, finish);
      else {
        for (const decision of found) decided.push(decision);
        readOn();
      }
    });
  };
  readOn();
}
