import { connect } from '@concordat/client';
import { readAnswer, retryOverloads } from '@concordat/client/internal';
import { createClientSigner, nativeHash, signatureSuite } from '@concordat/crypto';
import {
  asciiBytes,
  type Genesis,
  genesisToJson,
  millis,
  type Request,
  subjectsOf,
  swarmId,
} from '@concordat/protocol';
import { type NatsConnection } from 'nats';
import { type LoadClient } from './closed-loop';
import { valueText, type Scenario } from './scenarios';

const ANSWER_TIMEOUT_MS = 30_000;
const LIFETIME_MS = 60_000;
const VALUES = 512;

/** The request values. They are generated in advance, so that generating them is not measured. */
const values = Array.from({ length: VALUES }, (_, n) => valueText(n));
const valueBytes = values.map(asciiBytes);

/** Creates the scenario's clients, which share one NATS connection. */
export function createLoadClients(scenario: Scenario, genesis: Genesis, connection: NatsConnection): LoadClient[] {
  return Array.from({ length: scenario.clients }, (_, index) =>
    scenario.signed ? signedClient(scenario, genesis, connection, index) : gatewayClient(genesis, connection),
  );
}

/** Creates concurrent callers that share one TypeScript client, as the tasks of an agent would. */
export async function createCallers(
  { signed, clients }: Scenario,
  genesis: Genesis,
  servers: readonly string[],
): Promise<LoadClient[]> {
  const swarm = await connect({
    servers,
    swarm: genesis.swarm,
    ...(signed ? { genesis: genesisToJson(genesis) } : { unverified: true }),
  });
  const parsed = values.map((text): unknown => JSON.parse(text));
  let sent = 0;
  return Array.from({ length: clients }, () => ({ send: () => swarm.decide(parsed[sent++ % VALUES]).then(() => 1) }));
}

/** Creates a client that sends unsigned proposals. A gateway signs each proposal, and responds when it is decided. */
function gatewayClient({ swarm }: Genesis, connection: NatsConnection): LoadClient {
  const decide = deciding(connection, swarm, 'propose');
  const payloads = values.map((value) => asciiBytes(`{"value":${value},"wait":true}`));
  let sent = 0;
  return {
    async send() {
      await decide(payloads[sent++ % VALUES]);
      return 1;
    },
  };
}

/**
 * Creates a client with a new key that signs each envelope just before sending it. The `submit` endpoint responds when
 * the whole envelope is decided.
 */
function signedClient(scenario: Scenario, genesis: Genesis, connection: NatsConnection, index: number): LoadClient {
  const decide = deciding(connection, genesis.swarm, 'submit');
  const suite = signatureSuite(genesis.table.signatureScheme);
  const id = swarmId(nativeHash, genesis);
  const signer = createClientSigner({ suite, privateKey: suite.generate().privateKey, hash: nativeHash, swarmId: id });
  let nonce = 1;
  return {
    async send() {
      const firstNonce = BigInt(nonce);
      const requests = Array.from({ length: scenario.envelopeSize }, (_, i) => requestOf(index * 31 + nonce + i));
      nonce += requests.length;
      const { bytes } = signer.signEnvelope({ firstNonce, requests });
      await decide(bytes);
      return requests.length;
    },
  };
}

function requestOf(n: number): Request {
  return {
    value: valueBytes[n % VALUES] ?? new Uint8Array(0),
    category: 'general',
    priority: 'normal',
    proposer: '',
    metadata: new Uint8Array(0),
    expiresAt: millis(Date.now() + LIFETIME_MS),
  };
}

/**
 * Returns a function that sends a payload and waits for its decision. After an OVERLOADED response, the function pauses
 * and sends the same payload again, by the rules of the real client. The pause counts as latency.
 */
function deciding(
  connection: NatsConnection,
  swarm: string,
  endpoint: 'propose' | 'submit',
): (payload: Uint8Array | undefined) => Promise<void> {
  const subject = subjectsOf(swarm).api(endpoint);
  return (payload) =>
    retryOverloads(ANSWER_TIMEOUT_MS, undefined, async (timeout = ANSWER_TIMEOUT_MS) => {
      const { headers, data: bytes } = await connection.request(subject, payload, { timeout });
      const error = headers?.has('Nats-Service-Error') && {
        status: Number(headers.get('Nats-Service-Error-Code')),
        message: headers.get('Nats-Service-Error'),
      };
      const { status } = readAnswer(endpoint, { bytes, ...(error && { error }) }) as { readonly status?: unknown };
      if (status !== 'decided') throw new Error(`the response has status ${String(status)}`);
    });
}
