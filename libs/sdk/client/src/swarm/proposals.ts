import type { AnswerOf } from '@concordat/api';
import { type Category, JsonText, type Millis, type Priority, proposalId as idOf } from '@concordat/protocol';
import { RefusedRequest } from '../ask-members';
import type { DecisionCertificate } from '../decisions/decision-format';
import { parseValueText, parseSerializedValue, proposedText } from '../json/value-texts';
import { confirmedLookUp } from './confirmed-lookup';
import type { Placed } from './envelopes';
import { isTemporary, isUndecided, NotDecidedError, UnprovenError } from './errors';
import { type AskingOptions, call, type SwarmLink, UNVERIFIED } from './links/link';
import type { SignedAccess } from './signed-access';
import { SignedProposals } from './signed-proposals';
import { SignedWrite } from './signed-write';
import type { Submitted } from './submitter';
import type { Proofs } from './proofs';
import type { Trust } from './trust';
import { UnsignedProposals } from './unsigned-proposals';
import type { VerifiedLog } from './verified-log';
import { pause, TIMEOUT_MS } from './waiting';

/** The options of `propose` and `decide`. */
export interface ProposeOptions {
  /** The proposal's category. Default: `general`. */
  readonly category?: Exclude<Category, 'swarm_key' | 'ballot' | 'ballot_key' | 'log_head' | 'state'>;
  /** The proposal's priority. Default: `normal`. */
  readonly priority?: Priority;
  /** A JSON object that is stored with the value. */
  readonly metadata?: Readonly<Record<string, unknown>>;
  /** The proposal expires unless it is decided within this many milliseconds. Default: 30,000. Minimum: 1,000. */
  readonly timeoutMs?: number;
  /** Aborts the wait. The proposal may still be decided. */
  readonly signal?: AbortSignal | undefined;
}

/** A decided proposal with its certificate. */
export interface Decision {
  /** The proposal's id, which you can pass to `swarm.decision` and `swarm.why`. */
  readonly proposalId: string;
  /** The decided value, parsed. */
  readonly value: unknown;
  /**
   * The exact JSON text that was proposed. Undefined if the value is not JSON; `value` is then `{"$base64url": "..."}`.
   */
  readonly valueText: string | undefined;
  /** False if `value` lost information from `valueText`: digits beyond JavaScript's precision, or a duplicate key. */
  readonly isValueExact: boolean;
  /** The position in the log of the batch that contains the proposal. */
  readonly sequence: number;
  /** The view (leader period) in which the batch was decided. */
  readonly view: number;
  /** The proof of the decision, which anyone can verify offline with `verifyDecision`. */
  readonly certificate: DecisionCertificate;
  /**
   * The members whose signatures this client verified. Undefined without a genesis, in which case nothing was verified.
   */
  readonly committedBy: readonly string[] | undefined;
}

/** The dependencies of Proposals. `trust` and `access` are absent if the client has no genesis. */
interface ProposalParts {
  readonly link: SwarmLink;
  readonly trust: Trust | undefined;
  readonly access: SignedAccess | undefined;
  /** Replaces the default timeout of 30 s. */
  readonly timeoutMs: number | undefined;
}

/** How long the client tries to fetch a proposal that it knows to be decided. */
const LOOK_UP_MS = 5_000;
/** The pause before a lagging member is queried again. */
const BEHIND_MS = 10;
/** The minimum number of recent proposal ids that a client remembers as decided. */
const DECIDED_MAX = 4_096;

const utf8 = new TextEncoder();
const decoder = new TextDecoder();

/** Submits a client's proposals, and fetches and verifies their decisions. `SwarmClient` documents the methods. */
export class Proposals {
  private readonly signed: SignedProposals | undefined;
  private readonly unsigned: UnsignedProposals;
  private readonly proofs: Proofs | undefined;
  /**
   * The ids of this client's recently decided proposals, in a newer and an older set. If a member does not know one of
   * these ids, the client assumes that the member is lagging and retries.
   */
  private decided = [new Set<string>(), new Set<string>()] as const;

  constructor(private readonly parts: ProposalParts) {
    const { link, trust, access } = parts;
    this.signed = trust && access && new SignedProposals(link, trust, access);
    this.unsigned = new UnsignedProposals(link);
    this.proofs = access?.proofs;
  }

  async propose(value: unknown, options: ProposeOptions): Promise<string> {
    if (this.signed === undefined) return (await this.submitUnsigned(value, options, false)).proposal_id;
    const { outcome, index } = await this.sign(this.signed, value, options, false);
    return idOf(outcome.envelope, index);
  }

  async decide(value: unknown, options: ProposeOptions): Promise<Decision> {
    const knownEpoch = this.proofs?.epochs.newest.epoch ?? 0;
    const decision = await (this.signed === undefined
      ? this.read(await this.submitUnsigned(value, options, true), options.signal)
      : this.decisionIn(await this.sign(this.signed, value, options, true), options));
    if (decision.certificate.epoch < knownEpoch)
      throw new UnprovenError(
        `the certificate of ${decision.proposalId} is from an epoch that had ended before the request`,
      );
    const [latest] = this.decided;
    if (latest.add(decision.proposalId).size >= DECIDED_MAX) this.decided = [new Set(), latest];
    return decision;
  }

  decision(proposalId: string, signal: AbortSignal | undefined): Promise<Decision> {
    const { link, access } = this.parts;
    if (this.decided.some((ids) => ids.has(proposalId))) return this.decisionElsewhere(proposalId, { signal });
    if (access === undefined) return this.lookUp(proposalId, { signal });
    return confirmedLookUp(link, access.proofs.epochs.newest.f, (asking) =>
      this.lookUp(proposalId, { ...asking, signal }, access.log),
    );
  }

  /** Submits a value unsigned, for a gateway to sign. */
  private submitUnsigned(value: unknown, options: ProposeOptions, wait: boolean): Promise<AnswerOf<'propose'>> {
    const { category, priority, signal, timeoutMs = this.parts.timeoutMs } = options;
    const written = new JsonText(proposedText(value));
    const metadata =
      options.metadata === undefined ? undefined : new JsonText(proposedText(options.metadata, 'metadata'));
    return this.unsigned.propose(
      written,
      { category, priority, metadata, timeout_ms: timeoutMs, ...(wait && { wait }) },
      signal,
    );
  }

  /** Signs a value, and submits it in one envelope with the other proposals made in this event-loop iteration. */
  private sign(
    signed: SignedProposals,
    value: unknown,
    options: ProposeOptions,
    wait: boolean,
  ): Promise<Placed<Submitted>> {
    const { category = 'general', priority = 'normal', metadata, signal } = options;
    const { timeoutMs = this.parts.timeoutMs ?? TIMEOUT_MS } = options;
    const request = {
      category,
      priority,
      proposer: '',
      expiresAt: Math.floor((this.parts.link.runtime ?? Date).now() + timeoutMs) as Millis,
      value: utf8.encode(proposedText(value)),
      metadata: metadata === undefined ? new Uint8Array(0) : utf8.encode(proposedText(metadata, 'metadata')),
    };
    return signed.add(request, { wait, timeoutMs, signal, startMs: performance.now() });
  }

  private async decisionIn(
    { outcome: { envelope, status, proof, isConfirmed }, index }: Placed<Submitted>,
    options: ProposeOptions,
  ): Promise<Decision> {
    const proposalId = idOf(envelope, index);
    if (status !== 'decided' && status !== 'partial') throw new NotDecidedError(proposalId, status, isConfirmed);
    const valueText = decoder.decode(envelope.requests[index]?.value);
    if (proof?.certified.has(index) !== true) {
      const found = await this.ownDecision(proposalId, options);
      // If the decided value differs, another process with the same signing key used this nonce first, and this
      // proposal was not decided.
      if (found.valueText !== valueText) throw new NotDecidedError(proposalId, 'rejected');
      return found;
    }
    const certificate = { ...proof.certificate, proposal_id: proposalId, request_index: index };
    const { value, isExact: isValueExact } = parseValueText(valueText, undefined);
    const { sequence, view } = certificate;
    return { proposalId, value, valueText, isValueExact, sequence, view, certificate, committedBy: proof.committedBy };
  }

  private async lookUp(proposalId: string, options: Partial<AskingOptions>, log?: VerifiedLog): Promise<Decision> {
    const answer = await call(this.parts.link, 'get_proposal', { proposal_id: proposalId }, options);
    return this.read(answer, options.signal, proposalId, log);
  }

  /**
   * Fetches the certificate of a proposal that a member reported as decided without sending proof. If one member
   * returns an error, the next member is tried.
   */
  private async ownDecision(proposalId: string, { signal }: ProposeOptions): Promise<Decision> {
    const tries = new SignedWrite(this.parts.link, this.proofs?.epochs.newest.f ?? 0);
    tries.restartInDoubt();
    try {
      const limits = { signal, endMs: performance.now() + LOOK_UP_MS, tryMs: LOOK_UP_MS };
      return await tries.withFailover(
        limits,
        ({ once: _, ...options }) => this.lookUp(proposalId, options),
        UNVERIFIED,
      );
    } catch (thrown) {
      signal?.throwIfAborted();
      if (thrown instanceof UnprovenError) throw thrown;
      if (thrown instanceof NotDecidedError)
        throw new NotDecidedError(proposalId, thrown.status, tries.isConfirmed(thrown));
      throw tries.outcome(thrown);
    }
  }

  /** Fetches a decision that this client has already seen. Retries while the current member catches up. */
  private async decisionElsewhere(proposalId: string, { signal }: ProposeOptions): Promise<Decision> {
    const endMs = performance.now() + LOOK_UP_MS;
    for (;;) {
      try {
        return await this.lookUp(proposalId, { signal });
      } catch (thrown) {
        const isBehind = thrown instanceof RefusedRequest ? thrown.code === 'UNKNOWN_PROPOSAL' : isUndecided(thrown);
        if (!(isBehind || isTemporary(thrown)) || performance.now() > endMs) throw thrown;
      }
      await pause(BEHIND_MS, signal);
    }
  }

  /**
   * Converts a response into a verified decision. The response must be for the proposal id `asked`, if given. This
   * check is needed because a Byzantine member could return a valid certificate for another proposal. With `log`, the
   * outcome is verified too.
   */
  private async read(
    answer: unknown,
    signal: AbortSignal | undefined,
    asked?: string,
    log?: VerifiedLog,
  ): Promise<Decision> {
    const {
      status,
      proposal_id: proposalId,
      ...fields
    } = answer as Readonly<Record<string, unknown>> & {
      readonly status: NotDecidedError['status'] | 'decided';
      readonly proposal_id: string;
    };
    if (asked !== undefined && proposalId !== asked)
      throw new UnprovenError(`the response is about ${proposalId}, not about ${asked}`);
    if (status !== 'decided') throw new NotDecidedError(proposalId, status);
    const certificate = fields['certificate'] as DecisionCertificate | undefined;
    if (certificate === undefined) throw new UnprovenError(`the response for ${proposalId} has no certificate`);
    const { sequence, view } = certificate;
    await this.proofs?.waitFor(certificate.epoch, signal);
    const proof = await this.proofs?.check(certificate, proposalId);
    if (proof !== undefined) await log?.checkOutcome(proof, signal);
    const { value, text, isExact } =
      proof === undefined
        ? parseSerializedValue(fields['decided_value'], fields['value_encoding'])
        : parseValueText(proof.value_text, proof.decided_value);
    const valueFields = { value, valueText: text, isValueExact: isExact };
    return { proposalId, ...valueFields, sequence, view, certificate, committedBy: proof?.committed_by };
  }
}
