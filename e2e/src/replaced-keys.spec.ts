import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect, requireApproval, type SwarmClient } from '@concordat/client';
import { createKeyFile, nativeHash } from '@concordat/crypto';
import { clientId } from '@concordat/protocol';
import { until } from '@concordat/until';
import { EmptyFolder } from '../installed/empty-folder';
import { Party } from '../installed/party';
import { useBuiltCommand } from './testing/built-command';
import { PENDING } from './testing/operator-commands';
import { ROOT } from './testing/swarm';

// Four parties, of which two must approve a change. The tests of a block continue where the previous one ended.

const NAMES = ['alpha', 'beta', 'gamma', 'delta'];
const APP = 'export const calls = { whoami: (_, { caller }) => caller };';
const PYTHON_AGENT =
  "from concordat_client import Swarm; s = Swarm(); print(s.tickets.id, s.tickets.find('pay', 'invoice-1')['state'])";

jest.setTimeout(600_000);
const parties: Party[] = [];
const connections: SwarmClient[] = [];
let alpha: Party, beta: Party;

async function connectAs(party: Party, directory: string, keyFile?: string): Promise<SwarmClient> {
  const client = await connect({ context: party.file(directory), ...(keyFile && { keyFile }) });
  connections.push(client);
  return client;
}

/** Runs a command that needs another operator's approval, and returns the id of its change. */
async function propose(party: Party, line: string): Promise<string> {
  const { exitCode, err } = await party.attempt(`concordat ${line}`);
  expect([exitCode, err]).toEqual([PENDING, expect.stringContaining('concordat operator change approve')]);
  return /change approve (\w+)/.exec(err)?.[1] ?? '';
}

async function change(line: string, [first, second] = [alpha, beta]): Promise<void> {
  await second.run(`concordat operator change approve ${await propose(first, line)}`);
}

beforeAll(async () => {
  const shell = new EmptyFolder();
  useBuiltCommand(shell);
  for (const name of NAMES) {
    const party = await Party.create(shell, name);
    await party.init('concordat party init name --host host', '--no-guards');
    parties.push(party);
  }
  [alpha, beta] = parties as [Party, Party];
  for (const party of parties) {
    await party.run('concordat party found --swarm prod --operator-threshold 2 ../*/*.party.json');
    party.start('concordat run');
  }
  await until('the swarm decides', () => alpha.run('concordat state put k v'), 180_000);
});
afterAll(async () => {
  await Promise.allSettled(connections.map((client) => client.close()));
  await Promise.all(parties.map((party) => party.stop()));
  EmptyFolder.removeAll();
});

describe('a restricted agent whose key is replaced', () => {
  const paid: number[] = [];
  let old: SwarmClient, next: SwarmClient, ann: SwarmClient, bob: SwarmClient;
  let id: string;
  let changeId: string;
  let fence: number;
  let lost: AbortSignal;

  /** Pays with a store of its own for each directory, and does not wait for approvers. */
  const pay = (swarm: SwarmClient, invoice: number, cents: number): Promise<unknown> =>
    requireApproval((payment: { invoice: number; cents: number }) => Promise.resolve(paid.push(payment.invoice)), {
      ...{ swarm, kind: 'pay', key: (payment) => `invoice-${payment.invoice}`, waitMs: 0 },
      store: alpha.file(swarm === old ? 'old-store' : 'new-store'),
    })({ invoice, cents });
  const ticketOf = async (invoice: number) => (await bob.tickets.find('pay', `invoice-${invoice}`))!;

  it('has paid, waits for an approval, was rejected, and holds data and a lock', async () => {
    await alpha.run('concordat client grant payer --role restricted');
    await beta.run('concordat client grant ann --role restricted', 'concordat client grant bob --role restricted');
    [old, ann, bob] = await Promise.all([connectAs(alpha, 'payer'), connectAs(beta, 'ann'), connectAs(beta, 'bob')]);
    id = old.tickets.id ?? '';
    writeFileSync(alpha.file('who.mjs'), APP);
    const people = '--requester alpha/payer --executor alpha/payer --approver beta/ann --approver beta/bob';
    await change('ticket budget set money 1000');
    await change(`ticket policy set pay ${people} --rule 2 --budget money --cost-from /cents --up-to 300=0`);
    await change('state namespace jobs/ --writer alpha/payer');
    await change('app deploy who who.mjs --callers alpha/payer');
    await pay(old, 1, 300);
    for (const invoice of [2, 3]) await expect(pay(old, invoice, 500)).rejects.toMatchObject({ code: 'STILL_WAITING' });
    await ann.tickets.vote(await ticketOf(2), true);
    await bob.tickets.vote(await ticketOf(3), false);
    await old.state.put(`~${id}/note`, 'kept');
    ({ fence, signal: lost } = await old.state.lock('jobs/lock', { ttlMs: 10_000 }));
  });

  it('keeps its old key until the other operator approves the same change', async () => {
    changeId = await propose(alpha, 'client replace-key payer');
    expect(await propose(alpha, 'client replace-key payer')).toBe(changeId);
    const { public_key: key } = JSON.parse(alpha.read('payer-new/key.json')) as { public_key: string };
    const shown = await beta.run(`concordat operator change show ${changeId}`);
    expect(shown).toContain(`replace the key of alpha/payer by the key ${key}`);
    expect(shown).not.toContain('warning');
    await expect(alpha.run('concordat state get jobs/1 --context ./payer-new')).rejects.toThrow(
      'concordat operator change list',
    );
    await old.state.put('jobs/1', 'open');
  });

  it("loses the old key's calls, watch and lock with that approval", async () => {
    const watched = old.state.watch('jobs/').next();
    watched.catch(() => undefined);
    await beta.run(`concordat operator change approve ${changeId}`);
    await expect(watched).rejects.toMatchObject({ code: 'ACCESS_ENDED' });
    await expect(pay(old, 4, 100)).rejects.toThrow('replaced');
    await until('the lock is lost', () => lost.aborted);
    await expect(alpha.run('concordat client replace-key payer')).rejects.toThrow('no key was replaced');
    next = await connectAs(alpha, 'payer-new');
    const lock = await next.state.lock('jobs/lock');
    expect(lock.fence).toBeGreaterThan(fence);
    await lock.release();
    expect(await beta.run('concordat client show alpha/payer')).toMatch(/key replaced +at revision \d+/);
  });

  it('keeps its id, its data, its namespace and its role, also in an application', async () => {
    const { state } = next;
    expect([next.tickets.id, await next.app('who').call('whoami', null)]).toEqual([id, id]);
    expect((await state.get(`~${id}/note`)).entry?.value).toBe('kept');
    const changes = state.watch('jobs/', { after: await state.put('jobs/1', 'taken') });
    await state.put('jobs/1', 'done');
    expect((await changes.next()).value).toMatchObject({ value: 'done' });
    await changes.return();
    await expect(state.get('k')).rejects.toMatchObject({ code: 'NOT_PERMITTED' });
    expect(await alpha.run('concordat state id --context ./payer-new')).toContain(id);
  });

  it('pays no invoice again, and does not return a rejected one to the approvers', async () => {
    const rejected = await ticketOf(3);
    await expect(pay(next, 1, 300)).rejects.toMatchObject({ code: 'RESULT_UNAVAILABLE' });
    await expect(pay(next, 2, 500)).rejects.toMatchObject({ code: 'STILL_WAITING' });
    await expect(pay(next, 3, 500)).rejects.toMatchObject({ code: 'REJECTED', ticket: { id: rejected.id } });
    expect(paid).toEqual([1]);
    const python = `PYTHONPATH=${join(ROOT, 'clients/python')} python3 -B -c "${PYTHON_AGENT}"`;
    expect(await alpha.run(`CONCORDAT_CONTEXT=./payer-new ${python}`)).toBe(`${id} done\n`);
  });

  it('names the missing client id, and pays nothing, if its key file lacks that id', async () => {
    await alpha.run('cp -r payer-new bare', `sed -i 's/",$/"/;/client_id/d;/private_key/!s/"$/",/' bare/key.json`);
    await expect(pay(await connectAs(alpha, 'bare'), 1, 300)).rejects.toThrow(`set "client_id": "${id}"`);
    expect(paid).toEqual([1]);
  });

  it("counts an approver's old and new key as one vote", async () => {
    await change('client replace-key ann', [beta, alpha]);
    const { tickets } = await connectAs(beta, 'ann-new');
    await tickets.vote(await ticketOf(2), true);
    expect(await ticketOf(2)).toMatchObject({ state: 'asked', votes: [{ voter: ann.tickets.id }] });
    await bob.tickets.vote(await ticketOf(2), true);
    await pay(next, 2, 500);
    expect(paid).toEqual([1, 2]);
  });

  it('stays within its budget, and under its halt after another replacement', async () => {
    await expect(pay(next, 5, 300)).rejects.toMatchObject({ code: 'OVER_BUDGET' });
    await alpha.run('concordat ticket halt --agent alpha/payer');
    await change('client replace-key payer --out third');
    await expect(pay(await connectAs(alpha, 'third'), 6, 100)).rejects.toMatchObject({ code: 'HALTED' });
    await expect(alpha.run('concordat client replace-key payer')).rejects.toThrow('was already a key of alpha/payer');
    expect(paid).toEqual([1, 2]);
  });

  it('is warned before it expires, as are its operators, and can still be revoked and freed', async () => {
    await alpha.run('concordat client update payer --expires 2d', 'concordat client refresh payer --out third');
    const { err } = await alpha.attempt('concordat state get jobs/1 --context ./third --json');
    expect(JSON.parse(err)).toEqual({
      event: 'warning',
      message: expect.stringContaining(`${id} expires at`) as string,
    });
    expect(await beta.run('concordat client list')).toMatch(/alpha\/payer\W+active, expires soon/);
    await until('the problem', async () => (await alpha.run('concordat status')).includes('expires within 7 days'));
    expect(await alpha.run('concordat party revoke payer', 'concordat party free payer --delete-shared')).toContain(
      '2 keys',
    );
    await expect(alpha.run('concordat client replace-key payer --out last')).rejects.toThrow('were freed');
  });
});

describe('a client with a token and an nkey', () => {
  const byToken = (directory: string): Promise<object> =>
    alpha.call('state/put', { key: 'k', value: 'v' }, alpha.read(`${directory}/token`));

  it('loses both with its key, and gets others from `client refresh`', async () => {
    await alpha.run('concordat client grant planner --with-token --with-nkey');
    const connection = await alpha.connect(alpha.file('planner/nats.nk'));
    await alpha.logs(/withdrew the token and nkey of planner/, () => change('client replace-key planner'));
    await until('the connection is closed', () => connection.isClosed());
    await alpha.run('concordat client refresh planner --out planner-new');
    expect(await byToken('planner')).toHaveProperty('error');
    expect(await byToken('planner-new')).not.toHaveProperty('error');
    await (await alpha.connect(alpha.file('planner-new/nats.nk'))).close();
  });

  it('gets no key that a policy lists, and operators are warned of such a change by another party', async () => {
    const id = (await alpha.run('concordat state id --context ./planner-new')).trim();
    const keyId = clientId(nativeHash, createKeyFile(alpha.file('used.json'), 'ed25519', id).publicKey);
    const { clients } = await connectAs(beta, '.', beta.file('operator.json'));
    const proof = (await connectAs(alpha, '.', alpha.file('used.json'))).clients.proveKey(id);
    await expect(clients.replaceKey(id, proof)).rejects.toMatchObject({ code: 'APPROVALS_PENDING' });
    await change(`ticket policy set other --requester ${keyId} --executor alpha/planner --approver beta/bob`);
    const problem = 'the policy other lists the new key under its own id';
    const request = await alpha.run('concordat client request alpha/planner --genesis genesis.json --key used.json');
    writeFileSync(alpha.file('used-request.json'), request);
    await expect(
      alpha.run('concordat client replace-key planner --request used-request.json --out used'),
    ).rejects.toThrow(problem);
    const shown = await alpha.run('concordat operator change list');
    expect(shown).toContain(`the change will fail: ${problem}`);
    expect(shown).toContain('alpha has not approved this change');
    await expect(clients.replaceKey(id, proof)).rejects.toMatchObject({ reason: 'key_in_policy' });
  });

  it("continues after a theft with a key that it keeps to itself, while its party's operator key is offline", async () => {
    const id = (await alpha.run('concordat state id --context ./planner-new')).trim();
    await alpha.run('concordat party revoke planner');
    const { err } = await alpha.attempt('concordat client grant planner --out stranger');
    expect(err).toContain(`concordat client replace-key alpha/${id}`);
    await alpha.run(
      `concordat setup key own.json --replaces ${id}`,
      'concordat client request alpha/planner --genesis genesis.json --key own.json > request.json',
    );
    renameSync(alpha.file('operator.json'), alpha.file('offline.json'));
    const replace = `concordat client replace-key alpha/${id} --request request.json --out own`;
    await expect(alpha.run(replace)).rejects.toThrow('a newer client has its name');
    await alpha.run('concordat party revoke planner');
    await expect(alpha.run(replace)).rejects.toThrow('--change-file');
    await alpha.run(
      `${replace} --change-file change.json`,
      'concordat operator change sign change.json --operator-key offline.json',
    );
    const changeId = await propose(alpha, 'operator change submit change.json');
    expect(await beta.run(`concordat operator change show ${changeId}`)).toContain('admits this revoked client again');
    await beta.run(`concordat operator change approve ${changeId}`);
    await alpha.run('concordat client refresh planner --out own', 'mv own.json own/key.json');
    await alpha.run(`concordat state put '~${id}/note' back --context ./own`);
    await expect(alpha.run('concordat state put k v --context ./planner-new')).rejects.toThrow('replaced');
  });
});
