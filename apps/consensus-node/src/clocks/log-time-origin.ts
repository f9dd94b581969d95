import { type CommittedBlock } from '@concordat/consensus';
import { OUTCOMES, proposalId } from '@concordat/protocol';
import { type DecisionRecord } from '@concordat/records';
import { type DecisionStore } from '@concordat/storage';

type OrderedBatch = Pick<CommittedBlock, 'batch' | 'logTime' | 'outcomes'>;

/** Returns the id of the first decided proposal in a batch, or undefined if there is none. */
function decidedIn({ batch, outcomes }: OrderedBatch): string | undefined {
  let offset = 0;
  for (const envelope of batch?.envelopes ?? []) {
    for (let index = 0; index < envelope.summary.count; index++)
      if (outcomes[offset++] === OUTCOMES.decided) return proposalId(envelope, index);
  }
  return undefined;
}

/**
 * Returns the earliest decision that has the same log time as the latest decision. Log time never decreases, so a
 * binary search finds it.
 */
async function originIn(
  decisions: Pick<DecisionStore, 'get' | 'oldestSequence' | 'lastSequence'>,
): Promise<DecisionRecord | undefined> {
  let origin = await decisions.get(decisions.lastSequence);
  if (origin === undefined) return undefined;
  const { logTime } = origin;
  // Usually the latest batch has set the log time itself. A search is needed only if its timestamp differs from the log
  // time, for example after a clock was set back.
  if (origin.batch?.time === logTime) return origin;
  for (let [low, high] = [decisions.oldestSequence, decisions.lastSequence]; low < high;) {
    const middle = Math.floor((low + high) / 2);
    const record = await decisions.get(middle);
    if (record?.logTime === logTime) [origin, high] = [record, middle];
    else low = middle + 1;
  }
  return origin;
}

/**
 * Tracks a decided proposal whose certificate proves the current log time. A client needs this proof when a member
 * rejects the deadline of its request. The proof shows that the request can no longer execute, so the client can sign
 * it again with a new deadline without risking a double execution.
 */
export class LogTimeOrigin {
  constructor(private decided?: string) {}

  /** Creates the tracker from a one-time search of the decision store. */
  static async find(decisions: Parameters<typeof originIn>[0]): Promise<LogTimeOrigin> {
    const origin = await originIn(decisions);
    return new LogTimeOrigin(origin && decidedIn(origin));
  }

  /** The id of the proposal. Undefined if no stored decision proves the log time. */
  get proposal(): string | undefined {
    return this.decided;
  }

  /**
   * Updates the tracked proposal if the executed batch set the log time. A batch does not set the log time if an
   * earlier batch had a later timestamp.
   */
  onExecuted(block: OrderedBatch): void {
    if (block.batch?.time === block.logTime) this.decided = decidedIn(block) ?? this.decided;
  }
}
