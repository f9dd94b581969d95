import { OPERATIONS } from '@concordat/api';
import { type Ask } from '@concordat/client';
import { type Committee } from '@concordat/protocol';
import { type z } from 'zod';
import { askEach } from '../ask-each';
import { SharedAnswer } from './shared-answer';
import { type SwarmPosition } from '../respond/responder';

/** The fields of a member's status that the orchestrator uses. */
const status = OPERATIONS.get_cluster_status.answer.pick({
  epoch: true,
  current_view: true,
  current_leader: true,
  executed_sequence: true,
  view_changes_count: true,
});
/** The status that a member reports about itself. */
export type MemberStatus = z.output<typeof status>;

/** Tracks the members' epoch, view and progress from the status that they report. */
export class SwarmWatch {
  private readonly answer: SharedAnswer<ReadonlyMap<string, MemberStatus>>;

  constructor(
    private readonly ask: Ask,
    private readonly committee: () => Committee,
    monotonicMs: () => number,
  ) {
    this.answer = new SharedAnswer(
      () => askEach(committee(), (node, timeoutMs) => this.askOne(node, timeoutMs)),
      monotonicMs,
    );
  }

  /** Returns the status of every member that responds. Never rejects. */
  statuses(): Promise<ReadonlyMap<string, MemberStatus>> {
    return this.answer.get();
  }

  /**
   * Returns the epoch, view and leader that most members report. Returns undefined if fewer than f + 1 members agree,
   * because all of the agreeing members could then be Byzantine.
   */
  async position(): Promise<SwarmPosition | undefined> {
    const { f } = this.committee();
    const reported = [...(await this.statuses()).values()];
    const same = (a: MemberStatus, b: MemberStatus): boolean =>
      a.epoch === b.epoch && a.current_view === b.current_view && a.current_leader === b.current_leader;
    const support = reported.map((each) => reported.filter((other) => same(each, other)).length);
    const most = Math.max(0, ...support);
    const position = reported[support.indexOf(most)];
    if (position === undefined || most <= f) return undefined;
    return { epoch: position.epoch, view: position.current_view, leader: position.current_leader };
  }

  private async askOne(node: string, timeoutMs: number): Promise<MemberStatus | undefined> {
    try {
      return status.parse(await this.ask('cluster.status', {}, { node, timeoutMs }));
    } catch {
      return undefined;
    }
  }
}
