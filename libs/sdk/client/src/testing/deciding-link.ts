import { createSigner, nativeHash, signatureSuite } from '@concordat/crypto';
import {
  Committee,
  createBatch,
  createEpochTable,
  decodeEnvelope,
  digest,
  type Digest,
  type Envelope,
  epoch,
  type Genesis,
  memberIndex,
  millis,
  nodeId,
  proposalId,
  sequence,
  swarmId,
  toBase64Url,
  view,
  wireLimits,
} from '@concordat/protocol';
import { type Attestation, attestedBatch, attestedBytes, confirmationBytes } from '@concordat/shared-state';
import { buildDecisionCertificate } from '../decisions/decision-certificate';
import { type DecisionCertificate } from '../decisions/decision-format';
import { presentJson, serializeValue } from '../json/json-value';
import { UnreachableError } from '../swarm/errors';
import type { ClientEndpoint, LinkOptions, SwarmLink } from '../swarm/links/link';
import type { ReportedBatch } from '../swarm/watched-batch';

const suite = signatureSuite('ed25519');
const keys = [0, 1, 2, 3].map(() => suite.generate());
const table = createEpochTable({
  members: keys.map(({ publicKey }, i) => ({ nodeId: nodeId(`n${String(i)}`), publicKey })),
});

const GENESIS: Genesis = { swarm: 'fake', random: digest('a'.repeat(64)), table };
const SWARM_ID = swarmId(nativeHash, GENESIS);

/** Returns the signatures of a quorum. */
const signaturesOn = (bytes: Uint8Array): Attestation[] =>
  keys
    .slice(0, 3)
    .map(({ privateKey }, i) => ({ node_id: `n${i}`, signature: toBase64Url(suite.sign(privateKey, bytes)) }));

/** A fault for one request: the request is lost, its response is lost, or the call throws an error. */
export type LinkFault = 'lost' | 'answer lost' | Error;

/**
 * A fake link to a swarm with real keys, with injectable faults. The swarm decides each submitted envelope exactly
 * once.
 */
export class DecidingLink implements SwarmLink {
  static readonly genesis = GENESIS;
  /** The faults to inject into the next requests, in order. */
  readonly faults: (LinkFault | undefined)[] = [];
  readonly asked: string[] = [];
  /** The response for each proposal, by proposal id. */
  readonly answers = new Map<string, Record<string, unknown>>();
  readonly batches: ReportedBatch[] = [];
  /** The time that members report in `health`. Batches are also decided at this time. */
  time = 1;
  timeDecidedIn: string | null = null;
  /** The deadlines of the decided requests. */
  readonly deadlines: number[] = [];
  /** A hook that can alter a member's response to a `submit` that asks for a certificate. */
  certify = (honest: { readonly certificate: object; readonly certified: readonly number[] }): object => honest;
  isClosed = false;
  private readonly seen = new Set<Digest>();

  async ask(
    endpoint: ClientEndpoint,
    question: Readonly<Record<string, unknown>>,
    options: LinkOptions,
  ): Promise<unknown> {
    options.signal?.throwIfAborted();
    this.asked.push(endpoint);
    const mishap = this.faults.shift();
    if (mishap instanceof Error) throw mishap;
    const answer = mishap === 'lost' ? undefined : await this.answer(endpoint, question, options);
    if (mishap !== undefined) throw new UnreachableError(mishap);
    return answer;
  }

  close(): Promise<void> {
    this.isClosed = true;
    return Promise.resolve();
  }

  private async answer(
    endpoint: ClientEndpoint,
    question: Readonly<Record<string, unknown>>,
    { signal }: LinkOptions,
  ): Promise<unknown> {
    switch (endpoint) {
      case 'health':
        return { time: this.time, time_decided_in: this.timeDecidedIn };
      case 'submit':
        return this.submit(question);
      case 'consensus':
        return this.answers.get(String(question['proposal_id']));
      case 'decisions': {
        const after = Number(question['after']);
        const isWaiting = (): boolean => this.batches.length <= after && after < Number.MAX_SAFE_INTEGER;
        while (isWaiting() && signal?.aborted !== true) await new Promise((resolve) => setTimeout(resolve, 1));
        signal?.throwIfAborted();
        const batches = this.batches.slice(after, after + 2);
        const range = { log: 'batches', after, through: after + batches.length } as const;
        const bytes = attestedBytes(nativeHash, SWARM_ID, range, batches.map(attestedBatch));
        return { executed: this.batches.length, batches, epoch: 0, attestations: signaturesOn(bytes) };
      }
      case 'cluster.epochs': {
        if (typeof question['nonce'] !== 'string') throw new RangeError('this swarm has only one epoch');
        const nonce = digest(question['nonce']);
        const bytes = confirmationBytes(SWARM_ID, new Committee(table, nativeHash), nonce);
        return { epoch: 0, signatures: signaturesOn(bytes) };
      }
      default:
        throw new RangeError(`nobody here answers ${endpoint}`);
    }
  }

  private submit(question: Readonly<Record<string, unknown>>): object {
    const envelope = decodeEnvelope(nativeHash, question['envelope'] as Uint8Array, wireLimits(table));
    this.decide(envelope);
    if (question['certificate'] !== true) return { status: 'decided' };
    const whole = this.answers.get(proposalId(envelope, 0))?.['certificate'] as DecisionCertificate;
    const { envelope: _envelope, proposal_id: _id, request_index: _index, ...certificate } = whole;
    return { status: 'decided', ...this.certify({ certificate, certified: [...envelope.requests.keys()] }) };
  }

  private decide(envelope: Envelope): void {
    const { genesis } = DecidingLink;
    if (this.seen.has(envelope.id)) return;
    this.seen.add(envelope.id);
    this.deadlines.push(...envelope.requests.map(({ expiresAt }) => expiresAt));
    const committee = new Committee(table, nativeHash);
    const id = swarmId(nativeHash, genesis);
    const batch = createBatch(nativeHash, millis(this.time), [envelope]);
    const place = { view: view(0), sequence: sequence(this.seen.size), digest: batch.digest };
    const signatures = [0, 1, 2].map((index) => {
      const { privateKey } = keys[index] ?? suite.generate();
      const domain = { swarmId: id, tableHash: committee.hash };
      const sender = memberIndex(index);
      const { signStatement } = createSigner({ suite, privateKey, hash: nativeHash, domain });
      return { sender, signature: signStatement({ kind: 'commit', epoch: epoch(0), ...place, sender }) };
    });
    const certificate = { ...place, signatures };
    const decisions = envelope.requests.map(({ value, category }, requestIndex) => {
      const parts = { hash: nativeHash, committee, swarmId: id, certificate, batch, envelopeIndex: 0, requestIndex };
      const proposal = proposalId(envelope, requestIndex);
      this.answers.set(proposal, {
        ...{ proposal_id: proposal, status: 'decided', decided_value: presentJson(value) },
        certificate: buildDecisionCertificate(parts),
      });
      return { proposal_id: proposal, status: 'decided' as const, category, ...serializeValue('value', value) };
    });
    this.batches.push({ ...place, cursor: place.sequence, log_time: this.time, decisions });
  }
}
