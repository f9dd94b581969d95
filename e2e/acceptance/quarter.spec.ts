import { readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { DAY_MS } from '@concordat/protocol';
import { until } from '@concordat/until';
import type { Browser } from 'playwright-core';
import { servePage, trustingFlags } from '../browser/approver-swarm';
import { startBrowser } from '../browser/browser';
import { Phone } from '../browser/phone';
import { measureOpening } from '../browser/transfer';
import { ROOT } from '../installed/empty-folder';
import { installed } from './acceptance';
import { Parties } from './deployments/parties';
import type { Job } from './terminal';

// The quarter ends today, and each step continues where the previous one ended.

const WEEKS = 13;
const SMALL_PAYMENTS = 20_000;
/** The weeks in which a payment reaches the bank without a reported outcome. */
const FAULTS: Readonly<Record<number, string>> = { 0: 'lost', 2: 'lost', 5: 'lost', 10: 'crash' };
/** Such a payment is settled after the export of its month, or not in this quarter. */
const WEEKS_TO_SETTLE = 5;
const SETTLED_LATE = 3;

/** Matches the columns `key`, `state`, `listed_as` and `cost_in_period`. */
const CSV_ROW = /^\d+,[^,]+,"pay","([^"]+)","(\w+)",.*,"(finished|open|earlier)",[^,]*,(\d*),/gm;

const swarm = new Parties();
const { terminal } = swarm;
const phones: Record<string, Phone> = {};
/** The bytes that each approver's phone transferred to open a ticket. */
const openings: number[] = [];
let browser: Browser;
let page: Awaited<ReturnType<typeof servePage>>;
let offsetMs: number;
let firstDay: string;
/** The first month that is not exported yet. */
let month: string;
let week = 0;
/** The ticket of each week's faulty payment. */
const faulty = new Map<number, string>();
const exportedMonths: string[] = [];

const json = async (line: string) => JSON.parse(await swarm.operator(`${line} --json`)) as Record<string, unknown>;
const today = (): string => new Date(Date.now() + offsetMs).toISOString().slice(0, 10);
const pay = (first: number, count: number, cents: number, fault = ''): Job =>
  terminal.start(
    `CONCORDAT_CONTEXT=alpha/payer node '${join(__dirname, 'programs/payments.mjs')}' ${first} ${count} ${cents} ${fault}`,
  );

function setClocks(): void {
  offsetMs = (week - WEEKS) * 7 * DAY_MS;
  terminal.write('next-clock', String(offsetMs));
  renameSync(terminal.file('next-clock'), terminal.file('clock'));
}

/** Exports a month, such as 2027-01, without waiting for the logger. */
async function exportMonth(month: string, options = ''): Promise<void> {
  const end = new Date(`${month}-01T00:00:00Z`);
  end.setUTCMonth(end.getUTCMonth() + 1);
  await swarm.operator(
    `audit log tickets --since ${month}-01 --until ${end.toISOString()} --export ${month}.jsonl ${options}`,
  );
  exportedMonths.push(month);
}

async function payAndSettleLate(): Promise<void> {
  const due = faulty.get(week - WEEKS_TO_SETTLE);
  if (due !== undefined) await swarm.change(`ticket settle ${due} done --as-operator`);
  if (!(week in FAULTS)) return;
  const payment = pay(50 + week, 1, 1999, FAULTS[week]);
  faulty.set(week, await payment.prints(/"open":(\d+)/));
  await payment.finish();
}

async function workUntil(lastWeek: number): Promise<void> {
  const paidBefore = (number: number): number => Math.round((SMALL_PAYMENTS * number) / WEEKS);
  while (week < lastWeek) {
    const count = paidBefore(week + 1) - paidBefore(week);
    expect(await pay(100 + paidBefore(week), count, 1999).result()).toEqual({ paid: count });
    await payAndSettleLate();
    week++;
    setClocks();
    if (month === today().slice(0, 7)) continue;
    await exportMonth(month);
    month = today().slice(0, 7);
  }
}

/** Enrols a device, and returns its name and code as operators type them. */
async function enrol(person: string, device = person): Promise<string> {
  const link = /\S+#invite=\S+/.exec(await swarm.operator(`client invite ${person} --url ${page.origin}`))![0];
  const phone = (phones[device] = await Phone.create(browser));
  await phone.open(link);
  await phone.tap('Create passkey');
  const code = await phone.code();
  await phone.page.goto('about:blank');
  return `alpha/${device}:${code}`;
}

async function payApprovedBy(invoice: number, ...devices: string[]): Promise<void> {
  const payment = pay(invoice, 1, 129_900);
  const link = `${page.origin}/approve#ticket=${await payment.prints(/"waiting":(\d+)/)}`;
  for (const phone of devices.map((device) => phones[device]!)) {
    await phone.page.clock.setSystemTime(Date.now() + offsetMs);
    openings.push((await measureOpening(phone, link)).totalBytes);
    await phone.tap('Approve');
    await phone.sees('You approved this request');
    await phone.page.goto('about:blank');
  }
  expect(await payment.result()).toEqual({ paid: 1 });
}

beforeAll(() => {
  setClocks();
  month = today().slice(0, 7);
  terminal.env['CLOCK_FILE'] = terminal.file('clock');
  terminal.env['NODE_OPTIONS'] = `--require "${join(ROOT, 'e2e/src/testing/set-clock.cjs')}"`;
});
installed(swarm);
afterAll(() => Promise.all([browser.close(), page.stop()]));

it('Alice and Bob approve a payment on the first day', async () => {
  page = await servePage(swarm.alpha);
  browser = await startBrowser(trustingFlags(swarm.alpha));
  await swarm.operator('client grant payer --role restricted');
  let people = '--requester alpha/payer --executor alpha/payer';
  for (const person of ['alice', 'bob', 'carol']) people += ` --approver ${await enrol(person)}`;
  await swarm.change(`ticket policy set pay ${people} --cost-from /cents --up-to 5000=0 --rule 2 --shrink-early`);
  await payApprovedBy(1, 'alice', 'bob');
  firstDay = today();
  expect(Date.now() - Date.parse(firstDay)).toBeGreaterThan(90 * DAY_MS);
});

it('Alice loses her phone in week 3, and approves with a new one', async () => {
  await workUntil(3);
  await swarm.change(`ticket policy update pay --add-key alpha/alice=${await enrol('alice', 'alice-2')}`);
  expect(await swarm.operator('party revoke alice 2>&1')).toContain('alice-2');
  await payApprovedBy(2, 'alice-2', 'bob');
});

it('Bob leaves in week 6, with both of his devices', async () => {
  await swarm.change(`ticket policy update pay --add-key alpha/bob=${await enrol('bob', 'bob-2')}`);
  await workUntil(6);
  await swarm.operator('client remove-person bob');
  for (const device of ['bob', 'bob-2'])
    expect(await swarm.operator(`client show alpha/${device}`)).toContain('revoked');
  await swarm.change('ticket policy update pay --remove-approver alpha/bob');
});

it("the agent's key is replaced in week 9, and it works until the end of the quarter", async () => {
  await workUntil(9);
  await swarm.change('client replace-key payer');
  await terminal.run('mv alpha/payer alpha/old-payer', 'mv alpha/payer-new alpha/payer');
  await workUntil(WEEKS);
  await payApprovedBy(3, 'alice-2', 'carol');
});

it('opening a ticket transfers at most 50 kB, also at the end of the quarter', () => {
  expect(openings).toHaveLength(6);
  expect(Math.max(...openings)).toBeLessThanOrEqual(50_000);
});

it('the audit log has every payment with its receipt, and no gap', async () => {
  await until(
    'the last payment in the log',
    async () => (await json('audit log tickets --once invoice-3'))['count'] === 1,
  );
  await swarm.operator('audit log tickets --agent payer --export all.jsonl --csv > all.csv');
  expect(await json('audit log verify all.jsonl')).toMatchObject({
    count: SMALL_PAYMENTS + SETTLED_LATE + 3,
    unsigned: 0,
    gaps: [],
  });
  expect(await json('audit log tickets --approver alice')).toMatchObject({ count: 3 });
});

it('one command names the approvers of the first payment, which is in the archive', async () => {
  await until(
    'a pruned log',
    async () => Number((await json('audit log verify'))['archived']) > SMALL_PAYMENTS / 2,
    300_000,
  );
  expect(await swarm.operator(`audit log tickets --until ${firstDay} --once invoice-1 --export first.jsonl`)).toMatch(
    /invoice-1 .* 129900 .* alpha\/payer .* alpha\/alice, alpha\/bob /,
  );
});

it('the monthly exports together name every payment that reached the bank, also if it was settled late', async () => {
  await exportMonth(month, '--allow-partial');
  await swarm.remove();
  const rows: { key: string; state: string; listedAs: string; cents: number }[] = [];
  for (const each of exportedMonths) {
    const file = `alpha/${each}.jsonl --genesis alpha/genesis.json ${each === month ? '--allow-partial' : ''}`;
    const verdict = JSON.parse(await terminal.run(`concordat audit log verify ${file} --json`)) as object;
    expect(verdict).toMatchObject({ gaps: [], covers_period: each !== month });
    await terminal.run(`concordat audit log tickets ${file} --csv > month.csv`);
    const csv = readFileSync(terminal.file('month.csv'), 'utf8');
    for (const [, key = '', state = '', listedAs = '', cents] of csv.matchAll(CSV_ROW))
      rows.push({ key, state, listedAs, cents: Number(cents) });
  }
  const keysOf = (listedAs: string): string[] => rows.filter((row) => row.listedAs === listedAs).map(({ key }) => key);
  const bank = readFileSync(terminal.file('bank'), 'utf8').trim().split('\n');
  const late = ['invoice-50', 'invoice-52', 'invoice-55'];
  expect([...keysOf('finished'), ...new Set(keysOf('open'))].sort()).toEqual(bank.sort());
  expect([...new Set(keysOf('open'))]).toEqual([...late, 'invoice-60']);
  expect(rows.filter(({ listedAs }) => listedAs === 'earlier')).toMatchObject(
    late.map((key) => ({ key, state: 'done' })),
  );
  expect(rows.reduce((sum, { cents }) => sum + cents, 0)).toBe((SMALL_PAYMENTS + SETTLED_LATE) * 1999 + 3 * 129_900);
});

it('a changed digit in the export is detected while the swarm is stopped', async () => {
  const verify = (file: string) =>
    terminal.start(`concordat audit log verify ${file} --genesis alpha/genesis.json`).ended;
  await terminal.run(String.raw`sed 's/cents\\":129900/cents\\":129901/' alpha/first.jsonl > changed.jsonl`);
  expect(await verify('alpha/first.jsonl')).toMatchObject({ exitCode: 0 });
  expect(await verify('changed.jsonl')).toMatchObject({
    exitCode: 1,
    out: expect.stringContaining('was changed') as unknown,
  });
});
