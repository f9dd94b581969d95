import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { guideAt } from '../acceptance/guide';
import { LocalUp } from './testing/local-up';
import { PENDING } from './testing/operator-commands';
import { type Ended, Shell } from './testing/shell';

const GOOD = `export const calls = {
  fill(from, { store }) {
    for (let n = from; n < from + 400; n++) store.put('job/' + n, { n });
    store.put('larger than a batch', '"'.repeat(32000));
  },
};
export const queries = { get: (key, { store }) => store.get(key) };`;
let up: LocalUp;

const at = (name: string): string => join(up.folder, name);

function run(line: string, ...more: string[]): Promise<Ended> {
  return new Shell([...line.split(' '), ...more, '--swarm', up.folder], {
    HOME: up.folder,
    XDG_CONFIG_HOME: up.folder,
  }).finish();
}

const by = (operator: number, line: string, ...more: string[]) =>
  run(line, ...more, '--operator-key', at(`operator-${operator}.json`));
const checksum = async () => /"sha256":"\w+"/.exec((await run('app export jobs')).out)?.[0];

function moduleFile(code: string): string {
  writeFileSync(at('jobs.mjs'), code);
  return at('jobs.mjs');
}

/** Runs a command as the first operator, and returns the pending change with the command's messages. */
async function propose(line: string, ...more: string[]) {
  const ended = await run(line, ...more);
  expect(ended).toMatchObject({ exitCode: PENDING });
  return { id: /change (\w{64})/.exec(ended.err)?.[1] ?? '', err: ended.err };
}

async function byTwo(line: string, ...more: string[]): Promise<void> {
  await propose(line, ...more);
  expect(await by(2, line, ...more)).toMatchObject({ exitCode: 0 });
}

beforeAll(async () => {
  up = await LocalUp.start('--no-guards', '--profile', 'edge', '--operators', '3');
  await byTwo('app deploy jobs', moduleFile(GOOD));
  for (const from of ['0', '400', '800']) await run('app call jobs fill', from);
});
afterAll(() => up.stop());

describe('two of three operators, with small batches,', () => {
  it('see the functions that a typo removes before they approve it', async () => {
    const removed = /functions added +none\nfunctions removed +calls.fill\n/;
    const { id, err } = await propose('app deploy jobs', moduleFile(GOOD.replace('calls', 'call')));
    expect(err).toMatch(removed);
    expect((await run('operator change show', id)).out).toMatch(removed);
    expect(JSON.parse((await run('operator change show --json', id)).out)).toMatchObject({
      functions: { added: [], removed: ['calls.fill'] },
    });
    await run('operator change approve', id, '--out', at('typo.json'));
    expect((await run('operator change show', at('typo.json'))).out).toContain('queries.get; all others are removed');
    expect((await by(2, 'operator change approve', id)).err).toMatch(removed);
  });

  it('review a rollback, which a late operator does not undo', async () => {
    const { id } = await propose('app rollback jobs');
    expect((await run('operator change show', id)).out).toMatch(/back to version 1 .*functions added +calls.fill/s);
    await run('app rollback jobs --out', at('rollback.json'));
    for (const change of [id, at('rollback.json')])
      expect((await run('operator change show --code', change)).out).toBe(GOOD);
    expect((await by(2, 'app rollback jobs')).out).toContain('version 3 has the code of version 1');
    expect((await by(3, 'app rollback jobs')).err).toContain('already rolled back');
    expect((await run('app show jobs --code')).out).toBe(GOOD);
  });

  it('pause alone only if the terms allow it, and resume together', async () => {
    expect((await propose('app pause jobs')).err).toContain('nothing is paused yet');
    await byTwo('app deploy jobs --lone-pause', moduleFile(GOOD));
    expect(await by(3, 'app pause jobs')).toMatchObject({ exitCode: 0 });
    const response = await fetch(`${up.urlOf('node-1')}/api/v1/apps/call`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: '{"app":"jobs","function":"fill"}',
    });
    expect(await response.json()).toMatchObject({ error: { code: 'HALTED' } });
    expect((await run('app query jobs get "job/7" --json')).out).toBe('{"n":7}\n');
    await byTwo('app resume jobs');
  });

  it("migrate the data with the guide's code, and restore it with one approval each", async () => {
    await run('app export jobs --out', at('jobs.jsonl'));
    await byTwo('app deploy jobs', moduleFile(guideAt('docs/applications.md')('Migrate data in steps', 'js')));
    expect((await run('app query jobs job 7')).err).toContain('not finished');
    for (const moved of [200, 200, 200, 200, 200, 200, 0])
      expect((await run('app call jobs migrate')).out).toBe(`${moved}\n`);
    expect((await run('app query jobs job 7 --json')).out).toBe('{"n":7,"attempts":0}\n');
    await byTwo('app rollback jobs');
    await byTwo('app restore jobs', at('jobs.jsonl'));
    expect((await by(3, 'app restore jobs', at('jobs.jsonl'))).err).toContain('already restored');
    expect(readFileSync(at('jobs.jsonl'), 'utf8')).toContain(`"keys":1201,${await checksum()}`);
  });

  it('restore a removed application, also if the last approver lacks the file', async () => {
    const before = await checksum();
    await byTwo('app remove jobs --force');
    await byTwo('app deploy jobs', moduleFile(GOOD));
    const { id } = await propose('app restore jobs', at('jobs.jsonl'));
    const warning = 'until somebody sends the file';
    expect((await propose('operator change approve', id)).err).toContain(warning);
    expect((await run('operator change approve --json', id, '--out', at('restore.json'))).err).toContain(warning);
    for (const change of [id, at('restore.json')])
      expect((await run('operator change show', change)).out).toContain(warning);
    expect((await by(2, 'operator change approve', id)).err).toContain('run `concordat app restore jobs FILE`');
    expect((await run('app query jobs get "job/7"')).err).toContain('is being restored');
    // The fourth key does not exist, as on a machine whose operator keeps its key offline.
    expect((await by(4, 'app restore jobs', at('jobs.jsonl'))).out).toBe('Restored 1201 keys of jobs.\n');
    expect(await checksum()).toBe(before);
  });
});
