import { ATTACKS, delayProposals, type MessageFilter, type StolenKey } from '@concordat/lab';
import { type Envelope, envelopesIn } from '@concordat/protocol';
import { until } from '@concordat/until';
import { PeerBus } from '../../../../apps/consensus-node/src/peers/peer-bus';
import type { Swarm } from '../../../../e2e/src/testing/swarm';
import { type ConnectClient, VALUE } from '../measured-swarm';
import type { BatchRule } from './faulty-batches';
import { FAULTY, faultyKeyIn, relay } from './stolen-member';

/** The means of an attacker outside the faulty member's process. */
export interface Attacker {
  readonly swarm: Swarm;
  readonly connectClient: ConnectClient;
  readonly key: StolenKey;
}

/** An action that is repeated while the attack lasts. */
export interface Repeated {
  readonly everyMs: number;
  readonly act: () => void;
  /** Returns counts that stay at 0 if the action has no effect. */
  readonly evidence: () => Readonly<Record<string, number>>;
}

/** The behaviour of the faulty member. */
export interface Strategy {
  readonly batches?: BatchRule;
  /** Drops or delays the member's messages at the broker. */
  readonly filter?: MessageFilter;
  /** The delay of HTTP calls. If it is set, all HTTP clients start at the faulty member. */
  readonly httpDelayMs?: number;
  /** True if the member has each honest PBFT leader replaced after its term, and so leads in every rotation. */
  readonly endsTerms?: boolean;
  /** True if the attack mainly takes CPU time. On shared cores, its result has no target. */
  readonly isFlood?: boolean;
  readonly prepare?: (attacker: Attacker) => Promise<Repeated>;
}

const SOURCES = { random: Math.random, nowMs: () => performance.now() };
const LISTED = { prefix: 'listed/', count: 1_000 };

async function relayOldDeployment({ swarm, connectClient, key }: Attacker): Promise<Repeated> {
  const { bus, subjects } = key.swarm;
  const deploymentIn = (bytes: Uint8Array): Envelope | undefined => {
    const message = key.swarm.read(bytes);
    return message && envelopesIn(message).find((envelope) => Buffer.from(envelope.bytes).includes('"deploy_app"'));
  };
  let seen: Envelope | undefined;
  const recording = bus.subscribe(subjects.allConsensus, (bytes) => (seen ??= deploymentIn(bytes)));
  await bus.flush();
  const operator = await connectClient({ privateKey: swarm.operator.privateKey });
  await operator.apps.deploy('old', 'export const calls = { run: () => 1 };', { callers: 'anybody' });
  const deployment = await until('the deployment is recorded', () => seen);
  recording.unsubscribe();
  let relays = 0;
  bus.subscribe(subjects.consensus(FAULTY, 'requests'), (bytes) => {
    if (key.sent > 0 && deploymentIn(bytes) !== undefined) relays++;
  });
  return { everyMs: 200, act: () => relay(key, [deployment]), evidence: () => ({ 'valid relays': relays }) };
}

async function floodReadRounds({ swarm, connectClient, key }: Attacker): Promise<Repeated> {
  const { subjects, swarmId, committee } = key.swarm;
  const signingKey = faultyKeyIn(swarm.folder);
  const identity = { nodeId: FAULTY, swarmId, keys: { in: () => signingKey } };
  const bus = new PeerBus(key.swarm.bus, { identity, committee: () => committee });
  const { state } = await connectClient();
  await Promise.all(Array.from({ length: LISTED.count }, (_, index) => state.put(`${LISTED.prefix}${index}`, VALUE)));
  const question = { nonce: '1'.repeat(64), reads: [{ op: 'list', prefix: LISTED.prefix }] };
  const round = Buffer.from(JSON.stringify({ epoch: 0, questions: Array<unknown>(32).fill(question) }));
  let answered = 0;
  const act = (): void => {
    for (const { name } of swarm.members.slice(1))
      bus.request(subjects.api('state.attest', name), round, { timeoutMs: 5_000 }).then(
        ({ error }) => error === undefined && answered++,
        // Members need not respond to a flood.
        () => undefined,
      );
  };
  return { everyMs: 25, act, evidence: () => ({ 'answered rounds': answered }) };
}

const slowResponses = (delayMs: number): Strategy => ({
  filter: (direction, subject) => (direction === 'out' && subject.startsWith('_INBOX') ? delayMs : 0),
  httpDelayMs: delayMs,
});

/** The strategies by name. A backlog is refilled whenever the faulty member proposes. */
export const STRATEGIES: Readonly<Record<string, Strategy>> = {
  // Announces its own requests, and orders only the oldest one.
  'own-backlog': {
    batches: { envelopes: 1, backlog: { envelopes: 1_000, step: 100, requestsEach: 1 } },
    filter: delayProposals(50),
  },
  // Delays each proposal by 0.9 of the engine's timeout.
  'delay-timeout': { filter: ATTACKS['slow-leader'].networkFault(1, SOURCES) },
  'delay-100': { filter: delayProposals(100) },
  'delay-20': { filter: delayProposals(20) },
  'ends-terms': { filter: delayProposals(100), endsTerms: true },
  'small-batches': { batches: { envelopes: 1 } },
  // Fills its batches from a backlog, and holds other requests back.
  'colluding-clients': {
    batches: { envelopes: 5, backlog: { envelopes: 10, step: 10, requestsEach: 100 }, holdMs: 400 },
  },
  // Keeps the backups busy with full batches, because they then allow it more time for the other requests.
  'busy-backups': {
    batches: { envelopes: 12, backlog: { envelopes: 10, step: 10, requestsEach: 80 }, holdMs: 100 },
    isFlood: true,
  },
  'old-deployment': { filter: ATTACKS.partition.networkFault(1, SOURCES), prepare: relayOldDeployment },
  'read-flood': { prepare: floodReadRounds, isFlood: true },
  'responses-2500': slowResponses(2_500),
  'responses-100': slowResponses(100),
};
