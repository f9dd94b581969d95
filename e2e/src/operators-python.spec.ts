import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { connect } from '@concordat/client';
import { LocalUp } from './testing/local-up';
import { ROOT } from './testing/swarm';

describe('the Python client when two of three operators must approve each admin change', () => {
  let up: LocalUp;
  beforeAll(async () => {
    up = await LocalUp.start('--operators', '3', '--no-guards');
  });
  afterAll(() => up.stop());

  /** Runs a scenario of operator-agents.py and returns its observations. */
  async function seen(scene: string): Promise<unknown> {
    const env = { ...process.env, PYTHONPATH: join(ROOT, 'clients/python'), PYTHONDONTWRITEBYTECODE: '1' };
    const line = [join(__dirname, 'testing/operator-agents.py'), scene, up.folder, up.urlOf('node-0')];
    return JSON.parse((await promisify(execFile)('python3', line, { env, timeout: 240_000 })).stdout);
  }

  it('applies a change when a second operator makes the same call', async () => {
    const pending = {
      code: 'APPROVALS_PENDING',
      message: expect.stringContaining('missing: operator-2, operator-3') as string,
      progress: { threshold: 2, approvals: [{ name: 'operator-1' }] },
    };
    const change = { kind: 'state', request: { op: 'set_budget', name: 'daily', limit: 10 } };
    expect(await seen('same_call')).toMatchObject({
      first: pending,
      again: pending,
      stranger: { code: 'NOT_PERMITTED' },
      before: [],
      unsigned: { threshold: 2, changes: [{ change }] },
      second: { name: 'daily', limit: 10 },
      watched: { change, approvers: ['operator-1', 'operator-2'] },
    });
  });

  it('can give the second approval to changes that another operator first approved with the TypeScript client', async () => {
    const genesis: unknown = JSON.parse(readFileSync(join(up.folder, 'genesis.json'), 'utf8'));
    const client = await connect({ servers: up.urlOf('node-1'), genesis, keyFile: join(up.folder, 'operator.json') });
    const id = client.tickets.id!;
    const outcomes = await Promise.allSettled([
      client.tickets.setPolicy({
        name: 'payments',
        kinds: ['pay'],
        requesters: 'anybody',
        approvers: [{ id, name: 'Zoë' }],
        rule: 1,
        executors: [id],
      }),
      client.tickets.setBudget('hourly', 5, { windowMs: 3_600_000 }),
    ]);
    await client.close();
    for (const outcome of outcomes) expect(outcome).toMatchObject({ reason: { code: 'APPROVALS_PENDING' } });
    expect(await seen('after_typescript')).toMatchObject([{ name: 'payments' }, { name: 'hourly' }]);
  });

  it('can withdraw an approval or submit one signed offline, and gets ALREADY_APPLIED if it resubmits an applied change', async () => {
    expect(await seen('offline')).toMatchObject({
      withdrawn: [true, false],
      submitted: { status: 'pending', approvals: [{ name: 'operator-3' }] },
      second: { status: 'applied' },
      found: { pending: null, applied: { approvers: ['operator-3', 'operator-2'] } },
      replayed: { code: 'ALREADY_APPLIED' },
      value: '\u{1f600}',
    });
  });

  it('raises an error for a rejected or invalid change', async () => {
    expect(await seen('refused')).toEqual([
      'CHANGE_REFUSED',
      'NOT_PERMITTED',
      'INVALID_FIELD',
      'INVALID_FIELD',
      'INVALID_FIELD',
    ]);
  });

  it('lists pending changes across several pages', async () => {
    expect(await seen('many')).toEqual({ paged: true, count: 12 });
  });
});
