import { existsSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '@concordat/until';
import { concordatIn, type CommandResult } from './testing/command-line';
import { LocalUp } from './testing/local-up';

let up: LocalUp;
let work: string;

const at = (name: string): string => join(work, name);
const read = (name: string): string => readFileSync(at(name), 'latin1');
/** Runs a command line, in which `@NAME` is a file of the current test. */
const run = (line: string): Promise<CommandResult> =>
  concordatIn(
    { HOME: up.folder, XDG_CONFIG_HOME: join(up.folder, 'config'), XDG_STATE_HOME: join(up.folder, 'state') },
    ...line.split(' ').map((word) => (word.startsWith('@') ? at(word.slice(1)) : word)),
    ...['--swarm', up.folder],
  );
async function succeed(...lines: readonly string[]): Promise<void> {
  for (const line of lines) expect({ line, ...(await run(line)) }).toMatchObject({ line, exitCode: 0 });
}
const kept = (): string[] =>
  readdirSync(work)
    .filter((name) => /^out\..+\.old$/.test(name))
    .map(read);
const failure = (exitCode: number, text: string) => ({
  exitCode,
  body: { error: { message: expect.stringContaining(text) as string } },
});

let payments = 0;
/** Finishes a ticket, and waits until the logger has it. */
async function pay(): Promise<void> {
  const key = `invoice-${++payments}`;
  const { body } = await run(`ticket request --kind pay --once ${key}`);
  await succeed(`ticket revoke ${String(body['id'])}`);
  await until('the logger has the ticket', async () =>
    JSON.stringify((await run('audit log tickets')).body).includes(key),
  );
}

beforeAll(async () => {
  up = await LocalUp.start('--nodes', '1');
  work = mkdtempSync(join(up.folder, '.work-'));
  writeFileSync(at('app.mjs'), 'export const calls = { one: () => 1 };');
  await succeed('ticket policy set pay --rule 0', 'state put a/1 x', 'state put b/1 y');
  await succeed('app deploy one @app.mjs', 'app deploy two @app.mjs');
  await pay();
});
beforeEach(() => {
  work = mkdtempSync(join(up.folder, '.work-'));
});
afterAll(() => up.stop());

describe('a command that writes to an existing file', () => {
  it.each([
    ['decide 1 --cert @out', 'decide 2 --cert @out'],
    ['state get a/1 --proof @out', 'state get b/1 --proof @out'],
    ['state export a/ --out @out', 'state export b/ --out @out'],
    ['app export one --out @out', 'app export two --force --out @out'],
    ['audit log tickets --export @out', 'audit log tickets --kind other --export @out'],
    ['audit log tickets --until 2020-01-01 --export @out', 'audit log tickets --since 2020-01-02 --export @out'],
    ['audit log tickets --export @out', 'audit log export @out'],
    ['audit log export @out', 'audit log tickets --export @out'],
    ['operator snapshot save @out', 'audit epochs --out @out'],
  ])('keeps the output of `%s` after `%s`', async (first, second) => {
    await succeed(first);
    const earlier = read('out');
    await succeed(second);
    expect(kept()).toEqual([earlier]);
    expect(read('out')).not.toBe(earlier);
  });

  it('keeps no copies of a repeated backup', async () => {
    const names = ['log', 'tickets', 'keys', 'snapshot'];
    const backup = (): Promise<void> =>
      succeed(
        'audit log export @log',
        'audit log tickets --export @tickets',
        'state export --out @keys',
        'operator snapshot save @snapshot',
      );
    await backup();
    const earlier = names.map(read);
    await succeed('state put a/1 changed');
    await pay();
    await backup();
    expect(names.filter((name, index) => read(name) === earlier[index])).toEqual([]);
    expect(readdirSync(work).sort()).toEqual(names.toSorted());
  });

  it('keeps every certificate of concurrent runs', async () => {
    await Promise.all(['1', '2', '3', '4'].map((value) => succeed(`decide ${value} --cert @out`)));
    expect(new Set([read('out'), ...kept()]).size).toBe(4);
  });

  it('proposes nothing if the certificate cannot be saved', async () => {
    expect(await run('decide unsaved --cert @missing/out')).toMatchObject(failure(2, 'ENOENT'));
    expect(await run(`decide unsaved --cert ${join(up.folder, 'operator.json')}`)).toMatchObject(
      failure(2, 'private key'),
    );
    await succeed('decide saved');
    expect(JSON.stringify((await run('proposal history')).body).match(/\w*saved/g)).toEqual(['saved']);
  });
});

describe('a command that finds the output of a finished run', () => {
  it("fails to replace a client's key with the key that the client has", async () => {
    await succeed('client grant payer --out @payer', 'client replace-key payer --out @new');
    expect(await run('client replace-key payer --out @new')).toMatchObject(failure(1, 'no key was replaced'));
    expect(await run('client replace-key payer --out @newer')).toMatchObject({ exitCode: 0, body: { changed: true } });
  });

  it.each([
    ['ticket halt --all', 'ticket resume --all', 'that halt has ended'],
    ['app pause one', 'app resume one', 'one is not paused now'],
  ])('submits the file of `%s` again only while its effect lasts', async (change, undo, reason) => {
    await succeed(`${change} --out @out`, 'operator change sign @out', 'operator change submit @out');
    expect(await run('operator change submit @out')).toMatchObject({ exitCode: 0, body: { code: 'ALREADY_APPLIED' } });
    await succeed(undo);
    expect(await run('operator change submit @out')).toMatchObject(failure(1, reason));
    expect(kept()).toEqual([]);
  });

  it('fails if an upgrade needs no change file', async () => {
    expect(await run('member upgrade --out @out')).toMatchObject(failure(1, 'no file was written'));
    expect(existsSync(at('out'))).toBe(false);
  });
});
