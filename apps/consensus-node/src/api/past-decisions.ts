import { type DecisionRecord } from '@concordat/records';
import { LongWork } from '@concordat/service';
import { type LogPort, type StatusPort } from '../member/member-port';
import { behind } from './state-refusals';

/** Read access to stored decisions for watchers. */
export interface PastDecisions {
  /**
   * Reads stored decisions, as `LogPort.decisions.read` does. The reads of all watchers are queued and run one at a
   * time. A queued read is skipped if `isWanted` returns false just before it would start.
   */
  read(from: number, through: number, isWanted?: () => boolean): Promise<readonly DecisionRecord[]>;
  /** Returns the last executed sequence, and the oldest sequence from which all decisions can be read. */
  bounds(): { readonly executed: number; readonly oldest: number };
}

const READ_BYTES_MAX = 256 * 1024;

/**
 * Creates a reader of the member's decision store. At most `readersMax` reads are queued, and they use at most half of
 * the member's time.
 */
export function pastDecisions(
  member: Pick<StatusPort, 'state'> & Pick<LogPort, 'decisions'>,
  readersMax: number,
): PastDecisions {
  const reading = new LongWork(1, readersMax);
  return {
    read: (from, through, isWanted = () => true) =>
      reading.run(() => (isWanted() ? member.decisions.read(from, through, READ_BYTES_MAX) : [])),
    bounds: () => member.state(),
  };
}

type Recent = Pick<LogPort['decisions'], 'recent'>;

/**
 * Returns a view of the log from the sequence `oldest` on, which is equal at all members. It rejects with BEHIND where
 * the store would skip decisions that this member lacks.
 */
export const withoutGaps = (decisions: Recent, oldest: number): Recent => ({
  async recent(_, before = Infinity) {
    if (before <= oldest) return [];
    const [record] = await decisions.recent(1, before);
    if (record?.sequence !== before - 1) throw behind(`this member does not have the batch ${before - 1}`);
    return [record];
  },
});
