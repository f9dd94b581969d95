import type { AnswerOf } from '@concordat/api';
import { ANSWER_MS } from '@concordat/api/routes';
import { type Envelope, proposalId, toBase64Url } from '@concordat/protocol';
import { RefusedRequest } from '../ask-members';
import { AFTER_ALL_EPOCHS } from '../epochs/epoch-chain-format';
import type { DecisionCertificate } from '../decisions/decision-format';
import { isInadmissible, type SubmitOptions } from './envelopes';
import { NotDecidedError, UnprovenError } from './errors';
import { call, invalidField, type LinkOptions, type RaceRule, type SwarmLink, UNVERIFIED } from './links/link';
import { ageMs, type Moment, now } from './moment';
import type { Proofs } from './proofs';
import { SendWindow } from './send-window';
import { SignedWrite } from './signed-write';
import { renewedDeadline } from './swarm-time';
import type { Trust } from './trust';
import { SLACK_MS } from './waiting';

type Answer = AnswerOf<'submit_envelope'>;

/**
 * The verified certificate of an envelope's first request. Changing its proposal id and request index gives a valid
 * certificate for any other request in the envelope.
 */
export interface EnvelopeProof {
  readonly certificate: DecisionCertificate;
  readonly committedBy: readonly string[];
  /** The indexes of the requests that the member reports as decided. */
  readonly certified: ReadonlySet<unknown>;
}

/** An envelope that a member has accepted, with its status. */
export interface Submitted {
  readonly envelope: Envelope;
  readonly status: Answer['status'];
  /** Undefined if the member sent no certificate, or an invalid one. */
  readonly proof: EnvelopeProof | undefined;
  /** Whether f + 1 members report the same status. Set only if the status is neither `decided` nor `partial`. */
  readonly isConfirmed?: boolean;
}

/**
 * The timeout for one member, after which the client tries the next member. The timeout is needed because NATS does not
 * report a member that crashes during a request.
 */
export const TRY_MS = 3_000;
/**
 * The limits on requests in flight. They are enough to fill two batches. With four members and default settings, the
 * byte limit is a quarter of one member's share of the pool.
 */
const IN_FLIGHT = { requestsMax: 2_000, bytesMax: 2 * 1024 * 1024 };

const PROVEN: RaceRule<Submitted> = { kind: 'verified', counts: ({ proof }) => proof !== undefined };

/** Submits a client's envelopes. Retries send the same signed requests, so each request is executed at most once. */
export class Submitter {
  private readonly window: SendWindow;
  private tokenCheck: Promise<void> | undefined;

  constructor(
    private readonly link: SwarmLink,
    private readonly trust: Trust,
    private readonly proofs: Proofs,
  ) {
    this.window = new SendWindow({ ...IN_FLIGHT, spanMax: trust.genesis.table.nonceWindow });
  }

  /**
   * Submits an envelope, and retries until a member has accepted it (or executed it, with `wait`) or the call times
   * out.
   */
  async submit(envelope: Envelope, terms: SubmitOptions): Promise<Submitted> {
    const { table, f } = this.proofs.epochs.newest;
    if (terms.timeoutMs <= 0) throw invalidField(`timeoutMs must be greater than 0, not ${terms.timeoutMs}`);
    // Reject a deadline that is too far ahead before sending anything. Otherwise a Byzantine member could report the
    // rejection to the client, keep the envelope, and submit it later when its deadline has become acceptable.
    if (terms.timeoutMs > table.requestLifetimeMaxMs)
      throw invalidField(`timeoutMs is too long: the deadline may be at most ${table.requestLifetimeMaxMs} ms ahead`);
    if (this.link.isHttp === true && (this.link.size ?? 1) <= f) await (this.tokenCheck ??= this.checkToken(terms));
    const tries = new SignedWrite(this.link, f, isInadmissible(envelope, table));
    try {
      return await this.deliver(envelope, terms, (signed) => {
        // The requests were signed again with a new deadline. The original envelope has the same nonces and may have
        // been executed, so a rejection of the new envelope does not prove that the requests failed.
        if (signed !== envelope) tries.restartInDoubt();
        return this.submitWithFailover(signed, terms, tries);
      });
    } catch (thrown) {
      terms.signal?.throwIfAborted();
      if (!(thrown instanceof NotDecidedError)) throw tries.outcome(thrown);
      return { envelope, status: thrown.status, proof: undefined, isConfirmed: tries.isConfirmed(thrown) };
    }
  }

  /**
   * Runs `submit` when the send window has capacity. If members reject the envelope's deadline and it is safe to
   * extend, signs the envelope with a new deadline and runs `submit` once more.
   */
  deliver<T>(envelope: Envelope, terms: SubmitOptions, submit: (envelope: Envelope) => Promise<T>): Promise<T> {
    const { signal, startMs } = terms;
    const timeoutMs = startMs + terms.timeoutMs - performance.now();
    return this.window.run(
      { requests: envelope.requests.length, bytes: envelope.bytes.length, timeoutMs, signal },
      async () => {
        const sentAt = now();
        try {
          return await submit(envelope);
        } catch (refusal) {
          return submit(await this.renew(envelope, terms, refusal, sentAt));
        }
      },
    );
  }

  /**
   * Tests the bearer token with a read before the first write. A client with at most f addresses cannot get the f + 1
   * rejections that prove that a write failed. Without this test, a wrong token would therefore be reported as
   * UNKNOWN_OUTCOME.
   */
  private async checkToken({ timeoutMs }: SubmitOptions): Promise<void> {
    const options = { timeoutMs: Math.ceil(Math.max(1, Math.min(TRY_MS, timeoutMs / 3))) };
    try {
      await call(this.link, 'list_epochs', { after: AFTER_ALL_EPOCHS }, options);
    } catch (thrown) {
      if (!(thrown instanceof RefusedRequest && thrown.status === 401)) return;
      this.tokenCheck = undefined;
      throw thrown;
    }
  }

  /**
   * Signs the same requests and nonces with a new deadline, if a slow local clock caused the rejection. Otherwise
   * rethrows the rejection.
   */
  private async renew(
    { firstNonce, requests }: Envelope,
    terms: SubmitOptions,
    refusal: unknown,
    sentAt: Moment,
  ): Promise<Envelope> {
    const { link, trust, proofs } = this;
    const { timeoutMs, signal, startMs } = terms;
    // While this machine is suspended, members can execute the envelope and then forget it.
    const elapsedMs = (): number => Math.max(performance.now() - startMs, ageMs(sentAt));
    const within = (): LinkOptions => ({
      signal,
      timeoutMs: Math.ceil(Math.max(1, Math.min(ANSWER_MS, timeoutMs - elapsedMs()))),
    });
    const latest = Math.max(...requests.map((request) => request.expiresAt));
    const expiresAt = await renewedDeadline(
      refusal,
      { expiresAt: latest, timeoutMs, elapsedMs, signal },
      {
        health: () => call(link, 'get_health', {}, within()),
        certificateOf: async (id) => {
          const answer = await call(link, 'get_proposal', { proposal_id: id }, within());
          const certificate = answer.status === 'decided' ? answer.certificate : undefined;
          await proofs.check(certificate, id);
          return certificate as DecisionCertificate;
        },
        table: trust.genesis.table,
      },
    );
    return trust.signer.signEnvelope({ firstNonce, requests: requests.map((request) => ({ ...request, expiresAt })) });
  }

  private submitWithFailover(
    envelope: Envelope,
    { wait, signal, startMs, timeoutMs }: SubmitOptions,
    tries: SignedWrite,
  ): Promise<Submitted> {
    const limits = { signal, endMs: startMs + timeoutMs + SLACK_MS, tryMs: TRY_MS };
    const attempt = async (options: LinkOptions): Promise<Submitted> => {
      if (!wait) return this.ask(envelope, options);
      const submitted = await this.askForProof(envelope, options);
      const { status } = submitted;
      if (status === 'decided' || status === 'partial') return submitted;
      // A member that is shutting down responds before the decision. Throw, so that the next member is tried.
      throw new NotDecidedError(proposalId(envelope, 0), status);
    };
    return tries.withFailover(limits, attempt, wait ? PROVEN : UNVERIFIED);
  }

  private async ask(envelope: Envelope, options: LinkOptions): Promise<Submitted> {
    const { status } = (await this.link.ask('submit', { envelope: envelope.bytes, wait: false }, options)) as Answer;
    return { envelope, status, proof: undefined };
  }

  private async askForProof(envelope: Envelope, options: LinkOptions): Promise<Submitted> {
    let proof: EnvelopeProof | undefined;
    const spread = async (answer: unknown): Promise<boolean> =>
      (proof = await this.proofIn(answer as Answer, envelope)) !== undefined;
    const question = { envelope: envelope.bytes, wait: true, certificate: true };
    const answer = (await this.link.ask('submit', question, { ...options, spread })) as Answer;
    proof ??= await this.proofIn(answer, envelope);
    return { envelope, status: proof === undefined ? answer.status : 'decided', proof };
  }

  private async proofIn(
    { certificate: reported, certified }: Answer,
    envelope: Envelope,
  ): Promise<EnvelopeProof | undefined> {
    if (reported === undefined || !Array.isArray(certified)) return undefined;
    const id = proposalId(envelope, 0);
    // Override the member's values with the fields that the client already knows. Drop `decided_value`, because this
    // certificate is reused for every request in the envelope.
    const own = { proposal_id: id, request_index: 0, envelope: toBase64Url(envelope.bytes) };
    const { decided_value: _value, ...certificate } = { ...reported, ...own } as DecisionCertificate;
    try {
      const { committed_by: committedBy } = await this.proofs.check(certificate, id);
      // The certificate covers the batch's time, but not the member's list `certified`. Check each listed request
      // against that time: a request that was ordered after its deadline has expired and was not executed.
      const isInTime = (index: number): boolean =>
        certificate.batch.time <= (envelope.requests[index]?.expiresAt ?? -1);
      return { certificate, committedBy, certified: new Set(certified.filter(isInTime)) };
    } catch (thrown) {
      if (thrown instanceof UnprovenError) return undefined;
      throw thrown;
    }
  }
}
