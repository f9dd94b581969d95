import { readFileSync } from 'node:fs';
import { fetchEpochChain, verifyEpochChain } from '@concordat/client/verify';
import { readKeyFile, verifierPrimitives } from '@concordat/crypto';
import { genesisFromJson } from '@concordat/protocol';
import { until } from '@concordat/until';
import { type Locator, type Page } from 'playwright-core';
import { Liar } from '../src/testing/liar';
import { openView, press } from './live-page';

// The two questions that people ask of the audit log. Each begins on the page's first screen, and types no address.

const VALID = 'The proof is valid. Your browser verified';

/** What a test needs to send messages in a member's name. */
export interface StolenIdentity {
  readonly name: string;
  readonly genesisFile: string;
  readonly keyFile: string;
  /** Resolves with the JSON of a path below `/api/v1/` at an honest member. */
  readonly get: (path: string) => Promise<unknown>;
  readonly publish: (messages: readonly (readonly [subject: string, data: Uint8Array])[]) => Promise<unknown>;
}

interface Status {
  readonly executed_sequence: number;
  readonly current_view: number;
  readonly node_statuses: readonly { readonly node_id: string; readonly isolated: boolean }[];
}

/** Signs contradictory votes with a member's key until the guards have isolated that member. */
export async function provokeIsolation({ name, genesisFile, keyFile, get, publish }: StolenIdentity): Promise<void> {
  const genesis = genesisFromJson(JSON.parse(readFileSync(genesisFile, 'utf8')));
  const primitives = verifierPrimitives('ed25519');
  const chain = await fetchEpochChain((after) => get(`cluster/epochs?after=${after}`), genesis, primitives);
  const verdict = verifyEpochChain(genesis, primitives, { chain });
  if (!verdict.holds) throw new Error(verdict.reason);
  const signed: [string, Uint8Array][] = [];
  const liar = new Liar({ genesis }, name, readKeyFile(keyFile), {
    publish: (subject, data) => signed.push([subject, data]) > 0,
    close: () => Promise.resolve(),
  });
  await until(`the isolation of ${name}`, async () => {
    const status = (await get('cluster/status')) as Status;
    liar.equivocate(verdict.epochs.newest, status.executed_sequence + 4, 1, status.current_view);
    await publish(signed.splice(0));
    return status.node_statuses.some((member) => member.node_id === name && member.isolated);
  });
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
