import type { ReplicaState } from '@concordat/consensus';
import type { Committee, MemberIndex, Millis } from '@concordat/protocol';

/** Time between two counts of the expired records. A count reads the whole table. */
const CHECK_INTERVAL_MS = 500;
/** Members take turns by index, so that one of them usually sweeps alone. The last one waits for this many checks. */
const STAGGER_CHECKS_MAX = 10;
/** A table that still has room is swept once this share of `clients_max` has expired. */
const EXPIRED_SHARE = 0.1;

/** What a sweeper needs of its member. */
export interface SweeperPorts {
  readonly state: () => Pick<ReplicaState, 'executed' | 'logTime' | 'clients'>;
  readonly committee: () => Pick<Committee, 'n' | 'table'>;
  readonly self: () => MemberIndex;
  /** Number of client records that a checkpoint at this log time would drop. */
  readonly expiredClients: (logTime: Millis) => number;
  /** False while the member cannot get a request decided, or lags and so sees an old table. */
  readonly canOrder: () => boolean;
  /** The swarm's time (Spec §6.3). */
  readonly now: () => Millis;
  readonly monotonicMs: () => number;
  /** Orders one request without effect, signed by this member's gateway. Calls `done` after execution, refusal or timeout. */
  readonly orderTick: (done: () => void) => void;
}

/**
 * Frees the client table of an idle swarm (Spec §9.5, ADR 4).
 *
 * Expired records are dropped at checkpoints, by log time. Only requests advance log time and lead to a checkpoint, and a full
 * table refuses those of new clients. So the member orders ticks up to the next checkpoint. They are ordinary requests: the table
 * always has room for a gateway, members of every version execute them, and a leader that ignores them is replaced.
 */
export class ClientSweeper {
  private checkedAtMs = -Infinity;
  /** The checkpoint that the member was heading for at the last check. */
  private nextCheckpoint = 0;
  /** Consecutive checks that found a sweep necessary, with no checkpoint between them. */
  private dueChecks = 0;
  private isSweeping = false;
  /** Log time minus the monotonic clock, when this member's last tick was executed. */
  private logTimeOffsetMs = Infinity;

  constructor(private readonly ports: SweeperPorts) {}

  /** Starts a sweep when one is due. Call it several times a second. */
  check(): void {
    const { state, committee, self, monotonicMs } = this.ports;
    if (this.isSweeping || monotonicMs() - this.checkedAtMs < CHECK_INTERVAL_MS) return;
    this.checkedAtMs = monotonicMs();
    const { n, table } = committee();
    const next = (Math.floor(state().executed / table.checkpointInterval) + 1) * table.checkpointInterval;
    this.dueChecks = next === this.nextCheckpoint && this.isDue() ? this.dueChecks + 1 : 0;
    this.nextCheckpoint = next;
    const turn = Math.floor(self() * Math.min(1, STAGGER_CHECKS_MAX / n));
    if (this.dueChecks > turn + 1) this.tick();
  }

  private isDue(): boolean {
    const { state, committee, canOrder, expiredClients } = this.ports;
    const { clients } = state();
    const { clientsMax } = committee().table;
    const needed = clients >= clientsMax ? 1 : Math.ceil(clientsMax * EXPIRED_SHARE);
    return clients >= needed && canOrder() && expiredClients(this.expectedLogTime()) >= needed;
  }

  /** Log time after a tick. The last tick limits the estimate: a clock that is ahead must not cause sweeps that free nothing. */
  private expectedLogTime(): Millis {
    const { state, now, monotonicMs } = this.ports;
    return Math.max(state().logTime, Math.min(now(), monotonicMs() + this.logTimeOffsetMs)) as Millis;
  }

  private tick(): void {
    const { state, canOrder, monotonicMs, orderTick } = this.ports;
    const before = state().executed;
    this.isSweeping = true;
    orderTick(() => {
      const { executed, logTime } = state();
      this.isSweeping = false;
      this.dueChecks = 0;
      if (executed === before) return;
      this.logTimeOffsetMs = logTime - monotonicMs();
      if (executed < this.nextCheckpoint && canOrder()) this.tick();
    });
  }
}
