import type { Epochs } from '@concordat/protocol';
import type { AcrossEpochs, AskForChanges } from '../epochs/epoch-chain';
import { throttledFetch } from '../epochs/epoch-follower';
import { type EpochPin, pinErrorOf } from '../epochs/epoch-pin';
import { type EpochTrust, KnownEpochs, oldestEpochOf } from '../epochs/known-epochs';
import { CertificateError } from '../json/json-fields';
import { verifyDecision, type DecisionProof } from '../decisions/verify-decision';
import { UnprovenError } from './errors';
import { pause, PAUSE_MS, unlessAborted } from './waiting';

// This file is also the entry point of the pages.
export { browserEpochStore } from '../epochs/browser-epoch-store';
export { AFTER_ALL_EPOCHS } from '../epochs/epoch-chain-format';

/** How long `waitFor` tries. A Byzantine member can delay the rejection of its certificate by this time. */
const EPOCH_WAIT_MS = 2_000;

function throwAsUnproven(thrown: unknown): never {
  throw thrown instanceof CertificateError
    ? new UnprovenError(`the epoch chain is invalid: ${thrown.message}`)
    : thrown;
}

/** Verifies members' responses against the trusted genesis, and tracks the epochs that follow it. */
export class Proofs {
  private readonly known: KnownEpochs;
  private readonly pin: EpochPin | undefined;
  private readonly catchUp = throttledFetch(
    () => this.known.learnFrom(this.ask).catch(() => undefined),
    () => performance.now(),
  );

  constructor(
    private readonly trust: EpochTrust,
    private readonly ask: AskForChanges,
  ) {
    this.known = new KnownEpochs(trust);
    this.pin = trust.pin;
  }

  /** Fetches newer epochs and those that `signed` names. Resolves with them and the pin, as options for a verifier. */
  async acrossNewest(signed: unknown): Promise<AcrossEpochs> {
    await this.catchUp();
    return { epochs: await this.epochsFor(signed), pin: this.pin };
  }

  /** The reason why the known epochs do not satisfy the pin, or undefined if they do or there is no pin. */
  get pinError(): CertificateError | undefined {
    return this.pin && pinErrorOf(this.epochs, this.pin);
  }

  /** Fetches the newer epochs of one member. Rejects with an UnprovenError if its epoch chain is invalid. */
  learnFrom(ask: AskForChanges, onChain: () => void): Promise<void> {
    return this.known.learnFrom(ask, onChain).catch(throwAsUnproven);
  }

  /** The epochs that are verified so far. Reading this sends no request. */
  get epochs(): Epochs {
    return this.known.epochs;
  }

  /** Fetches newer epochs if a response names an unknown one. Never rejects. */
  async reach(epoch: unknown): Promise<void> {
    if (this.isUnknown(epoch)) await this.catchUp();
  }

  /**
   * Repeats `reach` until the epoch is known or the time is over. A single fetch may be throttled, fail, or get its
   * response from a member that lags. Rejects only if the signal aborts.
   */
  async waitFor(epoch: unknown, signal: AbortSignal | undefined): Promise<void> {
    const endMs = performance.now() + EPOCH_WAIT_MS;
    while (this.isUnknown(epoch) && performance.now() < endMs) {
      await unlessAborted(this.catchUp(), signal);
      if (this.isUnknown(epoch)) await pause(PAUSE_MS.first, signal);
    }
  }

  /** Verifies a decision certificate. Rejects with an UnprovenError if it is invalid or belongs to another proposal. */
  async check(certificate: unknown, proposalId: string): Promise<DecisionProof> {
    const { genesis, primitives } = this.trust;
    const { epoch } = (certificate ?? {}) as { readonly epoch?: unknown };
    await this.reach(epoch);
    const epochs = await this.epochsFor(certificate);
    const verdict = verifyDecision(certificate, genesis, primitives, { epochs });
    if (!verdict.holds) throw new UnprovenError(`the certificate of ${proposalId} is invalid: ${verdict.reason}`);
    if (verdict.epoch < (this.pin?.epoch ?? 0))
      throw new UnprovenError(`the certificate of ${proposalId} is from epoch ${verdict.epoch}, before the pinned one`);
    const { pinError } = this;
    if (pinError !== undefined) throw new UnprovenError(pinError.message);
    if (verdict.proposal_id === proposalId) return verdict;
    throw new UnprovenError(`the certificate belongs to ${verdict.proposal_id}, not to ${proposalId}`);
  }

  private isUnknown(epoch: unknown): boolean {
    return typeof epoch === 'number' && epoch > this.epochs.newest.epoch;
  }

  private epochsFor(signed: unknown): Promise<Epochs> {
    return this.known.since(oldestEpochOf(signed), this.ask).catch(throwAsUnproven);
  }
}
