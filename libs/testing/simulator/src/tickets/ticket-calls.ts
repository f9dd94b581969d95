import type { EnvelopeResults } from '@concordat/consensus';
import { sharedStateModule } from '@concordat/modules';
import type { Digest, Envelope } from '@concordat/protocol';
import type { Result, StateOperation, TicketOperation, TicketView } from '@concordat/shared-state';
import { resultOfChange, type Authority } from '../operators/authority';
import type { Cluster } from '../world/cluster';
import type { Random } from '../random';
import type { Acting } from '../state/state-handler';
import type { StateSigner } from '../state/state-signer';

/** A client retries at another member after `RETRY_MS`, and times out after `CALL_TIMEOUT_MS`. */
const RETRY_MS = 80;
const CALL_TIMEOUT_MS = 400;
/** The fraction of responses that are lost on the way to the client. */
const LOST_RATE = 0.08;

interface Call {
  readonly operation: TicketOperation;
  isOver: boolean;
  result?: Result | undefined;
}

interface Sent {
  readonly envelope: Envelope;
  /** Each call with its requests in the envelope: its own operation, or the operators' approvals of it. */
  readonly calls: readonly { readonly call: Call; readonly requests: readonly StateOperation[] }[];
  readonly untilMs: number;
  againMs: number;
}

/**
 * The ticket clients' access to the members. Requests are sent in rounds, with one envelope per client. Rounds need
 * fewer sequences, which makes the simulation faster, and they put competing requests into the same batch.
 */
export class TicketCalls {
  private readonly unsent = new Map<string, Call[]>();
  private readonly sent = new Map<Digest, Sent>();
  private readonly authorities = new Map<string, Authority>();

  /** `publicKeys` maps each client id to its public key. */
  constructor(
    private readonly cluster: Cluster,
    private readonly random: Random,
    private readonly signer: StateSigner,
    private readonly publicKeys: ReadonlyMap<string, Uint8Array>,
  ) {}

  get nowMs(): number {
    return this.cluster.elapsedMs;
  }

  /** Makes a party submit the operators' approvals of each request, instead of the request itself. */
  actThrough(party: string, operators: Authority): void {
    this.authorities.set(party, operators);
  }

  /** Returns the tickets of a random member, which may be lagging. Returns undefined if that member is down. */
  sampleTickets(): TicketView | undefined {
    return this.random.pick(this.cluster.members).engine?.moduleView(sharedStateModule).tickets;
  }

  *wait(forMs: number): Acting {
    for (const untilMs = this.nowMs + forMs; this.nowMs < untilMs;) yield;
  }

  /** Queues a request for the next round without waiting for the response. */
  post(party: string, operation: TicketOperation): Readonly<Call> {
    const call = { operation, isOver: false };
    this.unsent.set(party, [...(this.unsent.get(party) ?? []), call]);
    return call;
  }

  /** Sends a request and waits for its result. Returns undefined if the outcome is unknown. */
  *call<Operation extends TicketOperation>(
    party: string,
    operation: Operation,
  ): Acting<Result<Operation['op']> | undefined> {
    const call = this.post(party, operation);
    while (!call.isOver) yield;
    return call.result as Result<Operation['op']> | undefined;
  }

  /** Retries a request in a new envelope until it gets a response or runs out of tries. */
  *callWithRetries<Operation extends TicketOperation>(
    party: string,
    operation: Operation,
    tries = 3,
  ): Acting<Result<Operation['op']> | undefined> {
    const result = yield* this.call(party, operation);
    return result !== undefined || tries === 1 ? result : yield* this.callWithRetries(party, operation, tries - 1);
  }

  /**
   * Passes a correct member's results to the waiting calls. False results from Byzantine members are not simulated
   * here, because the schedules with shared state already test them.
   */
  onResults({ envelope, results }: EnvelopeResults<Result>): void {
    const calls = this.sent.get(envelope)?.calls ?? [];
    this.sent.delete(envelope);
    const left = [...results];
    for (const { call, requests } of calls) {
      const own = left.splice(0, requests.length);
      const result =
        requests[0] === call.operation ? own[0] : own.map(resultOfChange).find((each) => each !== undefined);
      call.isOver = true;
      if (!this.random.chance(LOST_RATE)) call.result = result ?? undefined;
    }
  }

  /** Sends the new requests, and those that have had no response for a while, to one random member. */
  round(): void {
    const { cluster, random, sent, nowMs } = this;
    for (const [party, publicKey] of random.shuffled([...this.publicKeys])) {
      const operators = this.authorities.get(party);
      const calls = this.unsent
        .get(party)
        ?.map((call) => ({ call, requests: operators?.approve(call.operation) ?? [call.operation] }));
      if (calls === undefined) continue;
      const operations = calls.flatMap(({ requests }) => requests);
      const envelope = this.signer.sign({ kind: 'client', publicKey }, operations);
      sent.set(envelope.id, { envelope, calls, untilMs: nowMs + CALL_TIMEOUT_MS, againMs: nowMs });
    }
    this.unsent.clear();
    const reachable = cluster.members.filter(({ isUp }) => isUp);
    const member = reachable.length === 0 ? undefined : random.pick(reachable);
    for (const [id, each] of sent) {
      if (nowMs >= each.untilMs) this.onResults({ envelope: id, results: [] });
      else if (member !== undefined && nowMs >= each.againMs) {
        cluster.submit(member.index, each.envelope);
        each.againMs = nowMs + RETRY_MS;
      }
    }
  }
}
