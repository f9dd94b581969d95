import 'reflect-metadata';
import { genesisToJson } from '@concordat/protocol';
import * as aiSdk from '../frameworks/ai-sdk';
import * as langchain from '../frameworks/langchain';
import * as openaiAgents from '../frameworks/openai-agents';
import * as root from '../index';
import { ConcordatHealthIndicator, ConcordatModule } from '../nestjs';
import { connect as connectInBrowser } from '../swarm/connect-browser';
import { testApp } from '../test-kit';
import { HISTORY, StateLink } from '../testing/state-link';
import { MemoryTable, PAYMENT } from '../testing/ticket-scene';
import * as verifiers from '../verify';

// The frameworks are optional peers, and no call gets far enough to use them.
jest.mock('@langchain/core/messages', () => ({}), { virtual: true });
jest.mock(
  '@openai/agents-core/utils/internal',
  () => ({ prepareFunctionToolInput() {}, setFunctionToolPreparedInput() {} }),
  { virtual: true },
);

const SECRET = 'hunter2';
const UNKNOWN = { surplus: SECRET };
const ACTION = { kind: 'pay', arguments: PAYMENT };
const REQUEST = { ...ACTION, key: 'a' };
const SERVERS = { servers: 'http://127.0.0.1:32001', unverified: true };
const link = new StateLink();
const swarm = link.client();
const store = root.transactionStore(new MemoryTable());
afterAll(() => swarm.close());

/** The arguments before a call's options, or only their number if the call checks its options first. */
type Before = number | readonly unknown[];
/** A call without options has `all` of its arguments instead. */
type Row = Before | { readonly all: number };
type Functions<T> = { [Key in keyof T]: T[Key] extends (...args: never) => unknown ? Key : never }[keyof T];

class Tool {
  readonly name = 'pay';
  invoke(): void {}
  execute(): void {}
  _call(): void {}
}

/** The functions that the client passes on from other libraries, or does not document. None of them has options. */
const EXEMPT = [
  'admissionBytes',
  'epochTableFromJson',
  'genesisFromJson',
  'portablePrimitives',
  'verifierPrimitives',
  'sendPage',
] as const;
type Exempt = (typeof EXEMPT)[number];

/** Returns a test case for each function of an object. It does not compile unless `rows` has all of them. */
const callsOf = <T extends object>(
  owner: string,
  create: () => T | Promise<T>,
  rows: Record<Exclude<Functions<T> & string, Exempt>, Row>,
): [string, Row, (args: readonly unknown[]) => Promise<unknown>][] =>
  Object.entries<Row>(rows).map(([name, row]) => [
    `${owner}.${name}`,
    row,
    async (args) => {
      const target = await create();
      const result: unknown = Reflect.apply(Reflect.get(target, name) as () => unknown, target, args);
      return Symbol.asyncIterator in Object(result) ? await (result as AsyncGenerator).next() : result;
    },
  ]);

const APP = 'export const calls = { add: () => 1 };';
const CALLS = [
  ...callsOf('root', () => root, {
    ...{ connect: 0, requireApproval: [() => 1], withTicket: { all: 3 }, actionDigest: 0, askMembers: { all: 3 } },
    ...{ fileStore: { all: 1 }, postgresStore: { all: 1 }, sqliteStore: { all: 1 }, transactionStore: { all: 1 } },
    ...{ storedGrant: { all: 2 }, ticketLink: { all: 2 }, decisionText: { all: 1 }, changeRequest: { all: 2 } },
    ...{ getSwarmSecurityStatus: { all: 1 } },
  }),
  ...callsOf('verify', () => verifiers, {
    ...{ verifyDecision: 3, verifyDecisionText: 3, verifyBallot: 3, verifyBallotText: 3, verifyBallotPaper: 3 },
    ...{ verifyEvidence: 3, verifyEvidenceText: 3, verifyEvidenceBytes: 3, verifyReceipt: 3, verifyGrant: 4 },
    ...{ verifySwarmKey: 3, verifyCompactDecision: 4, verifyCheckpointProof: 4, verifySwarmSignedText: 4 },
    ...{ verifySwarmShares: 4, verifySuccession: 3, verifySuccessionText: 3, verifyEntry: 4, verifyLogFile: 4 },
    ...{ verifyEpochChain: 2, fetchEpochChain: 3, verifySwarmPart: { all: 4 }, verifyBatch: { all: 4 } },
    ...{ verifyKeyProof: { all: 3 }, parseExactly: { all: 1 }, readLogText: { all: 1 } },
  }),
  ...callsOf('browser', () => ({ connect: connectInBrowser }), { connect: 0 }),
  ...callsOf('swarm', () => swarm, {
    ...{ propose: 1, decide: 1, decision: 1, watch: 0, events: 1, call: 2, confirmedEpoch: 0, status: 0, why: 1 },
    ...{ getSwarmSecurityStatus: 0, relayVote: 1, app: { all: 1 }, close: { all: 0 } },
  }),
  ...callsOf('state', () => swarm.state, {
    ...{ get: 1, list: 1, put: 2, create: 2, update: 3, delete: 1, deletePrefix: 1, txn: 1, watch: 1, changes: 2 },
    ...{ lease: 1, grant: 1, revoke: 1, lock: 1, withLock: 2, elect: 2, semaphore: 2, acquire: 2, holders: 1 },
    ...{ setLimits: 1, setNamespace: 2, close: { all: 0 } },
  }),
  ...callsOf('lease', async (): Promise<Omit<root.HeldLease, 'leftMs'>> => swarm.state.lease(9_000), { revoke: 0 }),
  ...callsOf('lock', async (): Promise<Omit<root.HeldLock, 'leftMs'>> => swarm.state.semaphore('a', 9), { release: 0 }),
  ...callsOf('tickets', () => swarm.tickets, {
    ...{ request: 1, argumentsOf: 1, awaitApproval: 1, get: 1, find: 2, equal: 1, rejections: 1, list: 1 },
    ...{ wait: 1, watch: 0, vote: 2, revoke: 1, start: 2, finish: 2, receipt: 1, setPolicy: 1, setBudget: 2 },
    ...{ restartBudget: 1, halt: 1, resume: 1, policy: 1, policies: 0, budgets: 0, halts: 0 },
  }),
  ...callsOf('ballots', () => swarm.ballots, { open: 1, vote: 2, outcome: 1 }),
  ...callsOf('changes', () => swarm.changes, {
    ...{ list: 0, get: 1, approve: 1, prepare: 1, submit: 1, withdraw: 1, submitWithdrawal: 1, watch: 0 },
    of: { all: 1 },
  }),
  ...callsOf('clients', () => swarm.clients, {
    ...{ get: 1, getMany: 1, list: 1, quotas: 1, admit: 1, invite: 2, withdrawInvitations: 2, revoke: 1 },
    ...{ replaceKey: 2, free: 1, setShare: 2, setAccess: 1, proveKey: { all: 1 } },
  }),
  ...callsOf('apps', () => swarm.apps, { deploy: 2, rollback: 1, pause: 1, resume: 1, remove: 1, list: 0, get: 1 }),
  ...callsOf('app', () => swarm.app('a'), { call: 2, query: 2, watch: 1 }),
  ...callsOf('MemoryAppStore', () => new root.MemoryAppStore(), {
    ...{ call: 2, query: 2, get: { all: 1 }, put: { all: 2 }, delete: { all: 1 }, list: [''] },
  }),
  ...callsOf('test kit', () => ({ testApp }), { testApp: 1 }),
  ...callsOf('testApp', () => testApp(APP, { quiet: true }), { call: 2, query: 2, deploy: [APP], as: { all: 1 } }),
  ...callsOf('ConcordatModule', () => ConcordatModule, { forRoot: 0, forRootAsync: 0 }),
  ...callsOf('health', () => new ConcordatHealthIndicator(swarm), { isHealthy: 1 }),
  ...callsOf('ai-sdk', () => aiSdk, { requireApproval: [new Tool()], waitForVotes: 2 }),
  ...callsOf('langchain', () => langchain, { requireApproval: [new Tool()], waitForVotes: 2 }),
  ...callsOf('openai-agents', () => openaiAgents, { requireApproval: [new Tool()], waitForVotes: 1 }),
  ...callsOf(
    'returned',
    () => ({
      ask: root.askMembers({ request: jest.fn() }, 'test'),
      ticketed: root.withTicket(swarm, { kind: 'pay', store }, () => 1),
      method: swarm.app('a').calls['add'] as () => unknown,
    }),
    { ask: 2, ticketed: 2, method: 1 },
  ),
];

const filled = (before: Before): readonly unknown[] => (typeof before === 'number' ? Array(before).fill({}) : before);

async function failureOf(call: () => unknown): Promise<string> {
  try {
    await call();
    return 'no error';
  } catch (thrown) {
    const { message } = thrown as Error;
    return message.includes(SECRET) ? 'the error contains a value' : message;
  }
}

it.each(CALLS)('%s rejects what it would ignore', async (_, row, call) => {
  const failure = (...args: readonly unknown[]): Promise<string> => failureOf(() => call(args));
  if (typeof row === 'object' && 'all' in row) {
    expect(await failure(...filled(row.all), UNKNOWN)).toContain('too many arguments');
    return;
  }
  expect(await failure(...filled(row), UNKNOWN)).toMatch(/surplus: unknown option|has no option "surplus"/);
  expect(await failure(...filled(row), 17)).toContain('must be an object');
  expect(await failure(...filled(row), {}, SECRET)).toContain('too many arguments');
});

it('the table has every exported function', () => {
  const modules = { root, verify: verifiers, 'ai-sdk': aiSdk, langchain, 'openai-agents': openaiAgents };
  const functions = Object.entries(modules).flatMap(([owner, exported]) =>
    Object.keys(exported)
      .filter((name) => /^[a-z]/.test(name) && !EXEMPT.includes(name as Exempt))
      .map((name) => `${owner}.${name}`),
  );
  expect(CALLS.map(([name]) => name)).toEqual(expect.arrayContaining(functions));
});

const { state, tickets, clients, changes } = swarm;
const POLICY = {
  name: 'p',
  kinds: ['pay'],
  requesters: 'anybody',
  approvers: [],
  rule: 0,
  executors: [String(state.id)],
} as const;
const verifying = [HISTORY.genesis, verifiers.verifierPrimitives('ed25519')] as const;

it.each<[string, (more: object) => unknown]>([
  ['a pin', (more) => verifiers.verifyEpochChain(...verifying, { pin: { epoch: 0, ...more } })],
  [
    'an intended action',
    (more) => verifiers.verifyGrant({}, { ...ACTION, executor: '', nowMs: 0, ...more }, ...verifying),
  ],
  ['a known swarm', (more) => verifiers.verifyKeyProof({}, more as never, verifying[1])],
  ['broker files', (more) => root.connect({ ...SERVERS, brokerFiles: more })],
  [
    'a member',
    (more) =>
      root.connect({
        members: [{ nodeId: 'a', url: SERVERS.servers, ...more }],
        genesis: genesisToJson(HISTORY.genesis),
      }),
  ],
  ['a transaction', (more) => state.txn(more)],
  ['a condition', (more) => state.txn({ if: [{ key: 'k', revision: 1, ...more }] })],
  ['a step', (more) => state.txn({ then: [{ op: 'put', key: 'k', value: '', ...more }] })],
  ['limits', (more) => state.setLimits(more)],
  ['a ticket request', (more) => tickets.request({ ...REQUEST, ...more })],
  ['an awaited request', (more) => tickets.awaitApproval({ ...REQUEST, ...more })],
  ['the action of find', (more) => tickets.find('pay', 'a', { action: { arguments: 1, ...more } })],
  ['the action of equal', (more) => tickets.equal({ ...ACTION, ...more })],
  ['a start', (more) => tickets.start(1, { ...ACTION, store: 's', ...more })],
  ['an end', (more) => tickets.finish(1, { outcome: 'done', ...more })],
  ['a ticket filter', (more) => tickets.list(more)],
  ['the target of a halt', (more) => tickets.halt({ kind: 'pay', ...more })],
  ['a policy', (more) => tickets.setPolicy({ ...POLICY, ...more })],
  ['an approver', (more) => tickets.setPolicy({ ...POLICY, approvers: [{ id: String(state.id), ...more }] })],
  ['the options of withTicket', (more) => root.withTicket(swarm, { kind: 'pay', store, ...more }, () => 1)],
  ['a client filter', (more) => clients.list(more)],
  ['a quota filter', (more) => clients.quotas(more)],
  ['a share', (more) => clients.setShare('node-0', more)],
  ['access rules', (more) => clients.setAccess(more)],
  ['a change', (more) => changes.prepare({ kind: 'leave', node_id: 'node-0', ...more } as never)],
])('rejects an unknown field in %s', async (_, call) => {
  expect(await failureOf(() => call(UNKNOWN))).toContain('surplus');
});

it.each<[string, (value: never) => unknown]>([
  ['a transaction', (value) => state.txn(value)],
  ['limits', (value) => state.setLimits(value)],
  ['a ticket filter', (value) => tickets.list(value)],
  ['a share', (value) => clients.setShare('node-0', value)],
  ['access rules', (value) => clients.setAccess(value)],
  ['known heads', (value) => verifiers.verifyEntry({}, ...verifying, value)],
])('rejects a number in place of %s', async (_, call) => {
  expect(await failureOf(() => call(17 as never))).toMatch(/must be an (object|array)/);
});
