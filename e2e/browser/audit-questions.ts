import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fetchEpochChain, verifyEpochChain } from '@concordat/client/verify';
import { readKeyFile, verifierPrimitives } from '@concordat/crypto';
import { type NatsBus } from '@concordat/nats';
import { genesisFromJson } from '@concordat/protocol';
import { until } from '@concordat/until';
import { type Locator, type Page } from 'playwright-core';
import { Liar } from '../src/testing/liar';
import { openView, press } from './live-page';

// The two questions that people ask of the audit log. Each begins on the page's first screen, and types no address.

const VALID = 'The proof is valid. Your browser verified';

/** What a test needs to sign messages in a member's name. */
export interface StolenIdentity {
  readonly name: string;
  readonly genesisFile: string;
  /** The member's directory, which contains `key.json`. */
  readonly folder: string;
  readonly bus: NatsBus;
}

interface Status {
  readonly executed_sequence: number;
  readonly current_view: number;
  readonly node_statuses: readonly { readonly node_id: string; readonly isolated: boolean }[];
}

/** Signs contradictory votes with a member's key until the guards have isolated that member. Closes `bus`. */
export async function provokeIsolation(stolen: StolenIdentity, url: string, token?: string): Promise<void> {
  const { name, genesisFile, folder, bus } = stolen;
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
  const get = async (path: string): Promise<unknown> => (await fetch(`${url}/api/v1/${path}`, { headers })).json();
  const genesis = genesisFromJson(JSON.parse(readFileSync(genesisFile, 'utf8')));
  const primitives = verifierPrimitives('ed25519');
  const chain = await fetchEpochChain((after) => get(`cluster/epochs?after=${after}`), genesis, primitives);
  const verdict = verifyEpochChain(genesis, primitives, { chain });
  if (!verdict.holds) throw new Error(verdict.reason);
  const liar = new Liar({ genesis }, name, readKeyFile(join(folder, 'key.json')), bus);
  await until(`the isolation of ${name}`, async () => {
    const status = (await get('cluster/status')) as Status;
    liar.equivocate(verdict.epochs.newest, status.executed_sequence + 4, 1, status.current_view);
    return status.node_statuses.some((member) => member.node_id === name && member.isolated);
  }).finally(() => liar.close());
}

/** Repeats the current search until the logger has the entry behind a link, and follows that link. */
async function followWhenLogged(page: Page, link: Locator): Promise<void> {
  await until('the entry in the audit log', async () => {
    await press(page, 'Search');
    await link.first().waitFor({ timeout: 3_000 });
    return true;
  });
  await link.first().click();
}

/** Opens the finished ticket with this key, and returns the text of its verified entry. */
export async function whoApproved(page: Page, key: string): Promise<string> {
  await openView(page, 'Finished tickets');
  await page.getByLabel('Ticket key').fill(key);
  await followWhenLogged(page, page.getByRole('link', { name: key, exact: true }));
  const entry = page.getByRole('region', { name: /^Entry \d+$/ });
  await entry.getByText(new RegExp(`${VALID} .* and that the members signed its ticket`)).waitFor();
  return entry.innerText();
}

/** Opens the isolation of a member from the table of members, and returns the text of its verified evidence. */
export async function whyIsolated(page: Page, member: string): Promise<string> {
  await page.getByRole('link', { name: `Why? ${member}` }).click();
  await followWhenLogged(page, page.getByRole('link', { name: `isolate ${member}:` }));
  await page.getByText(VALID).waitFor();
  await page
    .getByRole('region', { name: 'Related entries' })
    .getByText(`of equivocation by ${member}`)
    .first()
    .waitFor();
  const evidence = page.getByRole('region', { name: 'Evidence' });
  await evidence.getByText('Your browser verified').first().waitFor();
  return evidence.innerText();
}
