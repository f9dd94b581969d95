import { dirname } from 'node:path';
import { createClientSigner, nativeHash, signatureSuite } from '@concordat/crypto';
import type { StolenKey } from '@concordat/lab';
import type { Authentic, Envelope, MemberIndex, Millis, Request } from '@concordat/protocol';
import type { Pool } from '../../../../libs/core/consensus/src/pool';
import { relay, stealKey } from './stolen-member';

/** How the faulty leader chooses its batches. */
export interface BatchRule {
  /** The number of envelopes in a batch. The oldest go first. */
  readonly envelopes: number;
  /** The envelopes that the leader keeps waiting at all members, and the most that it adds with one proposal. */
  readonly backlog?: { readonly envelopes: number; readonly step: number; readonly requestsEach: number };
  /** How long the leader passes over the envelopes of honest clients. */
  readonly holdMs?: number;
}

/** The signal that starts the attack in the faulty member. */
export const BEGIN_SIGNAL = 'SIGUSR2';
/** The faulty member logs this line for each batch that omits a waiting envelope of an honest client. */
export const OMITTED = 'attack: omitted an honest envelope';

const LIFETIME_MS = 100_000;

/** Returns a function that signs the next envelope of a colluding client. */
function colludingClient({ swarm }: StolenKey): (requests: number) => Envelope {
  const suite = signatureSuite(swarm.genesis.table.signatureScheme);
  const { privateKey } = suite.generate();
  const signer = createClientSigner({ suite, privateKey, hash: nativeHash, swarmId: swarm.swarmId });
  let nonce = 1n;
  return (requests) => {
    const request: Request = {
      category: 'general',
      priority: 'normal',
      proposer: '',
      expiresAt: (Date.now() + LIFETIME_MS) as Millis,
      value: Buffer.from('1'),
      metadata: new Uint8Array(0),
    };
    const envelope = signer.signEnvelope({ firstNonce: nonce, requests: Array<Request>(requests).fill(request) });
    nonce += BigInt(requests);
    return envelope;
  };
}

function faultyTake(key: StolenKey, { envelopes, backlog, holdMs = 0 }: BatchRule): Pool['take'] {
  const sign = colludingClient(key);
  const own = new WeakSet<Envelope>();
  const dueMs = new WeakMap<Envelope, number>();
  return function take(this: Pool, sequence) {
    const nowMs = performance.now();
    const waiting = this.all().flatMap(({ envelope }): Envelope[] =>
      this.proposedAt(envelope.id) === undefined ? [envelope] : [],
    );
    const honest = waiting.filter((envelope) => !own.has(envelope));
    for (const envelope of honest) if (!dueMs.has(envelope)) dueMs.set(envelope, nowMs + holdMs);
    if (backlog !== undefined) {
      const length = Math.min(backlog.step, backlog.envelopes - (waiting.length - honest.length));
      const added = Array.from({ length }, () => sign(backlog.requestsEach));
      for (const envelope of added) {
        own.add(envelope);
        this.takeOver(envelope as Authentic, 0 as MemberIndex);
      }
      if (added.length > 0) relay(key, added);
      waiting.push(...added);
    }
    const batch = waiting.filter((envelope) => (dueMs.get(envelope) ?? nowMs) <= nowMs).slice(0, envelopes);
    for (const envelope of batch) this.noteProposed(envelope, sequence);
    if (honest.some((envelope) => !batch.includes(envelope))) console.log(OMITTED);
    return batch;
  };
}

/** Runs in the faulty member. After `BEGIN_SIGNAL`, both engines fill their batches by the rule. */
export function corruptBatches(poolClass: typeof Pool, rule: BatchRule): void {
  const { GENESIS_FILE: genesisFile = '', NATS_URL: natsUrl = '' } = process.env;
  const connecting = stealKey(dirname(genesisFile), natsUrl);
  process.once(BEGIN_SIGNAL, () => {
    void connecting.then((key) => (poolClass.prototype.take = faultyTake(key, rule)));
  });
}
