import { createClientSigner, nativeHash, signatureSuite } from '@concordat/crypto';
import type { NatsBus } from '@concordat/nats';
import { millis, subjectsOf, swarmId } from '@concordat/protocol';
import { until } from '@concordat/until';
import type { Swarm } from './swarm';

/** The size of the load that the clients generate. */
export interface SignedLoad {
  /** The number of clients. Each has one envelope in flight. */
  readonly clients: number;
  readonly envelopesPerClient: number;
  readonly requestsPerEnvelope: number;
  readonly valueBytes: number;
}

interface Answered {
  readonly status?: string;
  readonly first_proposal_id?: string;
  readonly error?: { readonly code: string };
}

const suite = signatureSuite('ed25519');
/** How long one envelope may wait for its decision. */
const DECISION_TIMEOUT_MS = 90_000;

/**
 * Proposes envelopes of many requests from clients with their own keys, and waits until all are decided. Returns the id
 * of the first proposal.
 */
export async function proposeMany(swarm: Swarm, bus: NatsBus, load: SignedLoad): Promise<string> {
  const { clients, envelopesPerClient, requestsPerEnvelope, valueBytes } = load;
  const subject = subjectsOf(swarm.genesis.swarm).api('submit');
  const value = new TextEncoder().encode(JSON.stringify('x'.repeat(valueBytes - 2)));
  const run = async (): Promise<string> => {
    const { privateKey } = suite.generate();
    const signer = createClientSigner({
      suite,
      privateKey,
      hash: nativeHash,
      swarmId: swarmId(nativeHash, swarm.genesis),
    });
    let first = '';
    for (let n = 0; n < envelopesPerClient; n++) {
      const expiresAt = millis(Date.now() + DECISION_TIMEOUT_MS);
      const request = {
        value,
        category: 'general',
        priority: 'normal',
        proposer: '',
        metadata: new Uint8Array(0),
      } as const;
      const { bytes } = signer.signEnvelope({
        firstNonce: BigInt(n * requestsPerEnvelope + 1),
        requests: Array.from({ length: requestsPerEnvelope }, () => ({ ...request, expiresAt })),
      });
      const answer = await until(
        'an envelope is taken and decided',
        async () => {
          const reply = await bus.request(subject, bytes, { timeoutMs: DECISION_TIMEOUT_MS + 5_000 });
          const response = JSON.parse(Buffer.from(reply.bytes).toString('utf8')) as Answered;
          // On a busy machine a member may briefly miss heartbeats or be overloaded. It has not accepted the envelope, so
          // retry.
          return ['NO_QUORUM', 'OVERLOADED'].includes(response.error?.code ?? '') ? undefined : response;
        },
        DECISION_TIMEOUT_MS,
      );
      if (answer.status !== 'decided') throw new Error(`not decided: ${JSON.stringify(answer).slice(0, 300)}`);
      first ||= answer.first_proposal_id ?? '';
    }
    return first;
  };
  const [first] = await Promise.all(Array.from({ length: clients }, run));
  if (first === undefined) throw new Error('no clients');
  return first;
}
