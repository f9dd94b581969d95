import type { Swarm } from './swarm';

/** The state that outlives a suite. */
interface RunState {
  /** The first port of the block that this process has claimed. */
  portBlock?: Promise<number>;
  /** The offset in that block of the next port to allocate. */
  portOffset?: number;
  /** The shared swarm, once a suite has asked for it. */
  swarm?: Swarm;
}

/** The state of the Jest run, from e2e/environment.cjs. Without that environment, it belongs to this module alone. */
export const runState: RunState = (globalThis as { getRunState?: () => RunState }).getRunState?.() ?? {};
