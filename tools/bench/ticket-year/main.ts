import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DAY_MS } from '@concordat/protocol';
import { REMEMBER_MS } from '@concordat/shared-state';
import { size } from '../../../apps/cli/src/arguments/size';
import { ROOT } from '../../../e2e/src/testing/swarm';
import { sustainBusy } from './busy';
import { checkForecast, sustainDefaults } from './defaults';
import { openWithMembers } from './members';

export { serveSimulation } from './simulation';

const PAGE = 'docs/operating/capacity.md';
const PARTS = ['all', 'defaults', 'busy'];
const REMEMBER_DAYS = REMEMBER_MS / DAY_MS;
const BUSY_PER_DAY = 10_000;

/** Returns the size that the page's table for tickets gives for the busy agent, in its last column. */
function sizeOnPage(row: string): number {
  const line = readFileSync(join(ROOT, PAGE), 'utf8')
    .split('\n')
    .find((each) => each.startsWith(`| ${row} `));
  if (line === undefined) throw new Error(`${PAGE} has no row "${row}".`);
  return size(line.split('|').at(-2)?.trim() ?? '');
}

async function busy(days: number): Promise<void> {
  const load = {
    perDay: BUSY_PER_DAY,
    limit: sizeOnPage('Limit of the state'),
    share: sizeOnPage('Share of the party'),
    quota: sizeOnPage('Quota of the agent'),
  };
  const memoryBytes = sizeOnPage('Memory of each member');
  const folder = mkdtempSync(join(tmpdir(), 'concordat-bench-'));
  const snapshotFile = join(folder, 'year.snapshot');
  try {
    const privateKey = await sustainBusy(load, days, snapshotFile);
    await openWithMembers({ snapshotFile, privateKey, perDay: BUSY_PER_DAY, days, memoryBytes });
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/**
 * Checks the figures for tickets in capacity.md: with the defaults, and for an agent that makes 10,000 a day. The days
 * are virtual, and run without consensus. A restricted agent repeats the README's payment, each request is a batch of
 * its own, and every tenth payment needs a vote. Real members then open, restart and transfer the resulting state.
 */
export async function main(part = 'all', daysText = String(REMEMBER_DAYS)): Promise<void> {
  const days = Number(daysText);
  if (!PARTS.includes(part) || !Number.isInteger(days) || days < 1 || days > REMEMBER_DAYS)
    throw new Error(`pass one of ${PARTS.join(', ')}, and a number of days from 1 to ${REMEMBER_DAYS}.`);
  if (part !== 'busy') {
    sustainDefaults(days, REMEMBER_DAYS);
    checkForecast();
  }
  if (part !== 'defaults') await busy(days);
}
