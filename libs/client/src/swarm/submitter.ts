import type { AnswerOf } from '@concordat/api';
import { ANSWER_MS } from '@concordat/api/routes';
import { type Envelope, proposalId, toBase64Url } from '@concordat/protocol';
import { RefusedRequest } from '../ask-members';
import type { DecisionCertificate } from '../decision-format';
import { isInadmissible, type Terms } from './envelopes';
import { NotDecidedError, UnprovenError } from './errors';
import { call, invalidField, type LinkOptions, type SwarmLink } from './link';
import type { Proofs } from './proofs';
import { SendWindow } from './send-window';
import { SignedWrite } from './signed-write';
import { deadlineAnew } from './swarm-time';
import type { Trust } from './trust';
import { SLACK_MS } from './waiting';

type Answer = AnswerOf<'submit_envelope'>;

/** A checked certificate of an envelope's first request. With its own id and index it holds for each other one. */
export interface EnvelopeProof {
  readonly certificate: DecisionCertificate;
  readonly committedBy: readonly string[];
  /** Indexes of the requests that the member calls decided. */
  readonly certified: ReadonlySet<unknown>;
}

/** An envelope that a member has taken. */
export interface Submitted {
  readonly envelope: Envelope;
  readonly status: Answer['status'];
  /** Undefined where the member sent none, or one that does not hold. */
  readonly proof: EnvelopeProof | undefined;
  /** Of a status other than `decided` and `partial`: whether f + 1 members report it. */
  readonly isConfirmed?: boolean;
}

/** Over NATS nobody tells of a member that dies with a question: the next one is asked after so long. */
export const TRY_MS = 3_000;
/** Enough to fill two batches; a quarter of what one of four members takes into its pool. */
const IN_FLIGHT = { requestsMax: 2_000, bytesMax: 2 * 1024 * 1024 };

/** The keys before a request's own, in the order that verifiers of 0.1.0 require of a file. */
const KEY_ORDER = Object.fromEntries(
  ['format', 'swarm_id', 'epoch', 'table_hash', 'view', 'sequence'].map((key): [string, unknown] => [key, undefined]),
);

/** What a member of 0.1.0 says over HTTP. */
const refusesCertificate = (thrown: unknown): boolean =>
  thrown instanceof RefusedRequest && thrown.code === 'INVALID_FIELD' && thrown.reason.includes('certificate');

/** Hands a client's envelopes in. Each is the same however often that takes, so that it is executed once. */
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

  /** Until a member has taken it, or executed it, or its time is over. */
  async submit(envelope: Envelope, terms: Terms): Promise<Submitted> {
    const { table, f } = this.proofs.epochs.newest;
    if (terms.timeoutMs <= 0) throw invalidField(`timeoutMs must be above 0, not ${terms.timeoutMs}`);
    // Refused here, since a member could keep the envelope until its deadline is near enough.
    if (terms.timeoutMs > table.requestLifetimeMaxMs)
      throw invalidField(`timeoutMs sets a deadline more than ${table.requestLifetimeMaxMs} ms ahead`);
    if (this.link.isHttp === true && (this.link.size ?? 1) <= f) await (this.tokenCheck ??= this.checkToken(terms));
    const tries = new SignedWrite(this.link, f, isInadmissible(envelope, table));
    try {
      return await this.deliver(envelope, terms, (signed) => {
        // The first envelope may have used the nonces, for which members then refuse this one.
        if (signed !== envelope) tries.restartInDoubt();
        return this.insist(signed, terms, tries);
      });
    } catch (thrown) {
      terms.signal?.throwIfAborted();
      if (!(thrown instanceof NotDecidedError)) throw tries.outcome(thrown);
      return { envelope, status: thrown.status, proof: undefined, isConfirmed: tries.isConfirmed(thrown) };
    }
  }

  /** Runs `insist` when the envelope's turn has come, and once more where members refuse a deadline that may be set anew. */
  deliver<T>(envelope: Envelope, terms: Terms, insist: (envelope: Envelope) => Promise<T>): Promise<T> {
    const { signal, startMs } = terms;
    const timeoutMs = startMs + terms.timeoutMs - performance.now();
    return this.window.run(
      { requests: envelope.requests.length, bytes: envelope.bytes.length, timeoutMs, signal },
      async () => {
        try {
          return await insist(envelope);
        } catch (refusal) {
          return insist(await this.renew(envelope, terms, refusal));
        }
      },
    );
  }

  /** Too few members are named to confirm a refusal. A read before the first write shows a wrong token while nothing can have been executed. */
  private async checkToken({ timeoutMs }: Terms): Promise<void> {
    const options = { timeoutMs: Math.ceil(Math.max(1, Math.min(TRY_MS, timeoutMs / 3))) };
    try {
      await call(this.link, 'list_epochs', { after: this.proofs.epochs.newest.epoch }, options);
    } catch (thrown) {
      if (!(thrown instanceof RefusedRequest && thrown.status === 401)) return;
      this.tokenCheck = undefined;
      throw thrown;
    }
  }

  /** The same requests under the same numbers, where a clock that is behind set deadlines that are over. Else rejects with the refusal. */
  private async renew({ firstNonce, requests }: Envelope, terms: Terms, refusal: unknown): Promise<Envelope> {
    const { link, trust, proofs } = this;
    const { timeoutMs, signal, startMs } = terms;
    const elapsedMs = (): number => performance.now() - startMs;
    const within = (): LinkOptions => ({
      signal,
      timeoutMs: Math.ceil(Math.max(1, Math.min(ANSWER_MS, timeoutMs - elapsedMs()))),
    });
    const latest = Math.max(...requests.map((request) => request.expiresAt));
    const expiresAt = await deadlineAnew(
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

  private insist(
    envelope: Envelope,
    { wait, signal, startMs, timeoutMs }: Terms,
    tries: SignedWrite,
  ): Promise<Submitted> {
    const limits = { signal, endMs: startMs + timeoutMs + SLACK_MS, tryMs: TRY_MS };
    return tries.insist(limits, async (options) => {
      if (!wait) return this.ask(envelope, false, options);
      const submitted = await this.askForProof(envelope, options);
      const { status } = submitted;
      if (status === 'decided' || status === 'partial') return submitted;
      // A member that has to stop says that nothing is decided yet: another one waits for it.
      throw new NotDecidedError(proposalId(envelope, 0), status);
    });
  }

  private async ask(envelope: Envelope, wait: boolean, options: LinkOptions): Promise<Submitted> {
    const { status } = (await this.link.ask('submit', { envelope: envelope.bytes, wait }, options)) as Answer;
    return { envelope, status, proof: undefined };
  }

  private async askForProof(envelope: Envelope, options: LinkOptions): Promise<Submitted> {
    let proof: EnvelopeProof | undefined;
    const spread = async (answer: unknown): Promise<boolean> =>
      (proof = await this.proofIn(answer as Answer, envelope)) !== undefined;
    try {
      const question = { envelope: envelope.bytes, wait: true, certificate: true };
      const answer = (await this.link.ask('submit', question, { ...options, spread })) as Answer;
      proof ??= await this.proofIn(answer, envelope);
      return { envelope, status: proof === undefined ? answer.status : 'decided', proof };
    } catch (thrown) {
      if (refusesCertificate(thrown)) return this.ask(envelope, true, options);
      throw thrown;
    }
  }

  private async proofIn(
    { certificate: told, certified }: Answer,
    envelope: Envelope,
  ): Promise<EnvelopeProof | undefined> {
    if (told === undefined || !Array.isArray(certified)) return undefined;
    const id = proposalId(envelope, 0);
    // The client's own fields stand last, over whatever the member put there. A value would be right for one request only.
    const own = { proposal_id: id, request_index: 0, envelope: toBase64Url(envelope.bytes) };
    const { decided_value: _value, ...certificate } = { ...KEY_ORDER, ...own, ...told, ...own } as DecisionCertificate;
    try {
      const { committed_by: committedBy } = await this.proofs.check(certificate, id);
      // The batch's time is proven, `certified` is not: a request that was ordered after its deadline has expired.
      const isInTime = (index: number): boolean =>
        certificate.batch.time <= (envelope.requests[index]?.expiresAt ?? -1);
      return { certificate, committedBy, certified: new Set(certified.filter(isInTime)) };
    } catch (thrown) {
      if (thrown instanceof UnprovenError) return undefined;
      throw thrown;
    }
  }
}
