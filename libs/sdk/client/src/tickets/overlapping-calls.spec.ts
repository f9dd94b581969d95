import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Ticket } from '@concordat/shared-state';
import { deferred, ReadCommitted } from '../testing/locking-table';
import { PAYMENT, TicketScene } from '../testing/ticket-scene';
import { fileStore } from './file-store';
import { withTicket } from './with-ticket';
import type { StoredOutcome, TicketStore } from './ticket-store';
import { transactionStore } from './transaction-store';

let folder: string;
beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'concordat-overlap-'))));
afterEach(() => rmSync(folder, { recursive: true, force: true }));

/** Returns a simple store such as a user might write. It never waits for a concurrent call. */
function ownStore(): TicketStore<unknown> {
  const ends = new Map<string, StoredOutcome | 'begun'>();
  return {
    id: 'own',
    rollsBack: false,
    async once({ ticket }, work) {
      const known = ends.get(ticket);
      if (known !== undefined) return known;
      ends.set(ticket, 'begun');
      const ended = await work(undefined);
      ends.set(ticket, ended);
      return ended;
    },
  };
}

describe.each<[string, () => Promise<TicketStore<unknown>>]>([
  ['a file store', () => fileStore(folder)],
  ['a file store whose path is too long for a socket', () => fileStore(join(folder, 'x'.repeat(200)))],
  ['a database store', () => Promise.resolve(transactionStore(new ReadCommitted().table('bank')))],
  ['a custom store', () => Promise.resolve(ownStore())],
])("a second call to run a ticket's action while the first is running, with %s", (_, open) => {
  let scene: TicketScene;
  let ticket: Ticket;
  let first: Promise<unknown>;
  let endFirst: () => void;
  let second: ReturnType<typeof withTicket<unknown, unknown, unknown>>;
  /** Resolves when the second call has reached the store. */
  let arrived: Promise<void>;

  beforeEach(async () => {
    scene = new TicketScene();
    ticket = await scene.ask();
    const store = await open();
    const inEffect = deferred();
    const mayEnd = deferred();
    const arrival = deferred();
    endFirst = mayEnd.resolve;
    arrived = arrival.promise;
    first = withTicket(scene.payer, { kind: 'pay', store }, async () => {
      inEffect.resolve();
      await mayEnd.promise;
      return 'first';
    })(ticket, PAYMENT);
    await inEffect.promise;
    const watched: typeof store.once = (...given) => {
      arrival.resolve();
      return store.once(...given);
    };
    second = withTicket(scene.payer, { kind: 'pay', store: { ...store, once: watched } }, () => 'second');
  });
  afterEach(async () => {
    endFirst();
    expect(await first).toMatchObject({ result: 'first', repeated: false, ticket: { state: 'done' } });
  });

  it('waits for the first call and returns its result', async () => {
    const waiting = second(ticket, PAYMENT).catch((thrown: unknown) => thrown);
    await arrived;
    // Make a third call, which times out immediately. By the time it returns, the call `waiting` has also found that
    // the first call's effect is still running.
    await second(ticket, PAYMENT, { waitMs: 0 }).catch(() => undefined);
    endFirst();
    expect(await waiting).toMatchObject({ result: 'first', repeated: true });
  });

  it('fails with STILL_RUNNING after its wait limit, and leaves the ticket marked as executing', async () => {
    await expect(second(ticket, PAYMENT, { waitMs: 0 })).rejects.toMatchObject({ code: 'STILL_RUNNING' });
    expect(scene.now(ticket)?.state).toBe('started');
  });

  it("fails with STILL_RUNNING even if the first call has missed the ticket's deadline for reporting an outcome", async () => {
    scene.link.expireTicket(ticket.id);
    await expect(second(ticket, PAYMENT, { waitMs: 0 })).rejects.toMatchObject({ code: 'STILL_RUNNING' });
  });

  it('stops waiting when its signal aborts', async () => {
    const caller = new AbortController();
    void arrived.then(() => caller.abort(new Error('enough')));
    await expect(second(ticket, PAYMENT, { signal: caller.signal })).rejects.toThrow('enough');
  });
});

describe("a file store for ticket results, when another process started the ticket's action", () => {
  const look = async (): Promise<unknown> => {
    const store = await fileStore(folder);
    return store.once({ ticket: 't' }, jest.fn(), AbortSignal.abort('running')).catch((reason: unknown) => reason);
  };
  const begin = (pid: number): string => {
    const marker = `.run-${pid}-0123456789abcdef`;
    writeFileSync(join(folder, 't.begun'), `${marker}\n`);
    return marker;
  };

  it('treats that process as alive while its Unix socket is open, even if suspended, and as dead once it is killed', async () => {
    const listen = "require('net').createServer().listen(process.argv[1], () => console.log())";
    const child = spawn(process.execPath, ['-e', listen, begin(process.pid)], { cwd: folder });
    try {
      await once(child.stdout, 'data');
      child.kill('SIGSTOP');
      expect(await look()).toBe('running');
    } finally {
      child.kill('SIGKILL');
    }
    await once(child, 'exit');
    expect(await look()).toBe('begun');
    expect(readdirSync(folder).sort()).toEqual(['store-id', 't.begun']);
  });

  it('checks by process id whether that process is alive, if the process has no Unix socket to probe', async () => {
    writeFileSync(join(folder, begin(process.pid)), '');
    expect(await look()).toBe('running');
    writeFileSync(join(folder, begin(spawnSync(process.execPath, ['--version']).pid)), '');
    expect(await look()).toBe('begun');
  });

  it('reports the action as interrupted if the file that marks its start is empty, as in version 0.2.0', async () => {
    writeFileSync(join(folder, 't.begun'), '');
    expect(await look()).toBe('begun');
  });
});
