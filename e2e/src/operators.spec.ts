import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect, type ChangeList } from '@concordat/client';
import { until } from '@concordat/until';
import { concordatIn, type CommandResult } from './testing/command-line';
import { LocalUp } from './testing/local-up';
import { Shell } from './testing/shell';

const PENDING = 6;
let up: LocalUp;

const at = (name: string): string => join(up.folder, name);
const home = () => ({ HOME: up.folder, XDG_CONFIG_HOME: at('config') });
const offline = (...args: string[]): Promise<CommandResult> =>
  concordatIn(home(), ...args, '--genesis', at('genesis.json'));
const run = (...args: string[]): Promise<CommandResult> => offline(...args, '--server', up.urlOf('node-0'));
const as = (operator: string, ...args: string[]): Promise<CommandResult> =>
  run(...args, '--operator-key', at(`${operator}.json`));
const pending = async () => ((await run('operator', 'change', 'list')).body as unknown as ChangeList).changes;
const failure = (exitCode: number, text: string) => ({
  exitCode,
  body: { error: { message: expect.stringContaining(text) as string } },
});
const newKey = async (name: string) =>
  (await concordatIn(home(), 'setup', 'key', at(`${name}.json`))).body['public_key'] as string;

/** Runs a command as the first and the second operator, and returns what the second sees. */
async function byTwo(...args: string[]): Promise<CommandResult> {
  expect(await as('operator', ...args)).toMatchObject(failure(PENDING, '1 of 2 operator approvals'));
  return as('operator-2', ...args);
}

beforeAll(async () => {
  up = await LocalUp.start('--no-guards', '--operators', '3', '--operator-threshold', '2');
});
afterAll(() => up.stop());

describe('the CLI when two of three operators must approve each admin change', () => {
  it('sets a policy when a second operator runs the same command', async () => {
    const set = ['ticket', 'policy', 'set', 'pay', '--rule', '0'];
    expect(await as('operator', ...set)).toMatchObject(failure(PENDING, 'missing: operator-2, operator-3'));
    expect(await run('ticket', 'policy', 'list')).toMatchObject({ body: { policies: [] } });
    expect(await as('operator-3', ...set)).toMatchObject({ exitCode: 0, body: { name: 'pay', version: 1 } });
    expect(await as('operator-2', ...set)).toMatchObject(failure(PENDING, 'The same change was already applied'));
    const id = (await pending())[0]?.id ?? '';
    expect(await as('operator-2', 'operator', 'change', 'withdraw', id)).toMatchObject({ body: { withdrawn: true } });
    expect(await as('operator', 'operator', 'change', 'withdraw', id)).toMatchObject(failure(1, 'does not undo it'));
    expect(await pending()).toEqual([]);
  });

  it('prints a change that awaits approval untruncated and with control characters escaped, and lets a second operator approve it by id', async () => {
    const genesis: unknown = JSON.parse(readFileSync(at('genesis.json'), 'utf8'));
    const swarm = await connect({ servers: up.urlOf('node-1'), genesis, keyFile: at('operator.json') });
    try {
      const value = `\u001b[2J\u202e${'long '.repeat(500)}end`;
      await expect(swarm.state.put('~other/key', value)).rejects.toMatchObject({
        code: 'APPROVALS_PENDING',
        progress: { threshold: 2 },
      });
      const id = await until('the change is listed', async () => (await pending())[0]?.id);
      const shown = await new Shell(['operator', 'change', 'show', id, '--swarm', up.folder], home()).finish();
      expect(shown.out).toContain(`"\\u001b[2J\\u202e${'long '.repeat(500)}end"`);
      const { revision } = await swarm.changes.get(id);
      expect(await as('operator-2', 'operator', 'change', 'approve', id)).toMatchObject({ exitCode: 0 });
      expect(await as('operator-3', 'operator', 'change', 'approve', id)).toMatchObject({
        exitCode: 0,
        body: { code: 'ALREADY_APPLIED' },
      });
      expect((await swarm.state.get('~other/key')).entry?.value).toBe(value);
      expect((await swarm.changes.watch({ after: revision }).next()).value).toMatchObject({
        id,
        approvers: ['operator-1', 'operator-2'],
      });
    } finally {
      await swarm.close();
    }
  });

  it('lets one operator alone pause all tickets in an emergency, but not again right after two operators ended that pause', async () => {
    expect(await as('operator-3', 'ticket', 'halt', '--all')).toMatchObject({ exitCode: 0 });
    expect(await byTwo('ticket', 'resume', '--all')).toMatchObject({ body: { resumed: true } });
    expect(await as('operator-3', 'ticket', 'halt', '--all')).toMatchObject(failure(PENDING, 'nothing is halted yet'));
  });

  it('applies a change from a file signed offline exactly once, and rejects the file if it was edited after signing', async () => {
    const file = at('budget.json');
    const sign = (operator: string) =>
      offline('operator', 'change', 'sign', file, '--operator-key', at(`${operator}.json`));
    expect(await run('ticket', 'budget', 'set', 'all', '12345', '--out', file)).toMatchObject({ exitCode: 0 });
    expect(await run('operator', 'change', 'submit', file)).toMatchObject(failure(2, 'has no signature'));
    writeFileSync(at('distant.json'), readFileSync(file, 'utf8').replace('"expires_at": ', '"expires_at": 1'));
    expect(await offline('operator', 'change', 'sign', at('distant.json'))).toMatchObject(
      failure(2, 'not within the next 31 days'),
    );
    await sign('operator-2');
    expect(await run('operator', 'change', 'submit', file)).toMatchObject({ exitCode: PENDING });
    expect(await offline('operator', 'change', 'sign', file, '--operator-key', 'a', '--member-key', 'b')).toMatchObject(
      failure(2, 'cannot be used with'),
    );
    await sign('operator-3');
    writeFileSync(at('edited.json'), readFileSync(file, 'utf8').replace('"limit": 12345', '"limit": 99999'));
    expect(await run('operator', 'change', 'submit', at('edited.json'))).toMatchObject(
      failure(1, 'signature is not valid'),
    );
    expect(await run('operator', 'change', 'submit', file)).toMatchObject({
      exitCode: 0,
      body: { budget: { limit: 12345 } },
    });
    expect(await run('operator', 'change', 'submit', file)).toMatchObject({ body: { code: 'ALREADY_APPLIED' } });
  });

  it('adds a member with two operator approvals, and can remove it with approvals from a quorum of members instead', async () => {
    await newKey('new-member');
    const node = ['--node-id', 'node-4'];
    await offline('member', 'prove-key', ...node, '--key', at('new-member.json'), '--out', at('proof.json'));
    writeFileSync(at('lowers-f.json'), readFileSync(at('proof.json'), 'utf8').replace('{', '{"f":0,'));
    expect(await as('operator', 'member', 'join', ...node, '--proof', at('lowers-f.json'))).toMatchObject(
      failure(2, 'f is not known'),
    );
    expect(await byTwo('member', 'join', ...node, '--proof', at('proof.json'))).toMatchObject({
      body: { status: 'effective', effective_epoch: 1 },
    });
    const codes: number[] = [];
    for (const index of [0, 1, 2, 3])
      codes.push((await run('member', 'leave', ...node, '--member-key', at(`node-${index}/key.json`))).exitCode);
    expect(codes).toEqual([PENDING, PENDING, PENDING, 0]);
    expect(await as('operator', 'member', 'leave', '--node-id', 'node-3')).toMatchObject(failure(1, 'must specify f'));
  });

  it('rotates and removes an operator, but rejects a removal that leaves too few operators', async () => {
    expect(await byTwo('operator', 'rotate', 'operator-3', '--public-key', await newKey('next'))).toMatchObject({
      exitCode: 0,
    });
    expect(await pending()).toEqual([]);
    expect(await as('operator-3', 'operator', 'threshold', '1')).toMatchObject(
      failure(1, 'does not belong to an operator'),
    );
    expect(await as('next', 'operator', 'threshold', '1')).toMatchObject({ exitCode: PENDING });
    expect(await byTwo('operator', 'remove', 'operator-3')).toMatchObject({ exitCode: 0 });
    expect(await as('operator', 'operator', 'remove', 'operator-2')).toMatchObject(
      failure(1, 'a threshold of at most 1'),
    );
    expect((await run('operator', 'list')).body).toMatchObject({
      threshold: 2,
      operators: [{ name: 'operator-1' }, { name: 'operator-2' }],
    });
  });
});
