import { DEFAULT_REPLICA_CONFIG, NOTHING_RECOVERED, ReplayFilter } from '@concordat/consensus';
import { createRuntime, type MemberRuntime, type SwarmIdentity } from '@concordat/consensus-node/parts';
import { type Epochs, InvariantError } from '@concordat/protocol';
import { type ClockPort, type Done, type HostObserver, ReplicaHost } from '@concordat/replica-host';
import type { MemoryDecisions } from './memory-decisions';

export const SETTINGS = { replica: DEFAULT_REPLICA_CONFIG };

export const ignore = (): undefined => undefined;
const finish = (done: Done): void => done();

/** Fills a port that a member uses only to restart, or to reach another member. */
export function withoutPeers(): never {
  throw new InvariantError('the only member of a test swarm neither restarts nor has peers');
}

/** The dependencies of `createLoneHost`. */
export interface LoneHostParts {
  readonly identity: SwarmIdentity;
  readonly epochs: Epochs;
  readonly decisions: MemoryDecisions;
  readonly clock: Pick<ClockPort, 'now' | 'nextTurn'>;
  readonly observer: HostObserver;
}

/** Returns the production host and replica for the only member of a swarm, without a disk or a network. */
export function createLoneHost(parts: LoneHostParts): ReplicaHost<Uint8Array, MemberRuntime> {
  const { identity, epochs, decisions, clock, observer } = parts;
  const replayFilter = new ReplayFilter(1n);
  return new ReplicaHost({
    start: { epochs, committee: epochs.newest, recovered: NOTHING_RECOVERED, waiting: [] },
    runtimeOf: (start) =>
      createRuntime(start, {
        identity,
        settings: SETTINGS,
        replayFilter,
        roundTripMs: () => 0,
        shortestRoundTripMs: () => 0,
        idleMs: () => 0,
        isBusy: () => false,
        expectsPause: () => false,
        onReceived: ignore,
        onSent: ignore,
      }),
    log: { append: () => 0, sync: finish, syncNow: ignore, isSegmentFull: false, rotate: ignore, dropBelow: ignore },
    decisions: {
      oldestSequence: decisions.firstSequence,
      get lastSequence() {
        return decisions.lastSequence;
      },
      isLagging: false,
      append: (block, durationsMs) => decisions.append(block, durationsMs),
      flush: finish,
      appendGap: withoutPeers,
      reopenGap: withoutPeers,
      read: withoutPeers,
    },
    pages: { load: withoutPeers, keep: () => false, flush: finish, dropBelow: ignore },
    network: { broadcast: () => 0, send: () => 0, flush: finish },
    // A replica's timers send heartbeats and detect silent peers, so the only member needs none.
    clock: { ...clock, monotonicMs: clock.now, setTimer: () => ignore },
    observer,
    config: { groupCommit: 'sync' },
  });
}
