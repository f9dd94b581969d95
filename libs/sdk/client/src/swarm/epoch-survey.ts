import { type Digest, type Envelope, proposalId, swarmId, toBase64Url } from '@concordat/protocol';
import { confirmationBytes, isConfirmed } from '@concordat/shared-state';
import { RefusedRequest } from '../ask-members';
import type { DecisionCertificate } from '../decisions/decision-format';
import { UnprovenError, UnreachableError } from './errors';
import { call, type LinkOptions, type MemberAddress, type SwarmLink } from './links/link';
import type { Proofs } from './proofs';
import { TRY_MS } from './submitter';
import type { Trust } from './trust';

/** How long to wait for one address before also querying the next. */
const HEDGE_MS = 250;
const NONCE_BYTES = 32;

/** Returns whether a member rejected the caller's token or key. */
export const isDenial = (thrown: unknown): thrown is RefusedRequest =>
  thrown instanceof RefusedRequest && (thrown.status === 401 || thrown.status === 403);

/**
 * Resolves when one attempt succeeds, and rejects when all have failed. The next attempt starts when the previous one
 * fails or is slow.
 */
function firstSuccess(attempts: readonly (() => Promise<void>)[]): Promise<void> {
  return new Promise((resolve, reject) => {
    const waiting = [...attempts];
    let failures = 0;
    let timer: ReturnType<typeof setTimeout> | undefined;
    const onSuccess = (): void => {
      waiting.length = 0;
      clearTimeout(timer);
      resolve();
    };
    const onFailure = (failure: Error): void => {
      if (++failures === attempts.length) reject(failure);
      startNext();
    };
    const startNext = (): void => {
      clearTimeout(timer);
      const attempt = waiting.shift();
      if (waiting.length > 0) timer = setTimeout(startNext, HEDGE_MS);
      attempt?.().then(onSuccess, onFailure);
    };
    startNext();
  });
}

/** Queries all of a client's addresses for the current epoch (Spec §14.9). No address is trusted. */
export class EpochSurvey {
  /** True once any address has returned a valid epoch chain. */
  hasAnswer = false;
  private readonly swarmId: Digest;
  private readonly options: LinkOptions;

  constructor(
    private readonly link: SwarmLink,
    private readonly trust: Trust,
    private readonly proofs: Proofs,
    closed: AbortSignal,
    /** Called after each valid epoch chain. */
    private readonly onAnswer: () => void,
  ) {
    this.swarmId = swarmId(trust.primitives.hash, trust.genesis);
    this.options = { timeoutMs: TRY_MS, signal: closed };
  }

  /**
   * Resolves as soon as a quorum of the newest known epoch has signed a new nonce. Concurrently, it asks every address
   * for newer epochs. It waits for those responses only if no quorum signs the nonce.
   */
  async confirmByNonce(): Promise<void> {
    const nonce = globalThis.crypto.getRandomValues(new Uint8Array(NONCE_BYTES)).toHex() as Digest;
    const addresses = this.addresses();
    const learning = Promise.allSettled(addresses.map((address) => this.learnFrom(address)));
    try {
      await firstSuccess(addresses.map((address) => () => this.askToConfirm(address, nonce)));
    } catch (failure) {
      const failures = (await learning).map((each): unknown => each.status === 'rejected' && each.reason);
      if (this.link.provesKey !== true) throw failures.find(isDenial) ?? failure;
      // One member's refusal proves nothing. The link compares the refusals of all members.
      if (failures.some(isDenial)) await this.learnFrom(this.link);
      throw isDenial(failure) ? new UnreachableError('no member that accepts this client reaches a quorum') : failure;
    }
  }

  /** Resolves when a quorum of the newest known epoch has certified this client's envelope. */
  confirmByCertificate(envelope: Envelope): Promise<void> {
    return firstSuccess(this.addresses().map((address) => () => this.askForCertificate(address, envelope)));
  }

  private addresses(): readonly MemberAddress[] {
    return this.link.addresses?.() ?? [this.link];
  }

  private learnFrom(address: MemberAddress): Promise<void> {
    return this.proofs.learnFrom(
      (after) => call(address, 'list_epochs', { after }, this.options),
      () => {
        this.hasAnswer = true;
        this.onAnswer();
      },
    );
  }

  private async askToConfirm(address: MemberAddress, nonce: Digest): Promise<void> {
    const { epoch, signatures } = await call(address, 'confirm_epoch', { nonce }, this.options);
    if (epoch > this.proofs.epochs.newest.epoch) await this.learnFrom(address);
    const committee = this.proofs.epochs.newest;
    const basis = { committee, verify: this.trust.primitives.verifySignature };
    if (!isConfirmed(basis, confirmationBytes(this.swarmId, committee, nonce), signatures))
      throw new UnprovenError(`the confirmation is not signed by a quorum of epoch ${committee.epoch}`);
  }

  private async askForCertificate(address: MemberAddress, envelope: Envelope): Promise<void> {
    const id = proposalId(envelope, 0);
    const answer = await call(address, 'get_proposal', { proposal_id: id }, this.options);
    const certificate =
      answer.status === 'decided' ? (answer.certificate as DecisionCertificate | undefined) : undefined;
    // Compare the whole envelope, not only the proposal id. An older request with the same signing key and nonce has
    // the same id, so its certificate would not prove that the epoch is still current.
    if (certificate?.envelope !== toBase64Url(envelope.bytes))
      throw new UnprovenError(`the response has no certificate for the envelope of ${id}`);
    if (certificate.epoch > this.proofs.epochs.newest.epoch) await this.learnFrom(address);
    const { epoch } = await this.proofs.check(certificate, id);
    if (epoch !== this.proofs.epochs.newest.epoch) throw new UnprovenError(`epoch ${epoch} has ended`);
  }
}
