import { execFile } from 'node:child_process';
import { appendFileSync, cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import { connect, type PolicyTerms, type SwarmClient, type Ticket } from '@concordat/client';
import { genesisToJson } from '@concordat/protocol';
import { until } from '@concordat/until';
import { CLI } from '../src/testing/command-line';
import { ensuredLangGraphPython } from '../src/testing/ensured';
import { Postgres } from '../src/testing/postgres';
import { Swarm } from '../src/testing/swarm';
import { EmptyFolder, packed, ROOT } from './empty-folder';
import { AgentProcess, ENV, type Report, type Script } from './frameworks/agent-process';
import { TYPED_PROGRAM } from './frameworks/typed-program';

const PAUSED = { isPaused: true };
const matching = (pattern: RegExp): unknown => expect.stringMatching(pattern);
const STORED_17 = matching(/^This action has already run \(ticket \d+\) and was not repeated.*: paid 17$/);

let folder: EmptyFolder;
let python: string;

beforeAll(async () => {
  folder = new EmptyFolder();
  const filter = (path: string): boolean => basename(path) !== 'node_modules';
  cpSync(join(ROOT, 'docs/examples/adapters'), folder.path, { recursive: true, filter });
  cpSync(join(__dirname, 'frameworks'), folder.path, { recursive: true });
  // The same program after a change of its code, or another program with the same file names.
  cpSync(join(__dirname, 'frameworks'), folder.file('changed'), { recursive: true });
  for (const name of ['langchain', 'openai-agents'])
    appendFileSync(folder.file(`changed/${name}-agent.mjs`), 'export const version = 2;');
  writeFileSync(folder.file('pg.cjs'), `module.exports = require(${JSON.stringify(require.resolve('pg'))});`);
  const installed = folder.install(packed('concordat-client'));
  python = ensuredLangGraphPython();
  await installed;
  await folder.run(python, '-m', 'zipfile', '--extract', packed('concordat_client', '-py3-none-any.whl'), '.');
});
afterAll(() => EmptyFolder.removeAll());

it('the framework adapters preserve tool types, and reject a value that is not a tool', async () => {
  mkdirSync(folder.file('typed'));
  const files = ['typed/program.mts', 'typed/program.cts'];
  for (const name of files) writeFileSync(folder.file(name), TYPED_PROGRAM);
  await folder.run(
    join(ROOT, 'node_modules/typescript/bin/tsc'),
    '--strict',
    '--skipLibCheck',
    '--module',
    'nodenext',
    ...files,
  );
  expect(await folder.run('node', 'typed/program.cjs')).toMatch(/^(TypeError: the first argument must be .*\n?){3}$/);
});

describe('agent frameworks with a running swarm', () => {
  let swarm: Swarm;
  let operator: SwarmClient;
  let executor: string;
  let postgres: Postgres;
  let scripts = 0;

  beforeAll(async () => {
    postgres = await Postgres.start();
    swarm = await Swarm.start({});
    const reach = { servers: swarm.members.map(({ url }) => url), genesis: genesisToJson(swarm.genesis) };
    writeFileSync(folder.file('swarm.json'), JSON.stringify(reach));
    operator = await connect({ ...reach, privateKey: swarm.operator.privateKey });
    await folder.run('node', CLI, 'setup', 'key', 'agent.json');
    const agent = await connect({ ...reach, keyFile: folder.file('agent.json') });
    executor = agent.tickets.id!;
    await agent.close();
  });
  afterAll(async () => {
    await operator.close();
    await Promise.all([swarm.stop(), postgres.stop()]);
  });

  async function allow(kind: string, terms: Partial<PolicyTerms> = {}): Promise<void> {
    const roles = { approvers: [{ id: operator.tickets.id!, name: 'finance' }], executors: [executor] };
    await operator.tickets.setPolicy(
      { name: kind, kinds: [kind], requesters: 'anybody', rule: 1, ...roles, ...terms },
      { replace: true },
    );
  }

  /** Returns a script with its own policy. Each turn lists the invoices of the model's calls. */
  async function scripted(
    turns: unknown[][],
    fields: Partial<Script> = {},
    terms: Partial<PolicyTerms> = {},
  ): Promise<Script> {
    const kind = `pay_${++scripts}`;
    await allow(kind, terms);
    writeFileSync(folder.file(`${kind}.paid`), '');
    return { kind, turns: turns.map((turn) => turn.map((invoice) => ({ invoice }))), ...fields };
  }

  const paid = ({ kind }: Script): number[] => folder.read(`${kind}.paid`).split('\n').filter(Boolean).map(Number);
  const ticketsOf = async ({ kind }: Pick<Script, 'kind'>): Promise<readonly Ticket[]> =>
    (await operator.tickets.list({ kind })).tickets;
  const states = async (script: Script): Promise<string[]> =>
    (await ticketsOf(script)).map(({ state }) => state).sort();

  async function vote(script: Pick<Script, 'kind'>, invoice: number, approve = true): Promise<Ticket> {
    const ticket = await until(`a request for invoice ${invoice}`, async () =>
      (await ticketsOf(script)).find(
        (each) => each.state === 'asked' && each.arguments?.includes(`"invoice":${invoice}`),
      ),
    );
    return operator.tickets.vote(ticket, approve, { reason: approve ? '' : 'no such order' });
  }

  describe.each([
    { name: 'LangGraph', args: ['agent.mjs', 'langchain', 'graph'] },
    { name: 'LangChain', args: ['agent.mjs', 'langchain', 'agent'] },
    { name: 'AI SDK 6', args: ['agent.mjs', 'ai-sdk', 'ai'] },
    { name: 'AI SDK 7', args: ['agent.mjs', 'ai-sdk', 'ai7'] },
    { name: 'OpenAI Agents', args: ['agent.mjs', 'openai-agents'] },
    { name: 'LangGraph for Python', args: ['agent.py', 'sync'] },
    { name: 'LangGraph for Python with asyncio', args: ['agent.py', 'async'] },
  ])('the adapter for $name', ({ name, args }) => {
    const isPython = name.includes('Python');
    const launch = (): AgentProcess => new AgentProcess(isPython ? python : process.execPath, args, folder.path);
    let agent: AgentProcess;
    beforeAll(() => void (agent = launch()));
    afterEach(() => expect(agent.errors).not.toContain('install a tested version'));
    afterAll(() => agent.kill());

    it('requests a new ticket when a paused agent is restarted after its first ticket has expired', async () => {
      const script = await scripted([[17]], {}, { life_ms: 1000 });
      expect(await agent.step(script, 'start')).toEqual(PAUSED);
      await agent.kill();
      agent = launch();
      await allow(script.kind);
      // A slow agent may have replaced an expired ticket before it paused.
      await until('all tickets have expired', async () => [...new Set(await states(script))].join() === 'lapsed');
      expect(await agent.step(script, 'resume', 0)).toEqual({ error: 'STILL_WAITING' });
      expect(await vote(script, 17)).toMatchObject({ arguments: '{"cents":1999,"invoice":17}', cost_max: 1999 });
      expect(paid(script)).toEqual([]);

      const paused = folder.file(`${script.kind}.state`);
      cpSync(paused, `${paused}.copy`);
      expect(await agent.step(script, 'resume')).toEqual({ told: ['paid 17'] });
      // A process that crashed before it saved its state resumes a second time.
      cpSync(`${paused}.copy`, paused);
      expect(await agent.step(script, 'resume')).toEqual({ told: [STORED_17] });
      expect(paid(script)).toEqual([17]);
    });

    it("does not run a tool call that was approved only through the framework's own mechanism, with no votes on its ticket", async () => {
      const script = await scripted([[17]]);
      await agent.step(script, 'start');
      const expected = name.startsWith('Lang') ? PAUSED : { told: [matching(/is waiting for approval/)] };
      expect(await agent.step(script, 'approve')).toEqual(expected);
      expect(paid(script)).toEqual([]);
    });

    it('requests tickets for parallel tool calls together, and tells the model why one was rejected', async () => {
      const script = await scripted([[17, 18]]);
      await agent.step(script, 'start');
      expect(await states(script)).toEqual(['asked', 'asked']);
      await vote(script, 18, false);
      const [report] = await Promise.all([agent.step(script, 'resume'), vote(script, 17)]);
      expect(report).toEqual({ told: ['paid 17', matching(/rejected by finance.*no such order/)] });
      expect(paid(script)).toEqual([17]);
    });

    it('runs each of two identical tool calls, without pausing, if the approval policy requires no votes', async () => {
      const script = await scripted([[17], [18], [17]], {}, { rule: 0 });
      expect(await agent.step(script, 'start')).toEqual({ told: ['paid 17', 'paid 18', 'paid 17'] });
      expect(paid(script)).toEqual([17, 18, 17]);
    });

    it('runs a tool once per idempotency key, and tells the model when a result is a stored one', async () => {
      const script = await scripted([[17, 17], [17]], { isKeyed: true });
      await agent.step(script, 'start');
      await vote(script, 17);
      expect((await agent.step(script, 'resume')).told?.toSorted()).toEqual([STORED_17, STORED_17, 'paid 17']);
      expect(paid(script)).toEqual([17]);
    });

    it('tells the model the whole result once, and then the part that was selected for the store', async () => {
      const script = await scripted([[17], [17]], { isKeyed: true, storesFirstWord: true }, { rule: 0 });
      expect(await agent.step(script, 'start')).toEqual({ told: ['paid 17', matching(/stored result: paid$/)] });
    });

    it('waits for approval inside the tool call if the agent cannot pause', async () => {
      const script = await scripted([[17]], { cannotPause: true });
      const [report] = await Promise.all([agent.step(script, 'start'), vote(script, 17)]);
      expect(report).toEqual({ told: ['paid 17'] });
    });

    it('requests no ticket for invalid input, and marks the ticket `unsure` (outcome unknown) if the tool throws', async () => {
      const script = await scripted([['seventeen'], [500]], {}, { rule: 0 });
      const told = [matching(/schema|Invalid input/), matching(/may have had an effect/)];
      expect(await agent.step(script, 'start')).toEqual(isPython ? { error: 'UNSURE' } : { told });
      expect(await states(script)).toEqual(['unsure']);
    });

    if (!isPython)
      describe('with a model that reuses call ids', () => {
        const callId = 'pay:0';

        /** Resumes a run, and then restores its paused state. */
        async function replay(script: Script, waitMs?: number): Promise<Report> {
          const file = `${script.kind}${script.user ?? ''}.state`;
          const paused = folder.read(file);
          return agent.step(script, 'resume', waitMs).finally(() => writeFileSync(folder.file(file), paused));
        }

        it.each([callId, 'call_9fKq2LmX7tRb41Zc'])(
          'gives two paused users with the same messages and the id %s their own approvals and results',
          async (id) => {
            const first = await scripted([[17]], { callId: id, user: 'ann' });
            const second = { ...first, user: 'bob' };
            await agent.step(first, 'start');
            await vote(first, 17);
            expect(await agent.step(second, 'start')).toEqual(PAUSED);
            expect(await replay(second, 0)).toEqual({ error: 'STILL_WAITING' });
            expect(await replay(first)).toEqual({ told: ['paid 17 for ann'] });
            await vote(second, 17);
            expect(await replay(second)).toEqual({ told: ['paid 17 for bob'] });
            for (const script of [first, second])
              expect(await replay(script)).toEqual({
                told: [matching(new RegExp(`not repeated.*for ${script.user}$`))],
              });
            expect(paid(first)).toEqual([17, 17]);
          },
        );

        it('shares a call within the conversation that its option names, and not between two', async () => {
          const script = await scripted([[17]], { callId });
          const ann = { ...script, user: 'ann', team: 'red' };
          const eve = { ...script, user: 'eve', team: 'blue' };
          for (const each of [ann, eve]) {
            expect(await agent.step(each, 'start')).toEqual(PAUSED);
            await vote(each, 17);
            expect(await agent.step(each, 'resume', 0)).toEqual({ told: [`paid 17 for ${each.user}`] });
          }
          expect(await agent.step({ ...ann, user: 'bob' }, 'start')).toEqual({
            told: [matching(/not repeated.*ann$/)],
          });
        });

        it('gives concurrent users who wait in the call their own results', async () => {
          const script = await scripted([[17]], { callId, cannotPause: true });
          const other = launch();
          const reports = await Promise.all([
            agent.step({ ...script, user: 'ann' }, 'start'),
            other.step({ ...script, user: 'bob' }, 'start'),
            until('both users have a ticket', async () => (await states(script)).length === 2)
              .then(() => vote(script, 17))
              .then(() => vote(script, 17)),
          ]).finally(() => other.kill());
          expect(reports.slice(0, 2)).toEqual([{ told: ['paid 17 for ann'] }, { told: ['paid 17 for bob'] }]);
        });

        it.each([false, true])(
          'runs an equal call in a later turn of one conversation (cannot pause: %s)',
          async (cannotPause) => {
            const script = await scripted([], { callId, cannotPause });
            for (const invoice of [17, 18, 17]) {
              const turn = { ...script, turns: [[{ invoice }]] };
              const [started] = await Promise.all([agent.step(turn, 'start'), vote(turn, invoice)]);
              expect(started.isPaused ? await agent.step(turn, 'resume') : started).toEqual({
                told: [`paid ${invoice}`],
              });
            }
          },
        );

        it.each([false, true])('runs once with the approved time and random id (with a key: %s)', async (isKeyed) => {
          const script = await scripted([[17]], { callId, isKeyed, hasDefaults: true });
          await agent.step(script, 'start');
          const approved = (await vote(script, 17)).arguments;
          expect(approved).toMatch(/"at":"\d{4}-.*"reference":"/);
          expect(await replay(script, 0)).toEqual({ told: [approved] });
          expect(await replay(script, 0)).toEqual({ told: [matching(/not repeated/)] });
          expect(await states(script)).toEqual(['done']);
        });

        it('returns the result from PostgreSQL, and reports the action as done with another store', async () => {
          const script = await scripted([[17]], { callId, store: postgres.url });
          await agent.step(script, 'start');
          await vote(script, 17);
          expect(await replay(script)).toEqual({ told: ['paid 17'] });
          expect(await replay(script)).toEqual({ told: [STORED_17] });
          expect(await replay({ ...script, store: 'empty' })).toEqual({
            told: [matching(/is done.*result is unavailable/)],
          });
          expect(paid(script)).toEqual([17]);
        });

        it('does not run a call while an equal action of another user is `unsure`', async () => {
          const script = await scripted([[500]], { callId }, { rule: 0 });
          for (const user of ['ann', 'bob'])
            expect(await agent.step({ ...script, user }, 'start')).toEqual({
              told: [matching(/may have had an effect/)],
            });
          expect(paid(script)).toEqual([500]);
        });

        if (!name.startsWith('AI SDK'))
          it('without `kind`, lets changed code use an approval only in the run that paused for it', async () => {
            const script = await scripted([[17]], { callId, isKeyed: true, hasDefaultKind: true });
            await agent.step(script, 'start');
            await vote(script, 17);
            const changed = new AgentProcess(process.execPath, ['changed/agent.mjs', ...args.slice(1)], folder.path);
            try {
              expect(await changed.step({ ...script, user: 'bob' }, 'start')).toEqual({
                told: [matching(/own option `kind`/)],
              });
              expect(await changed.step(script, 'resume', 0)).toEqual({ told: ['paid 17'] });
            } finally {
              await changed.kill();
            }
          });
      });

    if (name.startsWith('LangGraph'))
      it('ends a node after one rejection if two of its calls have the same key and different inputs', async () => {
        const turns = [[1, 2].map((cents) => ({ invoice: 17, cents }))];
        const script = await scripted([], { isKeyed: true, turns });
        await agent.step(script, 'start');
        await vote(script, 17, false);
        expect((await agent.step(script, 'resume', 0)).told).toHaveLength(2);
        expect(await states(script)).toEqual(['refused']);
      });

    // In these graphs, the tool returns a Command for invoice 300.
    if (name.startsWith('LangGraph'))
      it('runs the approved tool calls while a parallel call still awaits approval, and does not repeat them on resume', async () => {
        const script = await scripted([[18, 17, 300]]);
        await agent.step(script, 'start');
        await Promise.all([vote(script, 17), vote(script, 300)]);
        expect(await agent.step(script, 'approve')).toEqual(PAUSED);
        expect(await states(script)).toEqual(['asked', 'done', 'done']);
        await vote(script, 18);
        expect(await agent.step(script, 'resume')).toEqual({ told: ['paid 18', STORED_17, 'paid 300'] });
        expect(paid(script).sort()).toEqual([17, 18, 300]);
      });
  });

  it.each(['langchain', 'vercel-ai', 'openai-agents'])(
    'the example %s pays an invoice once, and only as it was approved',
    async (kind) => {
      await allow(kind);
      const payment = { invoice: 17, amount: 1999 };
      const inputs = [payment, payment, { invoice: 17, amount: 900_000 }, { invoice: 18, amount: 900_000 }];
      const args = ['adapter-agents.mjs', kind, JSON.stringify(inputs)];
      const [{ stdout }] = await Promise.all([
        promisify(execFile)(process.execPath, args, { cwd: folder.path, env: ENV }),
        vote({ kind }, 17).then(() => vote({ kind }, 18, false)),
      ]);
      expect(JSON.parse(stdout)).toEqual({
        paid: [payment],
        told: [
          '"payment 1"',
          '"payment 1"',
          matching(/which has different arguments/),
          matching(/is refused.*no such order/),
        ],
      });
      expect(await ticketsOf({ kind })).toMatchObject([{ state: 'refused' }, { state: 'done', cost: 1999 }]);
    },
  );
});
