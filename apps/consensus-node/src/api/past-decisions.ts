import { type DecisionRecord } from '@concordat/records';
import { LongWork } from '@concordat/service';
import { type MemberPort } from '../member/member-port';

/** Where decisions of the past are read. */
export interface PastDecisions {
  /** As `MemberPort.decisions.read`; reads of all watchers take turns. None are read when it is nobody's wish any more. */
  read(from: number, through: number, isWanted?: () => boolean): Promise<readonly DecisionRecord[]>;
  /** The last executed sequence, and the oldest from which on all can be read. */
  bounds(): { readonly executed: number; readonly oldest: number };
}

const READ_BYTES_MAX = 256 * 1024;

/** Decisions out of the member's store. At most `readersMax` take turns, and leave the member half of its time. */
export function pastDecisions(member: Pick<MemberPort, 'decisions' | 'state'>, readersMax: number): PastDecisions {
  const reading = new LongWork(1, readersMax);
  return {
    read: (from, through, isWanted = () => true) =>
      reading.run(() => (isWanted() ? member.decisions.read(from, through, READ_BYTES_MAX) : [])),
    bounds: () => member.state(),
  };
}
