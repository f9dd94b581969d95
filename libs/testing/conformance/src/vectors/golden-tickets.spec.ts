import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ticketReceipt } from '@concordat/client/internal';
import { type TicketReceipt, verifyGrant, verifyReceipt } from '@concordat/client/verify';
import { Ledger, resultsOf } from '@concordat/consensus';
import { createEd25519Suite, createExecutionVerifier, nativeHash as hash, verifierPrimitives } from '@concordat/crypto';
import { sharedStateModule, STANDARD_MODULES } from '@concordat/modules';
import {
  clientId,
  createBatch,
  encodeEnvelopeBody,
  envelopeBodyHash,
  envelopeSigningBytes,
  Epochs,
  fromHex,
  genesisFromJson,
  genesisToJson,
  nodeId,
  assembleEnvelope,
  swarmId as idOf,
  toBase64Url,
  view,
  type Envelope,
  type Millis,
  type Sequence,
  type Signer,
} from '@concordat/protocol';
import {
  argumentsDigest,
  attestedBytes,
  canonicalArguments,
  encodeStateRequest,
  resultDigest,
  type StateRequest,
  type Ticket,
} from '@concordat/shared-state';
import { GoldenSwarm } from '../fuzz/golden-swarm';

/*
 * Golden results, digests and a receipt (Spec §15), for implementations in other languages that execute the log or
 * verify receipts. After a deliberate format change, run: UPDATE_GOLDEN=1 npx jest golden-tickets
 */
const LIBS = join(__dirname, '../../../..');
const GOLDEN = join(LIBS, 'core/protocol', 'golden');
const FILE = join(LIBS, 'testing/conformance', 'golden', 'tickets.json');
const read = (...path: string[]): unknown => JSON.parse(readFileSync(join(...path), 'utf8'));

const signers = new GoldenSwarm(GOLDEN, 'genesis.json');
const keys = read(GOLDEN, 'keys.json') as { fields: { public_key: string }[] };
/** Each party's index in `keys.json`. The members' keys serve as client keys. */
const PARTIES = { agent: 0, ann: 1, bob: 2, payer: 3, operator: 4 } as const;
type Party = keyof typeof PARTIES;
const keyOf = (party: Party): Uint8Array => fromHex(keys.fields[PARTIES[party]]?.public_key ?? '');
const id = (party: Party): string => clientId(hash, keyOf(party));

const first = genesisFromJson((read(GOLDEN, 'genesis.json') as { fields: unknown }).fields);
const members = first.table.members.map((member) => ({ ...member, protocol: 2 }));
const genesis = { ...first, table: { ...first.table, members, operators: [keyOf('operator')] } };
const [swarmId, epochs] = [idOf(hash, genesis), new Epochs(hash, genesis.table)];
const committee = epochs.at(1 as Sequence);
const START_MS = 1_800_000_000_000;

const PAYMENT = { invoice: 17, amount: 90 };
const DEEDS = [
  { kind: 'pay', resource: 'bank', salt: '', value: PAYMENT },
  { kind: 'pay', resource: 'bank', salt: 'sixteen letters!', value: PAYMENT },
  { kind: 'a', resource: '', salt: '', value: null },
  { kind: 'a', resource: 'é"', salt: '', value: { '\ufb33': [1e-7, 0.5, -(2 ** 53 - 1)], '\u{1f600}': '\n\u0001\\/' } },
].map(({ value, ...rest }) => {
  const action = { ...rest, arguments: canonicalArguments(value) };
  return { ...action, value, digest: argumentsDigest(hash, action) };
});
const [digest = '', salted = ''] = DEEDS.map((action) => action.digest);
const RESULT = { text: '{"paid":true}', digest: resultDigest(hash, '{"paid":true}') };

const BARE = { op: 'ask', kind: 'pay', key: 'invoice-17', resource: 'bank', cost_max: 100 } as const;
const ASK = { ...BARE, arguments: canonicalArguments(PAYMENT) } as const;
const VOTE = { op: 'vote', ticket: 3, digest, cost_max: 100, approve: true } as const;
const START = { op: 'start', ticket: 3, kind: 'pay', resource: 'bank', digest, cost: 90, store: 'disk' } as const;
const EXPIRE = { op: 'expire_tickets', tickets: [[3, 6]] } as const;
const POLICY: StateRequest = {
  op: 'set_policy',
  ...{ name: 'payments', kinds: ['pay'], requesters: 'anybody', rule: 'majority', budget: 'money' },
  ...{ approvers: [{ id: id('ann'), name: 'Ann' }, { id: id('bob') }], executors: [id('payer')] },
  ...{ exclusive: true, settle_ms: 5000, halt_after: 1 },
};

type Step = readonly [description: string, by: Party | `n${number}`, ...requests: StateRequest[]];
const LOG: readonly Step[] = [
  ['A budget and a policy.', 'operator', { op: 'set_budget', name: 'money', limit: 250, window_ms: 60_000 }, POLICY],
  ['Ticket 3, asked for twice, and once for another cost.', 'agent', ASK, ASK, { ...ASK, cost_max: 9000 }],
  ['A vote on another digest, and one that counts.', 'ann', { ...VOTE, digest: salted }, { ...VOTE, reason: 'due' }],
  ['The second vote grants it.', 'bob', VOTE],
  ['It starts, and for no other store.', 'payer', START, { ...START, store: 'other' }],
  ['A caller without a key keeps its arguments out of the log.', 'n3', { ...BARE, key: 'hidden', digest: salted }],
  ['One member says that the time of ticket 3 has passed.', 'n0', EXPIRE],
  ['A second one does: it is unsure, and its kind is halted.', 'n2', EXPIRE, { op: 'list_halts' }],
  ['No new ticket is asked for.', 'agent', { ...ASK, key: 'invoice-18' }],
  [
    'Its executor settles it.',
    'payer',
    { op: 'finish', ticket: 3, outcome: 'done', cost: 90, result: RESULT.digest },
    { op: 'list_budgets' },
  ],
  [
    'The halt ends, and ticket 7.',
    'operator',
    { op: 'resume', scope: 'kind', name: 'pay' },
    { op: 'revoke_ticket', ticket: 7 },
  ],
];

function envelopeOf(sequence: number, [, by, ...requests]: Step): Envelope {
  const isClient = by in PARTIES;
  const signer: Signer = isClient
    ? { kind: 'client', publicKey: keyOf(by as Party) }
    : { kind: 'gateway', nodeId: nodeId(by), acceptedView: view(0) };
  const common = { category: 'state', priority: 'normal', proposer: '', metadata: new Uint8Array(0) } as const;
  const expiresAt = (START_MS + 60_000) as Millis;
  const body = {
    signer,
    firstNonce: BigInt(10 * sequence),
    requests: requests.map((request) => ({ ...common, expiresAt, value: encodeStateRequest(request) })),
  };
  const [bytes, place] = [encodeEnvelopeBody(body), isClient ? PARTIES[by as Party] : Number(by.slice(1))];
  return assembleEnvelope(
    hash,
    body,
    bytes,
    signers.sign(place, envelopeSigningBytes(swarmId, envelopeBodyHash(hash, bytes))),
  );
}

const createLedger = (): Ledger =>
  new Ledger({
    hash,
    swarmId,
    epochs,
    committee,
    executionVerifier: createExecutionVerifier({ swarmId, hash, suite: createEd25519Suite() }),
    modules: STANDARD_MODULES,
  });

/** Executes one step as a batch with the timestamp `time`. */
function execute(ledger: Ledger, step: Step, time = START_MS + 1000 * ledger.executed) {
  const [[description, by, ...requests], sequence] = [step, (ledger.executed + 1) as Sequence];
  const batch = createBatch(hash, time as Millis, [envelopeOf(sequence, step)]);
  const results = resultsOf(sharedStateModule, ledger.execute(sequence, batch))[0]?.results ?? [];
  const caller = by in PARTIES ? { client: id(by as Party) } : { gateway: by };
  return { description, time, ...caller, requests, results, pages_root: ledger.pages()?.digest };
}

function createGolden() {
  const ledger = createLedger();
  const log = LOG.map((step) => execute(ledger, step));
  const { ticket } = log[4]?.results[0] as { readonly ticket: Ticket };
  const bytes = attestedBytes(hash, swarmId, { ticket: ticket.id, revision: ticket.revision }, ticket);
  const attestations = [0, 2].map((at) => ({ node_id: `n${at}`, signature: toBase64Url(signers.sign(at, bytes)) }));
  return {
    name: 'tickets',
    description: 'Requests about tickets, one batch a step, and a receipt signed with libs/protocol/golden/keys.json.',
    genesis: genesisToJson(genesis),
    deeds: DEEDS,
    result: RESULT,
    log,
    attested_bytes: bytes.toHex(),
    receipt: ticketReceipt(swarmId, committee, ticket, attestations),
  };
}

const stored = () => read(FILE) as ReturnType<typeof createGolden>;

beforeAll(() => {
  if (process.env['UPDATE_GOLDEN'] !== '1') return;
  writeFileSync(FILE, JSON.stringify(createGolden(), null, 2));
  const prettier = join(LIBS, '..', 'node_modules', 'prettier', 'bin', 'prettier.cjs');
  execFileSync(process.execPath, [prettier, '--log-level', 'warn', '--write', FILE]);
});

describe('the recorded ticket test scenario in tickets.json', () => {
  it("matches the state machine's current output", () => {
    expect(createGolden()).toEqual(stored());
  });

  it('gives the same results if the state machine is restored from a snapshot after each step', () => {
    let ledger = createLedger();
    const log = LOG.map((step) => {
      const [executed, restored] = [execute(ledger, step), createLedger()];
      restored.restore(ledger.checkpoint().tree.state, ledger.pages());
      ledger = restored;
      return executed;
    });
    expect(log).toEqual(stored().log);
  });

  it('keeps ticket timestamps monotonic when a batch has an earlier timestamp', () => {
    const ledger = createLedger();
    const log = LOG.slice(0, 2).map((step, at) => execute(ledger, step, START_MS - 1000 * at));
    expect(log[1]?.results[0]).toMatchObject({ ticket: { asked_at: START_MS } });
  });

  it('covers the ticket lifecycle and its errors', () => {
    const results = stored().log.flatMap((step) => step.results as readonly { error?: string; ticket?: Ticket }[]);
    expect(results.flatMap(({ error, ticket }) => error ?? ticket?.state ?? []).join(' ')).toBe(
      'asked asked KEY_REUSED ARGUMENTS_DIFFER asked granted started WRONG_STATE asked HALTED done revoked',
    );
  });

  it("contains a valid proof of a ticket's approval, which becomes invalid if the ticket's cost limit is altered", () => {
    const { receipt, genesis: json } = stored();
    const [trusted, primitives] = [genesisFromJson(json), verifierPrimitives('ed25519')];
    const action = { executor: id('payer'), kind: 'pay', resource: 'bank', arguments: PAYMENT, nowMs: START_MS + 4000 };
    const changed: TicketReceipt = { ...receipt, ticket: { ...receipt.ticket, cost_max: 900 } };
    expect(verifyGrant(receipt, action, trusted, primitives).holds).toBe(true);
    expect(verifyReceipt(changed, trusted, primitives).holds).toBe(false);
  });
});
