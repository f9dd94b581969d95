import { execFile, type ChildProcess } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import {
  connect,
  actionDigest,
  fileStore,
  requireApproval,
  withTicket,
  type PolicyTerms,
  storedGrant,
  type SwarmClient,
  type Ticket,
} from '@concordat/client';
import { createKeyFile } from '@concordat/crypto';
import { genesisToJson } from '@concordat/protocol';
import { canonicalArguments } from '@concordat/shared-state';
import { AWKWARD_TEXTS, DEEPEST_TEXT, numberTexts, REFUSED_TEXTS } from './testing/json-texts';
import { ProtectedFunctions } from './testing/protected-functions';
import { sharedSwarm, type SwarmAccess } from './testing/shared-swarm';
import { ROOT } from './testing/swarm';

const run = promisify(execFile);
const SCENE_MS = 240_000;
const SALT = '\u{1f600}'.repeat(8);
const TEXT = `[${AWKWARD_TEXTS.join()}]`;
const COUNT_PAID = `
import sqlite3, sys
database = sqlite3.connect(sys.argv[1])
database.execute("CREATE TABLE IF NOT EXISTS paid (ticket)")
print(len(database.execute("SELECT * FROM paid").fetchall()))`;

describe('tickets in the Python client', () => {
  let swarm: SwarmAccess;
  let operator: SwarmClient, approver: SwarmClient, payer: SwarmClient;

  beforeAll(async () => {
    swarm = await sharedSwarm();
    const where = { servers: swarm.members.map(({ url }) => url), genesis: genesisToJson(swarm.genesis) };
    const keyOf = (name: string) => createKeyFile(join(swarm.folder, `${name}.json`), 'ed25519').privateKey;
    operator = await connect({ ...where, privateKey: swarm.operator.privateKey });
    approver = await connect({ ...where, privateKey: keyOf('approver') });
    payer = await connect({ ...where, privateKey: keyOf('payer') });
  });
  afterAll(async () => {
    await Promise.all([operator, approver, payer].map((client) => client.close()));
  });

  function python(scene: string, given: object, manner = 'signed') {
    const PYTHONPATH = ['clients/python', 'docs/examples'].map((each) => join(ROOT, each)).join(delimiter);
    // Share a bytecode cache. Otherwise each of about thirty processes would compile the package.
    const cache = { PYTHONPYCACHEPREFIX: join(swarm.folder, 'bytecode'), PYTHONDONTWRITEBYTECODE: '' };
    const env = { ...process.env, PYTHONPATH, ...cache };
    const line = [scene, JSON.stringify(given), manner, swarm.folder, ...swarm.members.map(({ url }) => url)];
    return run('python3', [join(__dirname, 'testing/ticket-agents.py'), ...line], { env, timeout: SCENE_MS });
  }

  /** Runs a scenario of ticket-agents.py and returns its observations. */
  const seen = async <T>(...scene: Parameters<typeof python>): Promise<T> =>
    JSON.parse((await python(...scene)).stdout) as T;

  const allow = (kind: string, terms: Partial<PolicyTerms> = {}) =>
    operator.tickets.setPolicy({
      ...{ name: kind, kinds: [kind], requesters: 'anybody', rule: 0, executors: [payer.tickets.id ?? ''] },
      ...terms,
    });

  async function timesPaid(store: string): Promise<number> {
    if (store.endsWith('.db')) return Number((await run('python3', ['-c', COUNT_PAID, store])).stdout);
    return existsSync(`${store}.paid`) ? readFileSync(`${store}.paid`, 'utf8').split('\n').length - 1 : 0;
  }

  it('have the same digests as in TypeScript, and reject the same invalid arguments', async () => {
    const texts = [...AWKWARD_TEXTS, DEEPEST_TEXT, ...numberTexts(2000)];
    writeFileSync(join(swarm.folder, 'texts.json'), JSON.stringify({ texts: [...texts, ...REFUSED_TEXTS] }));
    const digestOf = (text: string) =>
      actionDigest({ kind: 'pay', resource: '\u00e9\u{1f600}', arguments: JSON.parse(text), salt: SALT });
    for (const text of REFUSED_TEXTS) expect(() => digestOf(text)).toThrow(/^arguments/);
    expect(await seen('digests', { salt: SALT })).toEqual([
      ...texts.map((text) => [canonicalArguments(JSON.parse(text)), digestOf(text)]),
      ...REFUSED_TEXTS.map(() => 'INVALID_FIELD'),
    ]);
  });

  it.each(['signed', 'unsigned'])(
    'can carry action arguments of 1 MiB, but no more (client requests are %s)',
    async (manner) => {
      const kind = `large-${manner}`;
      await allow(kind);
      expect(await seen('large', { kind }, manner)).toEqual({
        bytes: 1024 * 1024,
        repeated: true,
        verified: true,
        read: true,
        larger: 'INVALID_FIELD',
      });
    },
  );

  it.each(['signed', 'unsigned'])('are found by their action (client requests are %s)', async (manner) => {
    const kind = `equal-${manner}`;
    await allow(kind);
    expect(await seen('equal', { kind }, manner)).toEqual([['granted'], [], ['started']]);
    const unsigned = await connect({ servers: swarm.members.map(({ url }) => url), unverified: true });
    const found = unsigned.tickets.equal({ kind, arguments: { invoice: 17 } }).finally(() => unsigned.close());
    expect(await found).toMatchObject({ tickets: [{ key: 'started' }], more: false, indexed: true });
  });

  it.each(['signed', 'unsigned'])('show their earlier rejections (client requests are %s)', async (manner) => {
    const kind = `rejected-${manner}`;
    await allow(kind, { rule: 1, approvers: [approver, operator].map(({ tickets }) => ({ id: tickets.id ?? '' })) });
    expect(await seen('rejections', { kind }, manner)).toEqual([true, [['revoked', 'same', 'fraud']]]);
    const unsigned = await connect({ servers: swarm.members.map(({ url }) => url), unverified: true });
    const { id } = (await approver.tickets.find(kind, 'invoice'))!;
    const found = unsigned.tickets.rejections(id).finally(() => unsigned.close());
    expect(await found).toMatchObject({ votes: [{ reason: 'fraud' }], complete: true });
  });

  it.each(['signed', 'unsigned'])(
    'go from request through approval to completion, subject to policies, budgets and emergency stops (client requests are %s)',
    async (kind) => {
      expect(await seen('walk', { kind }, kind)).toEqual({
        ...{ life_ms: 60_000, unheard: 'asked', waiting: true, receipt: true, absent: null, policy: true },
        ...{ halts: [[kind, 'an audit']], resumed: [true, false], budget: [[90, 3_600_000]] },
        ...{ waits: ['granted', 'done'], again: ['revoked', 'asked'] },
        refused: [
          ...[['KEY_REUSED', 'asked'], 'NOT_PERMITTED', ['NO_POLICY', null], ['UNKNOWN_TICKET', null]],
          ...[
            ['NOT_PERMITTED', null],
            ['HALTED', 'granted'],
          ],
        ],
        changes: [
          ...[`budget/${kind}`, `policy/${kind}`, 'asked', 'granted'],
          ...[`halt/kind/${kind}`, `halt/kind/${kind}`, 'started', 'done'],
        ],
      });
    },
  );

  it.each([
    ['signed', undefined],
    ['unsigned', undefined],
    ['signed', SALT],
  ])(
    'can be requested in Python and then executed in TypeScript (client requests are %s; salt that hides the arguments: %s)',
    async (manner, salt) => {
      const kind = `to-typescript-${manner}-${salt?.length ?? 0}`;
      await allow(kind);
      const ticket = await seen<Ticket>('ask', { kind, text: TEXT, salt }, manner);
      expect(ticket.arguments).toBe(salt === undefined ? canonicalArguments(JSON.parse(TEXT)) : null);
      const store = join(swarm.folder, kind);
      const pay = withTicket(payer, { kind, store: await fileStore(store) }, () => 'paid in TypeScript');
      expect(await pay(ticket, JSON.parse(TEXT), { salt })).toMatchObject({
        repeated: false,
        ticket: { state: 'done' },
      });
      const again = await seen('execute', { kind, ticket: ticket.id, text: TEXT, store, salt });
      expect(again).toMatchObject({ result: 'paid in TypeScript', repeated: true });
      expect(await timesPaid(store)).toBe(0);
    },
  );

  it('can be requested in TypeScript and run in Python, with a shared file store and fencing tokens', async () => {
    const [kind, resource, store] = ['to-python', 'bank', join(swarm.folder, 'to-python')];
    await allow(kind, { exclusive: true });
    const given: unknown = JSON.parse(TEXT);
    const { id } = await operator.tickets.request({ kind, resource, key: 'one', arguments: given });
    expect(await seen('execute', { kind, resource, ticket: id, text: '[]', store })).toEqual({
      code: 'ARGUMENTS_DIFFER',
    });
    const result: unknown = JSON.parse(canonicalArguments(given));
    const done = await seen<{ ticket: Ticket }>('execute', { kind, resource, ticket: id, text: TEXT, store });
    expect(done).toEqual({ result, repeated: false, ticket: await payer.tickets.get(id) });
    const kept = await fileStore(store);
    const effect = jest.fn();
    expect(await withTicket(payer, { kind, resource, store: kept }, effect)(id, given)).toEqual({
      ...done,
      repeated: true,
    });
    const earlier = { ...done.ticket, id: id - 1, fence: id };
    expect(await kept.once(storedGrant(payer.tickets.swarmId ?? '', earlier), effect)).toMatchObject({
      outcome: 'no_effect',
    });
    expect([effect.mock.calls.length, await timesPaid(store)]).toEqual([0, 1]);
  });

  it('verify offline from a receipt that the TypeScript client fetched', async () => {
    const action = { kind: 'offline', arguments: JSON.parse(TEXT) as unknown };
    await allow(action.kind);
    const { id } = await operator.tickets.request({ ...action, key: 'one' });
    const receipt = await payer.tickets.receipt(await payer.tickets.start(id, { ...action, store: 'one' }));
    expect(await seen('verify', { kind: action.kind, text: TEXT, receipt })).toEqual([receipt.ticket, receipt.ticket]);
  });

  describe('a function with @require_approval', () => {
    let project: ProtectedFunctions;
    beforeAll(() => {
      project = new ProtectedFunctions(swarm);
    });
    const refunds = (order: number) => readFileSync(join(project.folder, `refunds-${order}`), 'utf8').length;
    const matching = (...patterns: RegExp[]) => patterns.map((pattern): unknown => expect.stringMatching(pattern));

    /** Approves the ticket that a process has announced, with the default key that Python has created. */
    async function approve(printed: string): Promise<Ticket> {
      const keyFile = join(project.folder, 'config/concordat/client-ed25519.json');
      const user = await connect({
        servers: swarm.members.map(({ url }) => url),
        genesis: genesisToJson(swarm.genesis),
        keyFile,
      });
      try {
        return await user.tickets.vote(
          await user.tickets.get(/ticket vote (\d+) approve/.exec(printed)?.[1] ?? ''),
          true,
        );
      } finally {
        await user.close();
      }
    }

    it('reuses its pending ticket after its process is killed, and runs only once even if a TypeScript client repeats the call', async () => {
      const printed = await project.stopped('SIGKILL', 'is waiting', 'refund', '1');
      expect(printed).toContain('created the policy refund');
      const { id } = await approve(await project.stopped('SIGINT', 'is waiting', 'refund', '1'));
      expect(printed).toContain(`/#ticket=${id}\n`);
      expect(await project.result('refund', '1')).toBe('refunded 1');
      const refund = requireApproval((given: object) => given, {
        kind: 'refund',
        swarm: project.local,
        waitMs: 0,
        repeat: false,
      });
      expect([await refund({ order: 1, hangs: false }), refunds(1)]).toEqual(['refunded 1', 1]);
    });

    it.each([
      ['SIGINT', 2, 'unsure'],
      ['SIGKILL', 3, 'started'],
    ] as const)(
      'reports UNSURE (outcome unknown) and does not run again after %s interrupts it',
      async (signal, order, state) => {
        const call = ['refund', `${order}`, 'true'];
        const { id } = await approve(await project.stopped('SIGKILL', 'is waiting', ...call));
        await project.stopped(signal, 'in the effect', ...call);
        expect((await payer.tickets.wait(id, { until: [state] })).state).toBe(state);
        expect(await project.result(...call)).toMatch(/^UNSURE.*concordat ticket settle/);
        expect([(await payer.tickets.get(id)).state, refunds(order)]).toEqual(['unsure', 1]);
      },
    );

    it('stays rejected when a rejected call is repeated, but requests a new approval when called with different arguments', async () => {
      const told = (await project.result('corrected')) as string[];
      const rejected = /^REJECTED.* by user: "limit: 50.00"/;
      expect(told).toEqual(matching(rejected, rejected, /in cents/, /^1999 EUR$/, /^1999 EUR$/, /^KEY_REUSED/));
      expect(told[1]).toBe(told[0]);
    });

    it('raises NO_POLICY instead of auto-creating an approval policy, if the policy name is taken or the caller supplies its own client', async () => {
      await allow('taken', { kinds: ['something-else'] });
      expect(await project.result('unlisted')).toEqual(matching(/^NO_POLICY/, /^NO_POLICY.*policy set absent/));
    });

    it('tells actions apart by their typed arguments, context and cost, and withdraws tickets that it cannot use', async () => {
      expect(await project.passedTests('functions')).toBeGreaterThan(0);
    });

    it('can await swarm calls and other functions that require approval', async () => {
      expect(await project.result('nested')).toBe(true);
    });

    it('waits to run while another ticket has exclusive use of the resource that it needs', async () => {
      expect(await project.result('busy')).toEqual(['RESOURCE_BUSY', 2]);
    });
  });

  describe('a client that is killed while executing a payment ticket', () => {
    const haltOf = (child: ChildProcess) => new Promise((resolve) => child.stdout?.once('data', resolve));

    /**
     * Creates a ticket and kills its executor at `point`. Returns the arguments with which the next executor retries
     * that ticket.
     */
    async function killed(point: string, ending: string, terms: Partial<PolicyTerms> = {}) {
      const kind = `${point.replaceAll(' ', '-')}${ending}`;
      await allow(kind, terms);
      const { id } = await operator.tickets.request({ kind, key: 'one', arguments: 90 });
      const call = { kind, ticket: id, text: '90', store: join(swarm.folder, kind) };
      const dying = python('execute', { ...call, halt_at: point });
      await Promise.race([haltOf(dying.child), dying]);
      dying.child.kill('SIGKILL');
      await expect(dying).rejects.toMatchObject({ signal: 'SIGKILL' });
      return call;
    }

    it.each([
      ['before the start', '.files', 'granted', 0],
      ['after the start', '.files', 'started', 0],
      ['before the finish', '.files', 'started', 1],
      ['after the start', '.db', 'started', 0],
      ['after the effect', '.db', 'started', 0],
      ['before the finish', '.db', 'started', 1],
    ])(
      'has paid exactly once after a retry (killed %s; type of execution store: %s)',
      async (point, ending, state, paid) => {
        const call = await killed(point, ending);
        expect([(await payer.tickets.get(call.ticket)).state, await timesPaid(call.store)]).toEqual([state, paid]);
        expect(await seen('execute', call)).toMatchObject({ result: 90, repeated: paid === 1 });
        expect([(await payer.tickets.get(call.ticket)).state, await timesPaid(call.store)]).toEqual(['done', 1]);
      },
    );

    it('reports an unknown outcome on a retry, and does not pay, if its local files do not show whether it already paid', async () => {
      // The executor must get from the start of the ticket to its effect within this time.
      const terms = { settle_ms: 8_000 };
      const cases = [
        ['before the effect', 0, 'no_effect'],
        ['after the effect', 1, 'done'],
      ] as const;
      await Promise.all(
        cases.map(async ([point, paid, outcome]) => {
          const call = await killed(point, '.files', terms);
          expect(await seen('execute', call)).toEqual({ code: 'UNSURE' });
          expect((await payer.tickets.wait(call.ticket, { until: ['unsure'] })).state).toBe('unsure');
          await payer.tickets.finish(call.ticket, { outcome });
          expect(await seen('execute', call)).toMatchObject({
            code: outcome === 'done' ? 'RESULT_UNAVAILABLE' : 'NO_EFFECT',
          });
          expect(await timesPaid(call.store)).toBe(paid);
        }),
      );
    });
  });

  it('ensure that the example payment tools for the agent frameworks CrewAI and LangGraph (both mocked) pay only after approval, and only once', async () => {
    await allow('pay', { rule: 1, approvers: [{ id: approver.tickets.id ?? '' }] });
    const told = [/^Ticket \d+ waits for votes/, /^Paid: transfer$/, /^Paid: transfer$/, /^KEY_REUSED/].map(
      (pattern): unknown => expect.stringMatching(pattern),
    );
    const paid = [17, 18].map((invoice) => ({ invoice, amount: 90 }));
    expect(await seen('adapters', {})).toEqual({ paid, told: [told, told], cached: false });
  });
});
