import {
  asciiBytes,
  signMessage,
  type Authentic,
  type Digest,
  type MemberIndex,
  type Priority,
  type Sequence,
  type View,
} from '@concordat/protocol';
import { othersOf, type Adversary, type AdversaryTools } from '../adversaries/adversary';
import { quickHash, Random, START, Workload } from '../index';
import { packetOf } from '../world/packet';
import { STEADY, type SteadyLoad } from './steady-load';

/** Creates a valid envelope with this number of requests, from a client that colludes with the faulty member. */
export type ColludingClient = (count: number, priority?: Priority, valueBytes?: number) => Authentic;
export type Collusion = (tools: AdversaryTools, client: ColludingClient) => Adversary;

/** The faulty member's own engine never gives up on a view. */
export const PATIENT = { phaseTimeoutMs: 3_600_000 };

export function colludingClient({ cluster: { signatures } }: SteadyLoad): ColludingClient {
  const workload = new Workload(quickHash, new Random(99), signatures, START, STEADY.workload);
  const { signer, requests } = workload.ofClient(0, { text: 'padding' });
  let firstNonce = 1n;
  return (count, priority = 'normal', valueBytes = 0) => {
    const shape = { priority, ...(valueBytes > 0 && { value: asciiBytes(JSON.stringify('x'.repeat(valueBytes))) }) };
    const repeated = Array.from({ length: count }, () => requests.map((each) => ({ ...each, ...shape }))).flat();
    const envelope = signatures.signEnvelope({ signer, firstNonce, requests: repeated });
    firstNonce += BigInt(count);
    return envelope as Authentic;
  };
}

/** Sends envelopes to these members, as the faulty member. */
export function relay(tools: AdversaryTools, to: readonly MemberIndex[], ...envelopes: Authentic[]): void {
  const draft = { kind: 'requests', view: 0 as View, sequence: 0 as Sequence, envelopes } as const;
  const packet = packetOf(signMessage(tools.signer, draft));
  for (const member of to) tools.transmit(member, packet);
}

/** Relays a backlog of full batches to each honest leader, and only its end to the backups, whose timers then run. */
export const hidesBacklog =
  (batches: number): Collusion =>
  (tools, client) => {
    let leader = tools.self;
    let last: Authentic | undefined;
    return {
      config: PATIENT,
      divert: (message) => [message],
      observe({ kind, sender }) {
        if ((kind !== 'prePrepare' && kind !== 'proposal') || sender === leader) return;
        leader = sender;
        for (let count = 0; count < batches; count++) relay(tools, [leader], client(tools.config.batchSize));
        last = client(1);
      },
      act() {
        if (last !== undefined) relay(tools, othersOf(tools), last);
        last = undefined;
      },
    };
  };

/** Relays full batches only to the victim, from which each honest leader must then fetch them. */
export const plantsBacklog =
  (victim: number): Collusion =>
  (tools, client) => {
    let isDue = false;
    return {
      config: PATIENT,
      divert: (message) => [message],
      observe({ kind, sender }) {
        if (kind === 'prePrepare' || kind === 'proposal') isDue = sender !== victim && sender !== tools.self;
      },
      act() {
        if (!isDue) return;
        for (let count = 0; count < 4; count++) relay(tools, [victim as MemberIndex], client(tools.config.batchSize));
      },
    };
  };

/** Keeps `batches` full batches of its own envelopes waiting at all members, whenever another member leads. */
export const floods =
  (batches: number, requestsEach: number, priority: Priority): Collusion =>
  (tools, client) => {
    const waiting = new Set<Digest>();
    return {
      config: PATIENT,
      divert: (message) => [message],
      observe(message) {
        if ((message.kind !== 'prePrepare' && message.kind !== 'proposal') || message.sender === tools.self) return;
        for (const { id } of message.batch?.envelopes ?? []) waiting.delete(id);
        const length = (batches * tools.config.batchSize) / requestsEach - waiting.size;
        const added = Array.from({ length }, () => client(requestsEach, priority));
        for (const { id } of added) waiting.add(id);
        if (length > 0) relay(tools, othersOf(tools), ...added);
      },
    };
  };

/** Also requests a view change as soon as another PBFT member leads, so that each honest leader gets only its term. */
export const endingTerms =
  (strategy: Collusion): Collusion =>
  (tools, client) => {
    const adversary = strategy(tools, client);
    let view = 0 as View;
    return {
      ...adversary,
      divert(message, to) {
        if (message.kind === 'status') view = message.view;
        return adversary.divert(message, to);
      },
      steer(event, leads) {
        if (leads()) return adversary.steer?.(event, leads) ?? [event];
        const { at, clock } = event;
        return event.kind === 'timer' ? [event, { kind: 'giveUp', view, at, clock }] : [event];
      },
    };
  };
