import type { CommittedBlock, ReplicaState } from '@concordat/consensus';
import {
  isRejection,
  ORDINARY_CATEGORIES,
  proposalId,
  reject,
  type Authentic,
  type Category,
  type Envelope,
  type EnvelopeBody,
  type Millis,
  type NodeId,
  type Priority,
  type Rejection,
  type Request,
} from '@concordat/protocol';
import { requestBytes, takeWhileFitting, type PackLimits, NonceSpan } from './envelope-packer';
import type { ExecutedEnvelope, Proposals, Submission } from './proposals';

/** A proposal from a caller that has no signing key. */
export interface Proposal {
  /** JSON text in UTF-8. */
  readonly value: Uint8Array;
  readonly category: Category;
  readonly priority: Priority;
  /** The name that the caller gave itself. Empty for the gateway's own requests. */
  readonly proposer: string;
  /** The text of a JSON object in UTF-8. Empty if there is no metadata. */
  readonly metadata: Uint8Array;
  /** The time from now until the request's deadline, in log time. */
  readonly timeoutMs: number;
}

/** A proposal that was accepted into the pool. */
export interface AcceptedProposal {
  readonly proposalId: string;
  readonly submission: Submission;
  /** The index of the request in the submission's envelope. */
  readonly requestIndex: number;
}

/** A client's envelope that was accepted into the pool. */
export interface AcceptedEnvelope {
  /** The proposal ids of the envelope's first and last request. */
  readonly firstId: string;
  readonly lastId: string;
  readonly submission: Submission;
}

/** The functions through which a gateway uses its member. */
export interface GatewayPorts {
  /**
   * Returns the time from which deadlines are counted: the log time, or the log time that the next batch is expected to
   * have.
   */
  readonly now: () => Millis;
  /** Runs `callback` after all calls of the current event-loop turn have been received. */
  readonly endOfTurn: (callback: () => void) => void;
  /** Durably allocates `count` consecutive nonces and returns the first. A nonce is never allocated twice. */
  readonly drawNonces: (count: number) => Promise<bigint>;
  readonly sign: (body: EnvelopeBody) => Authentic;
  readonly openEnvelope: (bytes: Uint8Array, decoded?: Envelope) => Authentic | Rejection;
  /** Returns whether the bytes are JSON that may be ordered. With the shape `object`, the JSON must be an object. */
  readonly isJson: (bytes: Uint8Array, shape: 'value' | 'object') => boolean;
  /**
   * Submits an envelope to the pool. The callback receives no argument on success, a rejection on failure, or an Error
   * if the member stopped before the outcome was known. The rejection `wrong_epoch` means that the envelope was signed
   * with a key that this gateway no longer uses.
   */
  readonly submit: (envelope: Authentic, answer: (outcome?: Rejection | Error) => void) => void;
  /**
   * Returns the log position and the outcomes of the envelope, or undefined if this member has not executed the
   * envelope.
   */
  readonly executionOf: (envelope: Envelope) => Promise<ExecutedEnvelope | undefined>;
  /** Returns a rejection if the disk has no room for a request that the gateway would sign, or for an envelope. */
  readonly checkDisk: (subject: Request | Envelope) => Rejection | undefined;
  readonly state: () => Pick<ReplicaState, 'view'>;
  /** Returns whether the rate limit admits this many more client requests now. `signer` has signed them, if given. */
  readonly admits: (requests: number, signer?: Envelope['signer']) => boolean;
}

/** The limits of a gateway. */
export interface GatewayLimits extends PackLimits {
  /** The nonce window of the member table. */
  readonly nonceWindow: number;
  /** The maximum number of proposals that may wait for the gateway to pack them into an envelope and sign it. */
  readonly pendingMax: number;
}

interface Pending {
  readonly request: Request;
  readonly answer: (result: AcceptedProposal | Rejection) => void;
  readonly fail: (error: unknown) => void;
}

const full = (what: string): Rejection => reject('pool_full', what);
const limited = (): Rejection =>
  reject('rate_limited', 'this member is temporarily limiting the request rate: retry in a second');
const ordinary: ReadonlySet<Category> = new Set(ORDINARY_CATEGORIES);

/**
 * Accepts requests from callers. A caller with a signing key submits its own signed envelope. For callers without a
 * signing key, this member signs: requests that arrive in the same event-loop turn share one envelope, which has the
 * priority of its most urgent request.
 */
export class Gateway {
  private pending: Pending[] = [];
  private packing = false;
  private readonly span: NonceSpan;

  constructor(
    private readonly self: NodeId,
    private readonly proposals: Proposals,
    private readonly limits: GatewayLimits,
    private readonly ports: GatewayPorts,
  ) {
    this.span = new NonceSpan(limits.nonceWindow);
  }

  /** The number of proposals that wait to be packed into an envelope. */
  get waiting(): number {
    return this.pending.length;
  }

  /** The number of envelopes that this gateway has signed and that are not executed yet. */
  get outstanding(): number {
    return this.span.size;
  }

  /**
   * Submits a proposal for a caller that has no signing key. Resolves when the proposal is in this member's pool, or
   * with a rejection. Throws if the host has stopped or the nonce counter has failed. In that case it is unknown
   * whether the proposal was accepted.
   */
  propose(proposal: Proposal): Promise<AcceptedProposal | Rejection> {
    const { value, category, priority, proposer, metadata, timeoutMs } = proposal;
    const expiresAt = (this.ports.now() + timeoutMs) as Millis;
    const request: Request = { value, category, priority, proposer, metadata, expiresAt };
    if (requestBytes(request) > this.limits.requestBytesMax)
      return Promise.resolve(reject('oversized', "the proposal exceeds this swarm's envelope size limit"));
    const noSpace = this.ports.checkDisk(request);
    if (noSpace !== undefined) return Promise.resolve(noSpace);
    // Apply the rate limit only to callers' requests. A shared-state request with critical priority is always this
    // member's own vote on expired leases or tickets, so it is exempt.
    const isOfCaller = ordinary.has(category) || (category === 'state' && priority !== 'critical');
    if (isOfCaller && !this.ports.admits(1)) return Promise.resolve(limited());
    if (this.pending.length >= this.limits.pendingMax)
      return Promise.resolve(
        full(`this member's queue is full: ${String(this.pending.length)} proposals are already waiting`),
      );
    return new Promise((answer, fail) => {
      this.pending.push({ request, answer, fail });
      if (this.packing) return;
      this.packing = true;
      this.ports.endOfTurn(() => void this.pack());
    });
  }

  /**
   * Submits an envelope that a client has signed. Resolves when the envelope is in this member's pool or was already
   * executed, or with a rejection. Throws if the host has stopped. A caller that has decoded the bytes passes `decoded`.
   */
  async submit(bytes: Uint8Array, decoded?: Envelope): Promise<AcceptedEnvelope | Rejection> {
    const envelope = this.ports.openEnvelope(bytes, decoded);
    if (isRejection(envelope)) return envelope;
    const unfit = this.validateContent(envelope);
    if (unfit !== undefined) return unfit;
    if (!this.ports.admits(envelope.summary.count, envelope.signer)) return limited();
    const ids = { firstId: proposalId(envelope, 0), lastId: proposalId(envelope, envelope.summary.count - 1) };
    const noSpace = this.ports.checkDisk(envelope);
    if (noSpace !== undefined) {
      // The retry of an executed envelope needs no space, and must receive the earlier outcome.
      const earlier = await this.ports.executionOf(envelope);
      return earlier === undefined ? noSpace : { ...ids, submission: { envelope, executed: earlier } };
    }
    const submission = this.proposals.open(envelope);
    const rejection = await this.submitToPool(envelope);
    if (rejection === undefined) return { ...ids, submission };
    // A client that lost the response may submit the identical envelope again, and must then receive the earlier
    // outcome. The pool rejects such a retry as `nonce_used` if the requests were decided. If they expired or were
    // refused, no nonce was used, and the pool rejects the retry as `redundant`.
    const isKnown = rejection.code === 'redundant' || rejection.code === 'nonce_used';
    const executed = isKnown ? await this.ports.executionOf(envelope) : undefined;
    // The envelope is not executed yet, but is already in the pool, from an earlier submission or from another member.
    // Let the caller wait for that copy.
    if (executed === undefined && rejection.code === 'redundant') return { ...ids, submission };
    this.proposals.drop(envelope.id);
    return executed === undefined ? rejection : { ...ids, submission: { envelope, executed } };
  }

  /** Stops counting the nonces of an executed block's envelopes as outstanding (see `NonceSpan`). */
  onCommitted(block: CommittedBlock): void {
    for (const { id } of block.batch?.envelopes ?? []) this.span.close(id);
  }

  /** Forgets an envelope that left this member's pool without being executed. */
  onDropped({ id }: Envelope): void {
    this.span.close(id);
    this.proposals.drop(id);
  }

  /**
   * Validates the content of a client's envelope. Members order values without inspecting them, so the gateway rejects
   * content that readers of the decision could not parse.
   */
  private validateContent(envelope: Authentic): Rejection | undefined {
    // Reject an envelope that a gateway signed. Gateways put their envelopes directly into the pool, so such an
    // envelope from an API caller can only be a replay.
    if (envelope.signer.kind === 'gateway')
      return reject('inauthentic_request', 'the envelope is signed by a gateway, not by a client');
    for (const [index, { value, metadata }] of envelope.decodeRequests().entries()) {
      if (!this.ports.isJson(value, 'value'))
        return reject('malformed', `the value of request ${String(index)} is not JSON`);
      if (metadata.length > 0 && !this.ports.isJson(metadata, 'object'))
        return reject('malformed', `the metadata of request ${String(index)} is not a JSON object`);
    }
    return undefined;
  }

  /**
   * Packs and signs all pending proposals, one envelope at a time, because nonces must be submitted in the order of
   * their allocation.
   */
  private async pack(): Promise<void> {
    while (this.pending.length > 0) {
      const count = takeWhileFitting(
        this.pending.map(({ request }) => request),
        this.limits,
      );
      // A system request ends its envelope. Its approvals are not verified yet, and could otherwise use up the limit on
      // signatures before another caller's change (Spec §9.13).
      const system = this.pending.slice(0, count).findIndex(({ request }) => request.category === 'system');
      const group = this.pending.splice(0, system < 0 ? count : system + 1);
      await this.signFor(group);
    }
    this.packing = false;
  }

  private async signFor(group: readonly Pending[]): Promise<void> {
    const refuse = (rejection: Rejection): void => group.forEach(({ answer }) => answer(rejection));
    const noRoom = full(
      `this member cannot sign more requests yet: ${String(this.span.size)} of its envelopes still await a decision`,
    );
    try {
      if (!this.span.hasRoomFor(group.length, this.ports.now())) {
        refuse(noRoom);
        return;
      }
      const firstNonce = await this.ports.drawNonces(group.length);
      if (!this.span.admits(firstNonce, group.length, this.ports.now())) {
        refuse(noRoom);
        return;
      }
      const acceptedView = this.ports.state().view;
      const requests = group.map(({ request }) => request);
      const envelope = this.ports.sign({
        signer: { kind: 'gateway', nodeId: this.self, acceptedView },
        firstNonce,
        requests,
      });
      this.submitForGroup(envelope, group);
    } catch (error) {
      group.forEach(({ fail }) => fail(error));
    }
  }

  private submitToPool(envelope: Authentic): Promise<Rejection | undefined> {
    return new Promise((resolve, fail) =>
      this.ports.submit(envelope, (outcome) => (outcome instanceof Error ? fail(outcome) : resolve(outcome))),
    );
  }

  private submitForGroup(envelope: Authentic, group: readonly Pending[]): void {
    this.span.open(envelope);
    const submission = this.proposals.open(envelope);
    this.submitToPool(envelope).then(
      (rejection) => {
        if (rejection !== undefined) this.onDropped(envelope);
        if (rejection?.code === 'wrong_epoch') {
          this.signAgain(envelope, group);
          return;
        }
        for (const [requestIndex, { answer }] of group.entries())
          answer(rejection ?? { proposalId: proposalId(envelope, requestIndex), submission, requestIndex });
      },
      (error: unknown) => {
        this.onDropped(envelope);
        group.forEach(({ fail }) => fail(error));
      },
    );
  }

  /**
   * Signs an envelope again, because the gateway's key changed while the envelope was being submitted. The nonces stay
   * the same, so the requests are executed at most once.
   */
  private signAgain({ signer, firstNonce, requests }: Envelope, group: readonly Pending[]): void {
    try {
      this.submitForGroup(this.ports.sign({ signer, firstNonce, requests }), group);
    } catch (error) {
      group.forEach(({ fail }) => fail(error));
    }
  }
}
