import { setTimeout as pause } from 'node:timers/promises';
import { createClientSigner, nativeHash, signatureSuite, type ClientSigner } from '@concordat/crypto';
import type { Bus } from '@concordat/nats';
import { asciiBytes, millis, subjectsOf, swarmId } from '@concordat/protocol';
import type { MemberProcess, Swarm } from './swarm';

/** The ways in which a client can submit a proposal. */
export const ROUTES = ['rest', 'propose', 'submit'] as const;
/** One of ROUTES. */
export type Route = (typeof ROUTES)[number];

/** A response that reported a value as decided at a sequence. Times are from `performance.now()`. */
export interface Acknowledgement {
  readonly route: Route;
  readonly proposalId: string;
  readonly sequence: number;
  readonly value: unknown;
  readonly askedAt: number;
  readonly at: number;
}

type Report = Pick<Acknowledgement, 'proposalId' | 'sequence'>;

/** The number of clients for each NATS route. */
const CLIENTS = 2;
const PROPOSAL_TIMEOUT_MS = 5_000;
const ANSWER_TIMEOUT_MS = 8_000;
/** The maximum time from a proposal's deadline until a waiting client learns that the proposal has expired. */
const EXPIRY_SLACK_MS = 2_000;
/** The pause between two proposals of a client. */
const PACE_MS = 100;
const RETRY_MS = 50;

/**
 * Clients that propose values one after another until they are stopped. The clients use three routes: HTTP to each
 * member, NATS to any ready member, and envelopes that the client signs. A client resubmits a signed envelope until its
 * outcome is known.
 */
export class ChaosLoad {
  readonly acknowledged: Acknowledgement[] = [];
  private running = true;
  private readonly clients: Promise<void>[];

  constructor(
    private readonly swarm: Swarm,
    private readonly bus: Bus,
  ) {
    this.clients = [
      ...swarm.members.map((member) => this.run('rest', member.name, (value) => proposeAt(member, value))),
      ...this.several('propose', () => (value) => this.propose(value)),
      ...this.several('submit', () => this.signedClient()),
    ];
  }

  /** Returns the first acknowledgement of a proposal that was sent after `since`. */
  firstAskedAfter(since: number): Acknowledgement | undefined {
    return this.acknowledged.find(({ askedAt }) => askedAt > since);
  }

  /** Stops proposing and waits for the outstanding responses. */
  async stop(): Promise<void> {
    this.running = false;
    await Promise.all(this.clients);
  }

  private several(route: Route, make: () => (value: unknown) => Promise<Report>): Promise<void>[] {
    return Array.from({ length: CLIENTS }, (_, n) => this.run(route, String(n), make()));
  }

  private async run(route: Route, name: string, ask: (value: unknown) => Promise<Report>): Promise<void> {
    for (let n = 0; this.running; n++) {
      const value = { client: `${route} ${name}`, n };
      const askedAt = performance.now();
      try {
        const reported = await ask(value);
        this.acknowledged.push({ route, ...reported, value, askedAt, at: performance.now() });
        await pause(PACE_MS);
      } catch {
        // The outcome of an unacknowledged proposal is unknown, so the test checks nothing about it.
        await pause(RETRY_MS);
      }
    }
  }

  private async propose(value: unknown): Promise<Report> {
    const body = asciiBytes(JSON.stringify({ value, wait: true, timeout_ms: PROPOSAL_TIMEOUT_MS }));
    return acknowledgementOf(await this.request('propose', body));
  }

  private signedClient(): (value: unknown) => Promise<Report> {
    const { genesis } = this.swarm;
    const suite = signatureSuite(genesis.table.signatureScheme);
    const id = swarmId(nativeHash, genesis);
    const { privateKey } = suite.generate();
    const signer = createClientSigner({ suite, privateKey, hash: nativeHash, swarmId: id });
    let nonce = 0n;
    return (value) => this.submit(signer, ++nonce, value);
  }

  /** Resubmits the same envelope to any member, until the envelope is decided or its deadline has certainly passed. */
  private async submit(signer: ClientSigner, firstNonce: bigint, value: unknown): Promise<Report> {
    const expiresAt = Date.now() + PROPOSAL_TIMEOUT_MS;
    const request = { category: 'general', priority: 'normal', proposer: '', metadata: new Uint8Array(0) } as const;
    const { bytes } = signer.signEnvelope({
      firstNonce,
      requests: [{ ...request, value: asciiBytes(JSON.stringify(value)), expiresAt: millis(expiresAt) }],
    });
    while (this.running && Date.now() < expiresAt + EXPIRY_SLACK_MS) {
      const body = await this.request('submit', bytes).catch(() => undefined);
      if (body?.['status'] === 'decided')
        return { proposalId: String(body['first_proposal_id']), sequence: Number(body['sequence']) };
      if (body?.['status'] === 'expired') break;
      await pause(RETRY_MS);
    }
    throw new Error('it is not known to be decided');
  }

  private async request(endpoint: 'propose' | 'submit', bytes: Uint8Array): Promise<Record<string, unknown>> {
    const subject = subjectsOf(this.swarm.genesis.swarm).api(endpoint);
    const reply = await this.bus.request(subject, bytes, { timeoutMs: ANSWER_TIMEOUT_MS });
    if (reply.error !== undefined) throw new Error(reply.error.message);
    return JSON.parse(Buffer.from(reply.bytes).toString()) as Record<string, unknown>;
  }
}

async function proposeAt(member: MemberProcess, value: unknown): Promise<Report> {
  return acknowledgementOf(await member.decideOnce(value, { timeout_ms: PROPOSAL_TIMEOUT_MS }));
}

function acknowledgementOf(body: Record<string, unknown>): Report {
  if (body['status'] !== 'decided') throw new Error(`not decided: ${String(body['status'])}`);
  const { sequence } = body['certificate'] as { sequence: number };
  return { proposalId: String(body['proposal_id']), sequence };
}
