import { type BallotRefusal, isBallotRefusal } from '@concordat/ballots';
import { type BallotsView } from '@concordat/consensus';
import { type BallotCast } from '@concordat/protocol';
import { type BallotShare, type Count } from '../worker/ballot-clerk';
import { LazyWorker, type TaskRunner } from '../worker/lazy-worker';
import { castVote, closedBallot, type KeyedBallot, partsGiven, termsOf } from './keyed-ballot';

/** Votes that may wait to be judged: some seconds of work, within the time that a voter waits. */
export const WAITING_VOTES_MAX = 256;

/** Has votes judged and counted beside the event loop, and remembers what ballots came to. */
export class CountingRoom {
  /** A vote that somebody waits with, and whole ballots: a thread for each, for a ballot takes seconds. */
  private readonly desk: LazyWorker;
  private readonly table: LazyWorker;
  private readonly counts = new Map<string, Promise<Count | BallotRefusal>>();
  private readonly known = new Map<string, Count>();

  constructor(
    monotonicMs: () => number,
    /** A ballot was counted here. */
    private readonly onCounted: (id: string, count: Count) => void,
    startWorker?: () => TaskRunner,
  ) {
    this.desk = new LazyWorker(monotonicMs, startWorker);
    this.table = new LazyWorker(monotonicMs, startWorker);
  }

  /** False while as many votes wait to be judged as may. */
  get hasRoomForVote(): boolean {
    return this.desk.waiting < WAITING_VOTES_MAX;
  }

  /** Why a vote is invalid; undefined when it holds. */
  judge(ballot: KeyedBallot, cast: BallotCast): Promise<BallotRefusal | undefined> {
    return this.desk.run((worker) => worker.run('judge', termsOf(ballot), castVote(ballot, cast)));
  }

  /** A member's parts of the decryption of a closed ballot. */
  tally(ballot: KeyedBallot, share: BallotShare): Promise<readonly Uint8Array[]> {
    return this.table.run((worker) => worker.run('tally', closedBallot(ballot), share));
  }

  /** What a tallied ballot came to. It is counted once. A refusal where too few members' parts hold. */
  count(ballot: KeyedBallot): Promise<Count | BallotRefusal> {
    const { id } = ballot.view;
    const before = this.counts.get(id);
    if (before !== undefined) return before;
    const counting = this.table.run((worker) => worker.run('count', closedBallot(ballot), partsGiven(ballot)));
    this.counts.set(id, counting);
    counting.then(
      (count) => {
        if (isBallotRefusal(count)) return;
        this.known.set(id, count);
        this.onCounted(id, count);
      },
      () => void this.counts.delete(id),
    );
    return counting;
  }

  /** What a ballot came to, as far as it was counted here. */
  countOf(id: string): Count | undefined {
    return this.known.get(id);
  }

  /** Forgets ballots that the swarm has dropped, and ends threads that nobody needs. */
  tidy(ballots: BallotsView): void {
    for (const id of this.counts.keys())
      if (ballots.find(id) === undefined) {
        this.counts.delete(id);
        this.known.delete(id);
      }
    this.desk.tidy();
    this.table.tidy();
  }

  stop(): void {
    this.desk.stop();
    this.table.stop();
  }
}
