import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { EXIT } from '@concordat/tooling';
import { partyId, temporaryFolder } from '@concordat/tooling/testing';
import { run } from '../../testing/captured';

const folder = temporaryFolder();
const at = (name: string): string => join(folder.path, name);
const genesis = ['--genesis', at('genesis.json')];
const HOME = { HOME: at('home') };
const ASK = ['request', '--kind', 'pay', '--once', 'a'];
const SET = ['policy', 'set', 'p', '--approver', partyId('a')];

beforeAll(async () => {
  await run(['setup', 'genesis', '--nodes', '4', '--keys', at('keys'), '--out', at('genesis.json')]);
  const policy = { name: 'p', kinds: ['p'], requesters: 'anybody', rule: 0, executors: [] };
  writeFileSync(at('typo.json'), JSON.stringify({ ...policy, exclusiv: true }));
  writeFileSync(at('list.json'), JSON.stringify([policy]));
  writeFileSync(at('short'), 'secret\n');
});
afterAll(folder.remove);

describe('local input validation of `concordat ticket`', () => {
  it.each([
    [['run', '--', 'make'], "required option '--kind"],
    [['run', '--kind', 'k', 'make'], 'only options before --'],
    [['run', '--kind', 'k', 'web', '--', 'make'], 'only options before --'],
    [['run', '--kind', 'k', '--', ''], 'the command is empty'],
    [['run', '--kind', 'k', '--once', '', '--', 'make'], '--once is empty'],
    [['run', '--kind', 'a b', '--', 'make'], 'kind: must be 1 to 64'],
    [
      ['run', '--kind', 'k', '--store', at('short'), '--', 'make'],
      'cannot be used to record executed commands (EEXIST)',
    ],
    [['run', '--kind', 'k', '--', 'make', 'x'.repeat(1024 * 1024)], 'the limit is 1048576 bytes (1 MiB)'],
    [['request', '--kind', 'k'], "required option '--once"],
    [[...ASK, '--arguments', '{a:1}'], 'arguments: not JSON'],
    [[...ASK, '--arguments', '{"to":1,"to":2}'], 'to appears twice'],
    [[...ASK, '--arguments', '{"to":12345678901234567891}'], 'to is a number that cannot be represented exactly'],
    [[...ASK, '--arguments', '{}', '--arguments-file', '-'], 'cannot be used with'],
    [[...ASK, '--salt-file', at('short')], 'salt: must be text of 16 characters'],
    [[...ASK, '--salt-file', at('none/salt')], 'cannot be written (ENOENT)'],
    [[...ASK, '--cost-max', '19.99'], 'count money in cents'],
    [['settle', '7', 'done', '--cost', '19,99'], 'count money in cents'],
    [['budget', 'set', 'daily', '19.99'], 'count money in cents'],
    [['show', '0'], 'a whole number from 1'],
    [['vote', '7', 'yes'], 'Allowed choices are approve, reject'],
    [['vote', '7', 'approve', '--digest', 'abc'], '64 hexadecimal digits'],
    [['vote', '7', 'approve', '--salt-file', at('short')], 'requires --arguments'],
    [['settle', '7', 'unsure'], 'Allowed choices are done, failed, no_effect'],
    [['revoke', '7', '--reason', 'x'.repeat(513)], 'reason: must be text of at most 512 bytes'],
    [['watch', '--webhook-format', 'slack'], '--webhook-format requires --webhook or'],
    [['watch', '--webhook-approver', 'me'], '--webhook-approver requires --webhook or'],
    [['watch', '--webhook-approver', 'me', '--mine'], 'cannot be used with'],
    [['watch', '--webhook-format', 'teams'], 'Allowed choices are json, slack, ntfy'],
    [
      ['watch', '--webhook', 'http://127.0.0.1:26999', '--webhook-arguments'],
      'requires --webhook-format slack or ntfy',
    ],
    [['watch', '--webhook', 'http://127.0.0.1:26999', '--webhook-format', 'ntfy'], 'must end with its topic'],
    [['watch', '--mine', '--after', '1'], 'cannot be used with'],
    [['policy', 'set', at('none.json')], 'cannot be read (ENOENT)'],
    [['policy', 'set', at('typo.json')], 'exclusiv: is not known'],
    [['policy', 'set', at('list.json')], 'must contain one policy'],
    [['policy', 'set', 'p', '--exclusive'], 'specify an --approver'],
    [[...SET, '--executor', 'bob'], "--executor: 'bob' is not a client id"],
    [[...SET, '--requester', 'anybody', '--requester', 'me'], 'anybody cannot be combined'],
    [[...SET, '--approver', `b=${partyId('a')}`], 'must not contain the same id twice'],
    [[...SET, '--cost-from', 'cents'], 'must be a JSON pointer'],
    [[...SET, '--up-to', '5000'], 'an amount and a rule'],
    [[...SET, '--up-to', '49.99=0'], 'count money in cents'],
    [[...SET, '--up-to', '5=0', '--up-to', '5=1'], 'already has a rule'],
    [[...SET, '--unit', 'EUR'], 'a name and a number of decimals'],
    [['policy', 'update', 'p', '--no-cost-from', '--up-to', '5=0'], 'cannot be combined with --no-cost-from'],
    [[...SET, '--rule', 'most'], 'a number of approvals'],
    [['budget', 'set', 'a b', '1'], 'name: must be 1 to 64'],
    [['halt'], 'exactly one of --all, --kind and --agent'],
    [['halt', '--kind', ''], 'must be 1 to 64'],
    [['resume', '--all', '--kind', 'k'], 'exactly one of --all, --kind and --agent'],
  ])('rejects invalid arguments with a usage error (case %#)', async (args, says) => {
    const { exitCode, out, err } = await run(['ticket', ...args], HOME);
    expect({ exitCode, out }).toEqual({ exitCode: EXIT.usage, out: '' });
    expect(err).toContain(says);
  });

  it('`ticket run` asks for an explicit storage location (--store) when HOME is not set', async () => {
    expect((await run(['ticket', 'run', '--kind', 'k', '--', 'make'])).err).toContain('pass --store');
  });

  it('creates the salt file for hashing private arguments once, readable only by its owner', async () => {
    const ask = ['ticket', ...ASK, '--salt-file', at('salt'), ...genesis];
    await run(ask, HOME);
    const first = readFileSync(at('salt'), 'utf8');
    await run(ask, HOME);
    expect(first).toMatch(/^[\w-]{32}\n$/);
    expect([readFileSync(at('salt'), 'utf8'), statSync(at('salt')).mode & 0o777]).toEqual([first, 0o600]);
  });

  it.each(['ftp://127.0.0.1/secret', 'secret'])(
    'rejects a webhook address that is not an HTTP(S) URL, and omits the address from the error (input: "%s")',
    async (url) => {
      const { exitCode, err } = await run(['ticket', 'watch', '--webhook', url]);
      expect(exitCode).toBe(EXIT.usage);
      expect(err).toMatch(/^concordat: the webhook must be an address that begins with http:\/\/ or https:\/\/\.\n$/);
    },
  );
});

describe('concordat ticket whoami', () => {
  it('prints the same client id as `concordat state id`, and needs no running cluster', async () => {
    const { out } = await run(['ticket', 'whoami'], HOME);
    expect(out).toMatch(/^[\w-]{43}\n$/);
    expect((await run(['state', 'id', ...genesis], HOME)).out).toBe(out);
  });

  it('prints for --key the client id that `concordat setup key` reported', async () => {
    const made = JSON.parse((await run(['setup', 'key', at('alice.json'), '--json'])).out) as {
      readonly client_id: string;
    };
    expect((await run(['ticket', 'whoami', '--key', at('alice.json')])).out).toBe(`${made.client_id}\n`);
  });

  it('rejects a missing --genesis file', async () => {
    expect((await run(['ticket', 'whoami', '--genesis', at('none')], HOME)).exitCode).toBe(EXIT.usage);
  });
});
