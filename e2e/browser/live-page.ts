import { mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { until } from '@concordat/until';
import { type Page } from 'playwright-core';
import { CLI } from '../src/testing/command-line';
import { LocalUp } from '../src/testing/local-up';
import { GENEROUS_TIMEOUTS } from '../src/testing/timeouts';

/** The directory for screenshots. If it is not set, none are taken. */
export const PICTURES = process.env['PICTURES_DIR'];
const AXE = readFileSync(require.resolve('axe-core/axe.min.js'), 'utf8');

interface Violations {
  readonly violations: readonly { readonly id: string; readonly nodes: readonly { readonly html: string }[] }[];
}

/** With slow heartbeats, a member that is stalled briefly keeps its quorum, and accepts a request from the page. */
export const SLOW_HEARTBEATS = { STATUS_INTERVAL_MS: '800' };

/** Runs `concordat up` with generous timeouts, for a suite that needs no failover. */
export function startStableSwarm(): Promise<LocalUp> {
  const env = { ...process.env, ...GENEROUS_TIMEOUTS, ...SLOW_HEARTBEATS };
  return LocalUp.launch(
    { command: process.execPath, args: [CLI], env },
    mkdtempSync(join(tmpdir(), 'concordat-up-')),
    [],
  );
}

export const waitForHeadline = (page: Page, headline: string): Promise<void> =>
  page.getByRole('heading', { level: 1, name: headline }).waitFor();

export const press = (page: Page, name: string): Promise<void> =>
  page.getByRole('button', { name, exact: true }).click();

export const follow = (page: Page, name: string): Promise<void> =>
  page.getByRole('link', { name, exact: true }).click();

/** Follows a link in the page's navigation. */
export const openView = (page: Page, name: string): Promise<void> =>
  page.getByRole('navigation', { name: 'Views' }).getByRole('link', { name, exact: true }).click();

/** Audits the page with axe-core. */
export async function expectAccessible(page: Page): Promise<void> {
  await page.evaluate(AXE);
  const { violations } = await page.evaluate<Violations>('axe.run()');
  expect(violations.map(({ id, nodes }) => [id, nodes.map(({ html }) => html)])).toEqual([]);
}

/** Proposes a value at a member, and waits for the decision. */
export async function decideAt(url: string, value: unknown): Promise<void> {
  const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify({ value }) };
  const response = await fetch(`${url}/api/v1/propose?wait=true`, request);
  expect(await response.json()).toMatchObject({ status: 'decided' });
}

/**
 * Calls `decide` until the page shows a consensus round. Rounds arrive over a WebSocket, so the page misses those that
 * end before it connects. Decisions are 2 s apart, because the page hides rounds that follow each other quickly.
 */
export async function waitForRound(page: Page, decide: () => Promise<unknown>): Promise<void> {
  await until('a round on the page', async () => {
    await decide();
    await page
      .getByText(/^#\d+$/)
      .first()
      .waitFor({ timeout: 2_000 });
    return true;
  });
}
