import { Epochs, errorMessage, unknownRules, type EpochChange, type Genesis } from '@concordat/protocol';
import { verifyEpochChain, type AskForChanges } from './epoch-chain';
import type { VerifierPrimitives } from '../verifier';

/** The options of an {@link EpochFollower}. */
export interface EpochFollowerOptions {
  /** The trusted genesis, from `genesisFromJson`. */
  readonly genesis: Genesis;
  /** The cryptographic functions for the swarm's signature scheme. */
  readonly primitives: VerifierPrimitives;
  /** Fetches the changes after an epoch from any member. The follower verifies every response. */
  readonly ask: AskForChanges;
  /** A monotonic clock, in milliseconds. */
  readonly monotonicMs: () => number;
  /** Called once for each new epoch. */
  readonly onEpoch: () => void;
  /**
   * Called with the reason when fetching or verifying fails. Consecutive failures with the same reason are reported
   * only once.
   */
  readonly onFailed: (reason: string) => void;
}

/**
 * The minimum interval between fetches. It prevents a flood of fetches, because any message that names an unknown epoch
 * triggers a fetch.
 */
const ASK_EVERY_MS = 250;

/** Limits `fetch` to one run at a time, and one start per interval. The result resolves when the current run ends. */
export function throttledFetch(fetch: () => Promise<void>, monotonicMs: () => number): () => Promise<void> {
  let running: Promise<void> | undefined;
  let startMs = -Infinity;
  return () => {
    if (running === undefined && monotonicMs() - startMs >= ASK_EVERY_MS) {
      startMs = monotonicMs();
      running = fetch().finally(() => (running = undefined));
    }
    return running ?? Promise.resolve();
  };
}

/**
 * Tracks a swarm's epochs from the genesis on. It verifies each new epoch with the keys of the previous one (Spec
 * §7.7).
 */
export class EpochFollower {
  /** All epochs that are verified so far. */
  readonly epochs: Epochs;
  private readonly fetch: () => Promise<void>;
  private failure: string | undefined;

  constructor(private readonly options: EpochFollowerOptions) {
    this.epochs = new Epochs(options.primitives.hash, options.genesis.table);
    this.fetch = throttledFetch(() => this.askForAll(), options.monotonicMs);
  }

  /**
   * Adds the next epoch change, which the caller must have verified. Calls `onFailed` instead if this version does not
   * support the new epoch's protocol.
   */
  learn(change: EpochChange): void {
    const unknown = unknownRules(change.table);
    if (unknown !== undefined) {
      this.fail(unknown);
      return;
    }
    const isNext = change.table.epoch === this.epochs.newest.epoch + 1;
    if (!isNext || !this.epochs.add(change)) return;
    this.failure = undefined;
    this.options.onEpoch();
  }

  /** Fetches newer epochs, at most every 250 ms. Call it when a message names an unknown epoch. Never rejects. */
  catchUp(): Promise<void> {
    return this.fetch();
  }

  private async askForAll(): Promise<void> {
    const { ask, genesis, primitives } = this.options;
    try {
      for (let known = -1; known < this.epochs.newest.epoch;) {
        const { epoch, table } = this.epochs.newest;
        known = epoch;
        const chain = await ask(epoch);
        const verdict = verifyEpochChain(genesis, primitives, { chain, trustedTable: table });
        if (!verdict.holds) throw new Error(verdict.reason);
        for (const change of verdict.epochs.changesUpTo(verdict.epochs.newest.epoch)) this.learn(change);
      }
    } catch (thrown) {
      this.fail(errorMessage(thrown));
    }
  }

  /** Reports a failure only if its reason is new, because fetches repeat several times a second. */
  private fail(reason: string): void {
    if (reason !== this.failure) this.options.onFailed(reason);
    this.failure = reason;
  }
}
