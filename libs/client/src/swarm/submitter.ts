import type { AnswerOf } from '@concordat/api';
import { ANSWER_MS } from '@concordat/api/routes';
import { type Envelope, proposalId, toBase64Url } from '@concordat/protocol';
import { RefusedRequest } from '../ask-members';
import type { DecisionCertificate } from '../decision-format';
import type { Terms } from './envelopes';
import { isPassing, isUndecided, NotDecidedError, UnprovenError } from './errors';
import { call, type LinkOptions, type SwarmLink } from './link';
import type { Proofs } from './proofs';
import { SendWindow } from './send-window';
import { deadlineAnew } from './swarm-time';
import type { Trust } from './trust';
import { pause, PAUSE_MS, SLACK_MS } from './waiting';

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

  constructor(
    private readonly link: SwarmLink,
    private readonly trust: Trust,
    private readonly proofs: Proofs,
  ) {
    this.window = new SendWindow({ ...IN_FLIGHT, spanMax: trust.genesis.table.nonceWindow });
  }

  /** Until a member has taken it, or executed it, or its time is over. */
  submit(envelope: Envelope, terms: Terms): Promise<Submitted> {
    return this.deliver(envelope, terms, (signed) => this.insist(signed, terms));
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

  private async insist(envelope: Envelope, { wait, signal, startMs, timeoutMs }: Terms): Promise<Submitted> {
    const endMs = startMs + timeoutMs + SLACK_MS;
    for (let pauseMs = PAUSE_MS.first; ; pauseMs = Math.min(2 * pauseMs, PAUSE_MS.most)) {
      const options = { signal, timeoutMs: Math.ceil(Math.min(TRY_MS, Math.max(1, endMs - performance.now()))) };
      try {
        if (!wait) return await this.ask(envelope, false, options);
        const submitted = await this.askForProof(envelope, options);
        // A member that has to stop says that nothing is decided yet: another one waits for it.
        if (submitted.status === 'active') throw new NotDecidedError(proposalId(envelope, 0), 'active');
        return submitted;
      } catch (thrown) {
        const isOver = performance.now() + pauseMs >= endMs;
        if (isOver && isUndecided(thrown)) return { envelope, status: 'active', proof: undefined };
        if (isOver || !(isPassing(thrown) || isUndecided(thrown))) throw thrown;
      }
      await pause(pauseMs, signal);
    }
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
