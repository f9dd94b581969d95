import { setTimeout as pause } from 'node:timers/promises';
import { type LocalSwarm } from '../local-swarm';
import { type LocalMemberStatus, statusesOf } from './member-status';
import { missingOf, type Missing } from './missing';

const STEP_MS = 1_000;
/** The interval between polls while all members are ready. */
const READY_STEP_MS = 5_000;
/** How long a member must be unavailable before it is reported. A restart or a membership change takes less time. */
const STAYS_OUT_MS = 10_000;

/** The options of `MemberWatch`. */
export interface MemberWatchOptions {
  readonly swarm: LocalSwarm;
  /** The members that were unavailable at startup and have already been reported. */
  readonly missing: readonly Missing[];
  readonly folder: string;
  /** Called when a member stays unavailable. */
  readonly onMissing: (missing: Missing) => void;
  /** Called when a member that was reported as unavailable is ready again. */
  readonly onReady: (nodeId: string) => void;
}

/** Polls the members of a running swarm, and reports those that stay unavailable. */
export class MemberWatch {
  private readonly reported: Set<string>;
  /** The time at which each unavailable member was first seen to be unavailable. */
  private readonly outSinceMs = new Map<string, number>();

  constructor(private readonly options: MemberWatchOptions) {
    this.reported = new Set(options.missing.map(({ nodeId }) => nodeId));
  }

  /** Returns false if the member is currently reported as unavailable. */
  takesPart(nodeId: string): boolean {
    return !this.reported.has(nodeId);
  }

  /** Watches until `signal` aborts. Never rejects. */
  async run(signal: AbortSignal): Promise<void> {
    for (;;) {
      const statuses = await statusesOf(this.options.swarm);
      // Members that exit after the abort are being stopped on purpose.
      if (signal.aborted) return;
      this.compare(statuses, performance.now());
      const stepMs = this.options.swarm.members.some(({ nodeId }) => this.outSinceMs.has(nodeId))
        ? STEP_MS
        : READY_STEP_MS;
      await pause(stepMs, undefined, { signal }).catch(() => undefined);
    }
  }

  private compare(statuses: readonly LocalMemberStatus[], nowMs: number): void {
    const { swarm, folder, onMissing, onReady } = this.options;
    const missing = new Map(missingOf(statuses, folder).map((one) => [one.nodeId, one]));
    for (const { nodeId } of swarm.members) {
      const one = missing.get(nodeId);
      if (one === undefined) {
        this.outSinceMs.delete(nodeId);
        if (this.reported.delete(nodeId)) onReady(nodeId);
        continue;
      }
      const sinceMs = this.outSinceMs.get(nodeId) ?? nowMs;
      this.outSinceMs.set(nodeId, sinceMs);
      if (this.reported.has(nodeId) || nowMs - sinceMs < STAYS_OUT_MS) continue;
      this.reported.add(nodeId);
      onMissing(one);
    }
  }
}
