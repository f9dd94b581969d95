import { sharedRootOf } from '@concordat/consensus';
import type { Sequence } from '@concordat/protocol';
import { recoverPast, type LogRecord, type Past, type PastOptions } from '@concordat/records';
import type { DecisionsPort, EpochStart, PagesPort, StoredDecision } from './ports';

/** Bytes of decisions that one read of the store brings in. */
const READ_BYTES_MAX = 8 << 20;

/** What a start finds on the disk, and whose it must be. */
export interface RecoveryOptions extends PastOptions {
  /** Of the vote log, in order. */
  readonly records: readonly LogRecord[];
  /** The log's last group was not whole. */
  readonly tornTail: boolean;
  readonly decisions: Pick<DecisionsPort, 'lastSequence' | 'appendGap' | 'reopenGap' | 'read'>;
  readonly pages?: Pick<PagesPort, 'load'>;
}

/**
 * Reads what a member goes on from (Spec §6): its log, the pages of its states, then the decisions above the newest state there. Leaves the store ready for the
 * decision that follows them. Throws a RecoveryError for a log that is not this member's; errors of the store go to `done`.
 */
export function recoverMember(options: RecoveryOptions, done: (start: EpochStart | Error) => void): void {
  const past = recoverPast(options.records, options);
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
  { tornTail, decisions }: RecoveryOptions,
  { epochs, committee, votes }: Past,
  done: (start: EpochStart | Error) => void,
): void {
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
