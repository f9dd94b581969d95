import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Browser } from 'playwright-core';
import { ageTo, phoneWithTicket, reopenTicket } from '../../../e2e/browser/aged-swarm';
import { startBrowser } from '../../../e2e/browser/browser';
import { CLI } from '../../../e2e/src/testing/command-line';
import { ensuredPython } from '../../../e2e/src/testing/ensured';
import { LocalUp } from '../../../e2e/src/testing/local-up';
import { ROOT } from '../../../e2e/src/testing/swarm';
import { type Figures, mediansOf, ratioOf, rounded, timeOf } from './timing';

const RATIO_MAX = 1.5;
const CLIENT = JSON.stringify(join(ROOT, 'dist/client/index.cjs'));

/** Each program starts, makes one verified read, and ends. */
const PROGRAMS: Readonly<Record<string, readonly string[]>> = {
  command: [process.execPath, CLI, 'state', 'list', '--timeout', '120s'],
  JavaScript: [
    process.execPath,
    '-e',
    `require(${CLIENT}).connect().then((swarm) => swarm.state.get('a', { timeoutMs: 120000 }).then(() => swarm.close()))`,
  ],
  Python: [
    ensuredPython().command,
    '-c',
    'import concordat_client\nwith concordat_client.Swarm() as swarm: swarm.state.get("a", timeout=120)',
  ],
};

/** Starts a client, and returns its times. The first call finds no record of an epoch. */
type Start = () => Promise<Figures>;

function programStart(up: LocalUp, program: readonly string[]): Start {
  const env = {
    PATH: process.env['PATH'],
    HOME: mkdtempSync(join(up.folder, 'home-')),
    PYTHONPATH: join(ROOT, 'clients/python'),
    CONCORDAT_CONTEXT: up.folder,
    TIMEFORMAT: '%R %U %S',
  };
  return async () => {
    const { stderr } = await promisify(execFile)('bash', ['-c', 'time "$@"', 'bash', ...program], { env });
    const [wall = NaN, user = NaN, system = NaN] = stderr.trim().split(/\s/).slice(-3).map(Number);
    return { 'wall, ms': 1000 * wall, 'CPU, ms': 1000 * (user + system) };
  };
}

/** The page's CPU time is that of its renderer process. */
async function pageStart(up: LocalUp, browser: Browser): Promise<Start> {
  const phone = await phoneWithTicket(up, browser);
  await phone.page.evaluate('localStorage.clear()');
  const devTools = await phone.page.context().newCDPSession(phone.page);
  await devTools.send('Performance.enable');
  const cpuMs = async (): Promise<number> => {
    const { metrics } = await devTools.send('Performance.getMetrics');
    return 1000 * (metrics.find(({ name }) => name === 'ProcessTime')?.value ?? NaN);
  };
  return async () => {
    const before = await cpuMs();
    return { 'wall, ms': await timeOf(() => reopenTicket(phone)), 'CPU, ms': (await cpuMs()) - before };
  };
}

/** Alternates between the swarms, so that other load on the machine affects both alike. */
async function compare(client: string, inNew: Start, inOld: Start, rounds: number): Promise<object[]> {
  await inNew();
  const first = await inOld();
  const ofNew: Figures[] = [];
  const ofOld: Figures[] = [];
  while (ofOld.length < rounds) {
    ofNew.push(await inNew());
    ofOld.push(await inOld());
  }
  return ['wall', 'CPU'].map((time) => {
    const { ratio = NaN, ...range } = ratioOf(ofOld, time, ofNew);
    if (!(ratio <= RATIO_MAX)) process.exitCode = 1;
    const times = {
      'new, ms': mediansOf(ofNew)[`${time}, ms`],
      'old, first, ms': rounded(first[`${time}, ms`] ?? NaN),
      'old, second, ms': mediansOf(ofOld)[`${time}, ms`],
    };
    return { client, time, ...times, ratio, ...range };
  });
}

async function withLocalSwarm(use: (up: LocalUp) => Promise<void>): Promise<void> {
  const up = await LocalUp.start('--no-guards');
  await use(up).finally(() => up.stop());
}

async function measure(young: LocalUp, old: LocalUp, rounds: number): Promise<void> {
  const rows: object[] = [];
  for (const [name, program] of Object.entries(PROGRAMS))
    rows.push(...(await compare(name, programStart(young, program), programStart(old, program), rounds)));
  const browser = await startBrowser();
  try {
    rows.push(...(await compare('page', await pageStart(young, browser), await pageStart(old, browser), rounds)));
  } finally {
    await browser.close();
    console.table(rows);
  }
}

/** Compares each client's second start in a swarm of many epochs and in a new one. Fails above RATIO_MAX. */
export async function main(epochs = '1000', rounds = '15'): Promise<void> {
  if (![epochs, rounds].every((text) => /^[1-9]\d*$/.test(text)))
    throw new Error(`EPOCHS and ROUNDS must be positive integers, not "${epochs}" and "${rounds}".`);
  const home = mkdtempSync(join(tmpdir(), 'concordat-home-'));
  Object.assign(process.env, { XDG_CACHE_HOME: home, XDG_CONFIG_HOME: home });
  await withLocalSwarm(async (old) => {
    console.log(`Changing the epoch ${epochs} times.`);
    await ageTo(old, Number(epochs));
    await withLocalSwarm((young) => measure(young, old, Number(rounds)));
  }).finally(() => rmSync(home, { recursive: true }));
}
