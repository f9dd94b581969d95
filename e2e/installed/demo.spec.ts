import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { verifyReceipt } from '@concordat/client/verify';
import { verifierPrimitives } from '@concordat/crypto';
import { genesisFromJson } from '@concordat/protocol';
import { until } from '@concordat/until';
import { EmptyFolder } from './empty-folder';

let folder: EmptyFolder;

beforeAll(async () => {
  folder = await EmptyFolder.withPackages();
  mkdirSync(folder.file('tmp'));
  folder.env['TMPDIR'] = folder.file('tmp');
});
afterAll(() => EmptyFolder.removeAll());

/**
 * Returns the ids of the processes that run from this installation. Works only on Linux; elsewhere the list is empty.
 */
const running = (): string[] =>
  (process.platform === 'linux' ? readdirSync('/proc') : []).filter((pid) => {
    try {
      return readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes(folder.path);
    } catch {
      return false;
    }
  });

async function expectNothingLeft(): Promise<void> {
  expect(readdirSync(folder.file('tmp'))).toEqual([]);
  await until('all processes have ended', () => running().length === 0);
}

describe("the installed `concordat lab demo pay`, which compares an agent's payments with and without tickets", () => {
  let printed: string;
  /** Returns the amounts that the bank booked for an invoice, first without tickets and then with tickets. */
  const paid = (invoice: number): number[][] =>
    ['without', 'with'].map((side) =>
      folder
        .read(`kept/ledger-${side}.jsonl`)
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line) as { invoice: number; amount: number })
        .filter((booking) => booking.invoice === invoice)
        .map(({ amount }) => amount),
    );
  const step = (number: number): string => printed.split('\n\n').find((part) => part.startsWith(`${number}. `)) ?? '';

  beforeAll(async () => {
    printed = await folder.run('concordat', 'lab', 'demo', 'pay', '--keep', 'kept');
  });

  it('step 1: after a lost response, pays twice without tickets and once with tickets', () => {
    expect(paid(17)).toEqual([[9_000, 9_000], [9_000]]);
    expect(step(1)).toMatch(/paid twice \(90\.00 \+ 90\.00\) +\| .*paid once \(90\.00\)/);
  });

  it('step 2: pays an amount injected by a malicious page when run without tickets, and pays nothing with tickets', () => {
    expect(paid(18)).toEqual([[900_000], []]);
    expect(step(2)).toContain('ARGUMENTS_DIFFER');
  });

  it('step 3: after the payer is killed, pays twice without tickets and once with tickets', () => {
    expect(paid(19)).toEqual([[9_000, 9_000], [9_000]]);
    expect(step(3)).toMatch(/SIGKILL.*SIGKILL.*as unsure.*settles it: done/s);
  });

  it('step 4: pays once while one member is down and another is Byzantine', () => {
    expect(paid(20)).toEqual([[], [9_000]]);
    expect(step(4)).toMatch(/is killed.*"already paid" in [1-9]/s);
    expect(genesisFromJson(JSON.parse(folder.read('kept/genesis.json'))).table.f).toBe(2);
  });

  it('step 5: saves a receipt that is valid offline, and invalid with one digit changed', () => {
    const genesis = genesisFromJson(JSON.parse(folder.read('kept/genesis.json')));
    const verify = (receipt: string) => verifyReceipt(JSON.parse(receipt), genesis, verifierPrimitives('ed25519'));
    const receipt = folder.read('kept/receipt.json');
    expect(verify(receipt)).toMatchObject({ holds: true, ticket: { key: 'invoice-17', state: 'done', cost: 9_000 } });
    expect(folder.read('kept/receipt-changed.json')).toBe(receipt.replace('"cost": 9000', '"cost": 9001'));
    expect(verify(folder.read('kept/receipt-changed.json')).holds).toBe(false);
  });

  it('fits 100 columns, and leaves no temporary file or process', async () => {
    expect(printed.split('\n').filter((line) => line.length > 100)).toEqual([]);
    await expectNothingLeft();
  });

  it('fails if the --keep directory already exists', async () => {
    await expect(folder.run('concordat', 'lab', 'demo', 'pay', '--keep', 'kept')).rejects.toThrow(
      /exit code 2.*exists/s,
    );
  });
});

it('`concordat lab demo pay` reports a Ctrl-C, and leaves no temporary file or process', async () => {
  const demo = spawn('concordat', ['lab', 'demo', 'pay'], { cwd: folder.path, env: folder.env });
  const [gone, said] = [once(demo, 'exit'), text(demo.stderr)];
  // When the demo prints its table header, the members and the payers are running.
  await Promise.race([once(demo.stdout, 'data'), gone]);
  if (process.platform === 'linux') expect(running().length).toBeGreaterThan(7);
  demo.kill('SIGINT');
  expect([await gone, await said]).toEqual([[1, null], expect.stringContaining('the demo was interrupted')]);
  await expectNothingLeft();
});
