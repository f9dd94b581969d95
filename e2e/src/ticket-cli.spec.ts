import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { connect, type PolicyTerms, type SwarmClient, type Ticket } from '@concordat/client';
import { createKeyFile, nativeHash, readKeyFile } from '@concordat/crypto';
import { clientId } from '@concordat/protocol';
import { until } from '@concordat/until';
import { CLI } from './testing/command-line';
import { LocalUp } from './testing/local-up';
import { type Ended, runs, Shell } from './testing/shell';
import { ROOT } from './testing/swarm';

const folder = mkdtempSync(join(tmpdir(), 'concordat-tickets-'));
const at = (name: string): string => join(folder, name);
const HOME = { HOME: folder, XDG_CONFIG_HOME: at('config'), XDG_STATE_HOME: at('state') };
mkdirSync(at('config/concordat'), { recursive: true });
const newId = (file: string): string => clientId(nativeHash, createKeyFile(at(file), 'ed25519').publicKey);
const [me, bob] = [newId('config/concordat/client-ed25519.json'), newId('bob.json')];
const BOB = ['--key', at('bob.json')];
const containing = (text: string): string => expect.stringContaining(text) as string;
const shells: Shell[] = [];
let up: LocalUp;
let operator: SwarmClient;

function start(...args: readonly string[]): Shell {
  const words = ['policy', 'budget'].includes(args[0] ?? '') ? 2 : 1;
  const all = ['ticket', ...args.slice(0, words), '--swarm', up.folder, ...args.slice(words)];
  const shell = new Shell(all, HOME);
  shells.push(shell);
  return shell;
}

const ticket = (...args: readonly string[]): Promise<Ended> => start(...args).finish();
const run = (kind: string, flags: readonly string[], script: string): Shell =>
  start('run', '--kind', kind, ...flags, '--', 'sh', '-c', script);
const ticketOf = async (kind: string, key: string): Promise<Ticket | null> => operator.tickets.find(kind, key);
const setPolicy = (kind: string, terms: Partial<PolicyTerms> = {}): Promise<unknown> =>
  operator.tickets.setPolicy({ name: kind, kinds: [kind], requesters: 'anybody', rule: 0, executors: [me], ...terms });
const byBob = (): Partial<PolicyTerms> => ({ rule: 1, approvers: [{ id: bob, name: 'bob' }] });

/** Runs the first command in an error message with a shell, and resolves with its output. */
async function paste({ err }: Ended): Promise<string> {
  const words = /`[^`]*?concordat (ticket [^`]*)`/.exec(err)?.[1];
  if (words === undefined) throw new Error(`there is no command in: ${err}`);
  const line = `"${process.execPath}" "${CLI}" ${words}`;
  return (await promisify(execFile)('sh', ['-c', line], { cwd: '/', env: { ...process.env, ...HOME } })).stdout;
}

beforeAll(async () => {
  const how = { command: process.execPath, args: [CLI], env: { ...process.env, ...HOME } };
  up = await LocalUp.launch(how, at('.concordat/local'), ['--no-guards']);
  const genesis: unknown = JSON.parse(readFileSync(join(up.folder, 'genesis.json'), 'utf8'));
  const { privateKey } = readKeyFile(join(up.folder, 'operator.json'));
  operator = await connect({ servers: up.urlOf('node-0'), genesis, privateKey });
});
afterAll(async () => {
  for (const { child } of shells) child.kill('SIGKILL');
  await operator.close();
  await up.stop();
  rmSync(folder, { recursive: true, force: true });
});

it('the commands in docs/ticket-commands.md print the documented output', async () => {
  const page = readFileSync(join(ROOT, 'docs/ticket-commands.md'), 'utf8');
  const code = Array.from(page.matchAll(/^```sh\n([^]*?)^```$/gm), ([, block]) => block).join('\n');
  mkdirSync(at('bin'));
  writeFileSync(at('bin/concordat'), `#!/bin/sh\nexec "${process.execPath}" "${CLI}" "$@"\n`, { mode: 0o755 });
  const env = { ...process.env, ...HOME, PATH: [at('bin'), process.env['PATH']].join(delimiter) };
  const { stdout, stderr } = await promisify(execFile)('bash', ['-e', '-c', code], {
    cwd: folder,
    env,
    timeout: 240_000,
  });
  let printed = stdout;
  for (const [, promised = ''] of code.matchAll(/# → (.*)$/gm)) {
    expect(printed).toContain(promised);
    printed = printed.slice(printed.indexOf(promised) + promised.length);
  }
  expect(stderr).toContain('(deploy of web) is waiting for the vote of alice');
  for (const text of [stdout, stderr]) expect(text).toMatch(/http:\/\/127\.0\.0\.1:\d+\/#ticket=\d+$/m);
});

it("the CLI shows an approver a ticket's large arguments in full, and detects whether a copy matches the ticket's signed receipt", async () => {
  await setPolicy('large', byBob());
  const text = JSON.stringify({ content: `${'a line\n'.repeat(20_000)}the last line` });
  writeFileSync(at('large.json'), text);
  writeFileSync(at('changed.json'), text.replace('last', 'lost'));
  const id = (
    await ticket('request', '--kind', 'large', '--once', 'a', '--arguments-file', at('large.json'))
  ).out.trim();
  expect(JSON.parse((await ticket('show', id, '--json')).out)).toHaveProperty('arguments', text);
  expect(await ticket('vote', id, 'approve', ...BOB)).toMatchObject({ exitCode: 0, out: containing('the last line') });
  writeFileSync(at('large-receipt.json'), JSON.stringify(await operator.tickets.receipt(Number(id))));
  const verify = (file: string): Promise<Ended> =>
    new Shell(
      ['verify', at('large-receipt.json'), '--genesis', join(up.folder, 'genesis.json'), '--arguments-file', at(file)],
      HOME,
    ).finish();
  expect(await verify('large.json')).toMatchObject({ exitCode: 0, out: containing('the last line') });
  expect(await verify('changed.json')).toMatchObject({ exitCode: 1, out: containing('does not match') });
});

describe('`concordat ticket run`, which runs a shell command after approval', () => {
  it('runs a command line above 16 KiB', async () => {
    await setPolicy('long');
    const script = `text=${'x'.repeat(40_000)}; echo \${#text}`;
    expect(await run('long', [], script).finish()).toMatchObject({ exitCode: 0, out: '40000\n' });
  });

  it('waits until another ticket frees an exclusive resource, then runs the command only once although two processes share the ticket', async () => {
    await setPolicy('turns', { exclusive: true });
    const turn = (key: string, ...more: string[]): Shell =>
      run(
        'turns',
        ['--resource', 'db', '--once', key, ...more],
        `echo $FENCE >> ${at('turns')}; echo in $FENCE; cat; exit 3`,
      );
    const first = turn('a');
    const [fence = 0] = await first.prints(/in (\d+)/);
    const [second, twin] = [turn('b'), turn('b', '--store', at('other-machine'))];
    await Promise.all(
      [second, twin].map((shell) => shell.prints(/is waiting for 'db': the resource is in use until ticket \d+ ends/)),
    );
    expect(readFileSync(at('turns'), 'utf8')).toBe(`${fence}\n`);
    const ended = await Promise.all([second, twin, first].map((shell) => shell.finish()));
    expect(ended.map(({ exitCode }) => exitCode)).toEqual([3, 3, 3]);
    const b = await ticketOf('turns', 'b');
    expect(b).toMatchObject({ state: 'failed', reason: 'exit code 3' });
    expect(readFileSync(at('turns'), 'utf8')).toBe(`${fence}\n${b?.fence ?? 0}\n`);
  });

  it('waits instead of rerunning the command while another process still runs it for the same ticket, even after the ticket times out', async () => {
    await setPolicy('long', { settle_ms: 10_000 });
    const script = `echo runs; until [ -e '${at('may-end')}' ]; do sleep 0.1; done`;
    const first = run('long', ['--once', 'a'], script);
    await first.prints(/runs/);
    await operator.tickets.wait((await ticketOf('long', 'a'))!, { until: ['unsure'] });
    const second = run('long', ['--once', 'a'], script);
    await second.prints(/waiting for it to finish/).finally(() => writeFileSync(at('may-end'), ''));
    expect(await Promise.all([first.finish(), second.finish()])).toMatchObject([
      { exitCode: 0 },
      { exitCode: 0, out: '' },
    ]);
  });

  it('records that the ticket had no effect if the command does not exist, and allows another attempt with --again', async () => {
    await setPolicy('missing');
    const args = ['--kind', 'missing', '--once', 'a'];
    expect(await ticket('run', ...args, '--', at('none'))).toMatchObject({ exitCode: 127 });
    expect(await ticketOf('missing', 'a')).toMatchObject({ state: 'no_effect' });
    expect(await ticket('run', ...args, '--again', '--', 'echo', '--json')).toMatchObject({
      exitCode: 0,
      out: '--json\n',
    });
  });

  it('while awaiting approval, revokes an unnamed ticket on Ctrl-C, but leaves a ticket named with --once pending on a timeout', async () => {
    await setPolicy('waits', byBob());
    const script = `touch ${at('waits')}`;
    const [unnamed, named] = [run('waits', [], script), run('waits', ['--once', 'a', '--wait', '100ms'], script)];
    const [id = 0] = await unnamed.prints(/ticket (\d+) \(waits\) is waiting for the vote of bob/);
    unnamed.child.kill('SIGINT');
    expect(await Promise.all([unnamed.finish(), named.finish()])).toMatchObject([{ exitCode: null }, { exitCode: 75 }]);
    expect(unnamed.child.signalCode).toBe('SIGINT');
    expect([(await operator.tickets.get(id)).state, (await ticketOf('waits', 'a'))?.state]).toEqual([
      'revoked',
      'asked',
    ]);
    expect(existsSync(at('waits'))).toBe(false);
  });

  it('forwards SIGTERM to the command, and does not rerun a command whose earlier run was ended by SIGKILL', async () => {
    await setPolicy('cut', { settle_ms: 600_000 });
    const script = 'echo runs $$; exec sleep 600';
    const [asked, killed] = [run('cut', ['--once', 'a'], script), run('cut', ['--once', 'b'], script)];
    const [[child = 0], [orphan = 0]] = await Promise.all([asked.prints(/runs (\d+)/), killed.prints(/runs (\d+)/)]);
    asked.child.kill('SIGTERM');
    killed.child.kill('SIGKILL');
    await once(killed.child, 'exit');
    process.kill(orphan, 'SIGKILL');
    const stopped = await asked.finish();
    expect([asked.child.signalCode, runs(child)]).toEqual(['SIGTERM', false]);
    expect(stopped.err).toMatch(/is unsure: the command was stopped with exit code 143.*ticket settle/);
    expect(await ticketOf('cut', 'a')).toMatchObject({ state: 'unsure' });
    expect(await run('cut', ['--once', 'a'], script).finish()).toMatchObject({ exitCode: 78, out: '' });

    const id = (await ticketOf('cut', 'b'))?.id ?? 0;
    const early = await ticket('settle', String(id), 'no_effect');
    expect(early).toMatchObject({ exitCode: 1, err: containing('may still be running') });
    const again = await run('cut', ['--once', 'b'], script).finish();
    expect(again).toMatchObject({ exitCode: 78, out: '' });
    expect(await paste(again)).toContain('is done');
    expect(await run('cut', ['--once', 'b'], script).finish()).toMatchObject({ exitCode: 0, out: '' });
  });
});

describe('a command that an error prints works in another directory', () => {
  it('to revoke a waiting ticket, as its requester or as an operator', async () => {
    await setPolicy('left', { ...byBob(), executors: [newId("carol's key.json")] });
    const leave = (key: string): Promise<Ended> =>
      run('left', ['--once', key, '--wait', '0s', '--key', at("carol's key.json")], 'true').finish();
    const left = await leave('a b');
    expect(left.err).toContain("--once 'a b'");
    expect(await paste(left)).toContain('is revoked');
    await leave('c');
    expect(await paste(await ticket('revoke', String((await ticketOf('left', 'c'))?.id)))).toContain('is revoked');
  });

  it('to settle a started ticket as its executor, or from the stated time as an operator', async () => {
    const { tickets } = operator;
    const action = { kind: 'stuck', arguments: {} };
    await setPolicy('stuck', { executors: [tickets.id!] });
    const started = await tickets.start((await tickets.request({ ...action, key: 'a' })).id, {
      ...action,
      store: 'lost',
    });
    const settle = ({ id }: Ticket, ...flags: string[]): Promise<Ended> =>
      ticket('settle', String(id), 'done', ...flags);
    expect(await paste(await settle(started, '--key', join(up.folder, 'operator.json')))).toContain('is done');

    await setPolicy('stuck', { executors: [bob], receipt_ms: 10_000 });
    await run('stuck', ['--once', 'b', ...BOB], 'kill -9 $PPID').finish();
    await run('stuck', ['--once', 'b', ...BOB], 'kill -9 $PPID').finish();
    const unsure = (await ticketOf('stuck', 'b'))!;
    const refused = await settle(unsure);
    const from = Date.parse(/after (\S+Z)/.exec(refused.err)?.[1] ?? '');
    expect(from).toBe(unsure.use_by);
    await until('the stated time', () => Date.now() > from);
    expect(await paste(refused)).toContain('is done');
  });

  it('to find the ticket on which a new approver can vote, with its warning and purpose', async () => {
    await operator.tickets.setBudget('moved', 5);
    await setPolicy('moved', { budget: 'moved', rule: 1, approvers: [{ id: newId('lost.json') }] });
    const purpose = 'a long purpose '.repeat(20).trim();
    const words = ['request', '--kind', 'moved', '--once', 'a', '--purpose', purpose];
    expect((await ticket(...words)).err).toContain('--cost-max');
    const request = (): Promise<Ended> => ticket(...words, '--cost-max', '0');
    const first = await request();
    await setPolicy('moved', { budget: 'moved', ...byBob() });
    const refused = await ticket('vote', first.out.trim(), 'approve', ...BOB);
    const id = (await request()).out.trim();
    expect(await paste(refused)).toMatch(new RegExp(`ticket ${id}: The declared cost is 0.*${purpose}`));
    const { out } = await ticket('watch', '--mine', '--kind', 'moved', '--count', '1', ...BOB);
    expect(out.split('\t')[7]).toContain(purpose);
    expect(await ticket('vote', id, 'approve', ...BOB)).toMatchObject({
      exitCode: 0,
      out: containing('The declared cost is 0'),
    });
  });
});

it('an approver learns of a ticket by webhook, and can approve a ticket with hidden arguments only by supplying those arguments', async () => {
  const posted: { readonly ticket: Ticket }[] = [];
  const signatures: unknown[] = [];
  const server = createServer((request, answer) => {
    signatures.push(request.headers['webhook-signature']);
    let text = '';
    request.on('data', (chunk: Buffer) => (text += chunk.toString()));
    request.on('end', () => answer.end(String(posted.push(JSON.parse(text) as { ticket: Ticket }))));
  });
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  await setPolicy('pay', byBob());
  const secretly = (amount: number) => ['--arguments', `{"amount": ${amount}}`, '--salt-file', at('salt')];
  const id = (await ticket('request', '--kind', 'pay', '--once', 'invoice-17', ...secretly(90))).out.trim();
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/secret`;
  writeFileSync(at('signing'), `whsec_${'secret'.repeat(6)}\n`);
  const watcher = start(
    'watch',
    '--kind',
    'pay',
    '--mine',
    '--webhook',
    url,
    '--webhook-secret-file',
    at('signing'),
    ...BOB,
  );
  const waiter = ticket('wait', id);
  expect(await ticket('vote', id, 'approve', ...BOB)).toMatchObject({ exitCode: 1, err: containing('are private') });
  await watcher.prints(/watching/);
  const later = await operator.tickets.request({ kind: 'pay', key: 'invoice-18', arguments: {} });
  await until('both are posted', () => posted[1]);
  expect(posted.map((post) => post.ticket.id).sort((a, b) => a - b)).toEqual([Number(id), later.id]);
  expect(signatures[0]).toMatch(/^v1,.{44}$/);
  expect(posted).toContainEqual(expect.objectContaining({ link: containing(`/#ticket=${id}`) }));
  watcher.child.kill('SIGTERM');
  expect(JSON.stringify(await watcher.finish())).not.toContain('secret');
  server.close();
  expect(await ticket('vote', id, 'approve', ...secretly(90), ...BOB)).toMatchObject({
    out: containing('{"amount":90}'),
  });
  expect(await waiter).toMatchObject({ exitCode: 0, out: `ticket ${id} is granted\n` });
});

it('an operator uses the CLI to set a budget, set a policy from stdin, and halt and resume tickets', async () => {
  expect((await ticket('budget', 'set', 'cloud', '100', '--window', '24h')).out).toMatch(/cloud.* 100 .* 24h/);
  const terms = {
    name: 'rent',
    kinds: ['rent'],
    requesters: [me],
    rule: 0,
    executors: [me],
    budget: 'cloud',
    version: 9,
  };
  expect((await start('policy', 'set', '-').finish(JSON.stringify(terms))).out).toContain('rent, version 1');
  await ticket('halt', '--kind', 'rent', '--reason', 'audit');
  const [refused, listed] = await Promise.all([
    run('rent', ['--cost-max', '0'], 'echo ran').finish(),
    ticket('list', '--kind', 'rent'),
  ]);
  expect(refused).toMatchObject({ exitCode: 77, out: '', err: containing('audit') });
  expect(listed.out).toBe('no tickets\n');
  await ticket('resume', '--kind', 'rent');
  expect(await operator.tickets.halts()).toEqual([]);
});
