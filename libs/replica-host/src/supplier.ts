import type { Address } from '@concordat/consensus';
import type { Sequence } from '@concordat/protocol';
import type { HostConfig } from './config';
import { StoragePortError } from './halt';
import type { DecisionsPort, NetworkPort, StoredDecision } from './ports';

/** What a supplier needs. */
export interface SupplierOptions {
  readonly decisions: Pick<DecisionsPort, 'read'>;
  readonly network: Pick<NetworkPort, 'flush'>;
  readonly config: Pick<HostConfig, 'supplyPerMemberBytesMax' | 'supplyBytesMax'>;
  /** Seals and sends one decision; returns its bytes. */
  readonly send: (to: Address, decision: StoredDecision) => number;
  /** As for GroupCommit. */
  readonly enter: (work: () => void) => void;
}

interface Job {
  readonly account: Account;
  readonly to: Address;
  next: Sequence;
  through: Sequence;
}

/** Observers' names are only their word: all of them have one job. */
const OBSERVERS = Symbol('observers');
type Account = Address | typeof OBSERVERS;

/**
 * Sends decided sequences to members that lag (Spec §10), beside everything else: reading does not block, and after each
 * round it waits until the round has left the process, so that no more than the bounds is ever under way.
 *
 * One job per member, and one for all observers together: another one is not taken while it is served. A member that asks again
 * while it is served is served on: what got lost it will ask for once more.
 */
export class Supplier {
  private readonly jobs = new Map<Account, Job>();
  private isServing = false;
  private awaitsRead = false;
  private isStopped = false;

  constructor(private readonly options: SupplierOptions) {}

  /** The store is being read. */
  get isReading(): boolean {
    return this.awaitsRead;
  }

  request(to: Address, from: Sequence, through: Sequence, isObserver = false): void {
    if (this.isStopped) return;
    const account = isObserver ? OBSERVERS : to;
    const job = this.jobs.get(account);
    if (job !== undefined && job.to !== to) return;
    if (job === undefined) this.jobs.set(account, { account, to, next: from, through });
    else {
      job.next = Math.max(job.next, from) as Sequence;
      job.through = Math.max(job.through, through) as Sequence;
    }
    if (!this.isServing) this.beginRound();
  }

  /** Drops all jobs. A member that still lacks something says so in its next STATUS. */
  clear(): void {
    this.jobs.clear();
  }

  /** Sends nothing more. */
  stop(): void {
    this.isStopped = true;
    this.clear();
  }

  private beginRound(): void {
    this.isServing = this.jobs.size > 0;
    if (this.isServing) this.serve([...this.jobs.values()], this.options.config.supplyBytesMax);
  }

  /** A part for each job in turn, as far as the bound for all of them reaches. */
  private serve([job, ...later]: readonly Job[], bytesLeft: number): void {
    const { decisions, network, config, enter } = this.options;
    if (this.isStopped) return;
    if (job === undefined || bytesLeft <= 0) {
      network.flush((error) =>
        enter(() => {
          if (error !== undefined) this.clear();
          this.beginRound();
        }),
      );
      return;
    }
    const bytesMax = Math.min(bytesLeft, config.supplyPerMemberBytesMax);
    const onRead = (found: readonly StoredDecision[] | Error): void => {
      this.awaitsRead = false;
      enter(() => {
        if (found instanceof Error) throw new StoragePortError(found);
        this.serve(later, bytesLeft - this.sendPart(job, found, bytesMax));
      });
    };
    this.awaitsRead = true;
    try {
      decisions.read(job.next, job.through, bytesMax, onRead);
    } catch (error) {
      onRead(error instanceof Error ? error : new StoragePortError(error));
    }
  }

  private sendPart(job: Job, decisions: readonly StoredDecision[], bytesMax: number): number {
    if (this.jobs.get(job.account) !== job) return 0;
    // Last in line from now on, or gone when it is done.
    this.jobs.delete(job.account);
    let bytes = 0;
    for (const decision of decisions) {
      if (bytes >= bytesMax) break;
      // It has asked for later ones while these were read.
      if (decision.sequence < job.next) continue;
      bytes += this.options.send(job.to, decision);
      job.next = (decision.sequence + 1) as Sequence;
    }
    if (decisions.length > 0 && job.next <= job.through) this.jobs.set(job.account, job);
    return bytes;
  }
}
