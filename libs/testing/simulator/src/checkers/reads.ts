import { canonicalJson } from '@concordat/protocol';
import { isFailure, type Result, type UnorderedRead } from '@concordat/shared-state';
import type { ReadLog } from '../reads/read-log';
import { replay } from '../reads/replay';
import type { Cluster } from '../world/cluster';
import { nodeName } from '../world/epoch-history';
import { SWARM } from './locks';

interface Accepted {
  readonly read: UnorderedRead;
  readonly result: Result;
}

const TEXT_SHOWN = 300;

/** An upgrade changes the form of a failure without a new revision, so only its code is compared. */
const meaningOf = (result: Result): string => (isFailure(result) ? result.error : canonicalJson(result));

const textOf = (value: object): string => JSON.stringify(value).slice(0, TEXT_SHOWN);

/**
 * Checks unordered reads against the log (Spec §14.10, §14.11). This is stricter than a check of the clients' history,
 * because a write counts as complete once one correct node has executed it.
 */
export class ReadsChecker {
  private readonly reads: Accepted[] = [];

  constructor(
    private readonly cluster: Cluster,
    private readonly log: ReadLog,
  ) {}

  /** Checks a result that a client has just accepted. `floor` is the log's revision when the read began. */
  accepted(read: UnorderedRead, result: Result, floor: number): void {
    const { cluster, log } = this;
    const what = `${textOf(read)} returned revision ${result.revision}`;
    if (result.revision < floor) cluster.blame('read-stale', SWARM, `${what}, but began at revision ${floor}`);
    else if (result.revision > log.revision)
      cluster.blame('read-result', SWARM, `${what}, but the log ends at revision ${log.revision}`);
    else this.reads.push({ read, result });
  }

  /** Checks that no quorum of any epoch could now answer a read without the last decided batch. */
  checkBarriers(): void {
    const { cluster, log } = this;
    const behind = cluster.correctMembers.filter(({ engine }) => (engine?.readBarrier() ?? Infinity) < log.sequence);
    const faulty = cluster.members.filter(({ isCorrect }) => !isCorrect);
    for (const committee of behind.flatMap(({ runtime }) => runtime?.committee ?? [])) {
      const nodes = [...faulty, ...behind.filter(({ runtime }) => runtime?.committee.epoch === committee.epoch)];
      const names = nodes.map(({ index }) => nodeName(index));
      if (!committee.isQuorum(names.flatMap((name) => committee.indexOf(name) ?? []))) continue;
      cluster.blame('read-barrier', SWARM, `${names.join(', ')} could answer a read without sequence ${log.sequence}`);
      return;
    }
  }

  /** Checks that each accepted result is the one that an ordered read would have had at the returned revision. */
  finish(): void {
    const open = this.reads.splice(0).sort((a, b) => b.result.revision - a.result.revision);
    for (const { state, time } of replay(this.cluster, this.log.blocks)) {
      for (let next = open.at(-1); next !== undefined && next.result.revision <= state.revision; next = open.at(-1)) {
        open.pop();
        const { read, result } = next;
        // One request can create several revisions, and a read may return one of those.
        const due = { ...state.resultFor(undefined, read, time), revision: result.revision };
        if (meaningOf(due) !== meaningOf(result))
          this.cluster.blame('read-result', SWARM, `${textOf(read)} returned ${textOf(result)}, not ${textOf(due)}`);
      }
      if (open.length === 0) return;
    }
    this.cluster.blame('read-result', SWARM, `the log does not lead to the revisions of ${open.length} reads`);
  }
}
