import { join } from 'node:path';
import { connect } from '@concordat/client';
import { until } from '@concordat/until';
import type { Browser } from 'playwright-core';
import { concordatIn } from '../src/testing/command-line';
import type { LocalUp } from '../src/testing/local-up';
import { Phone } from './phone';

/** Updates a member's reputation until a local swarm is in `epoch`. Each update ends an epoch. */
export async function ageTo(up: LocalUp, epoch: number): Promise<void> {
  const operator = await connect({ context: up.folder, keyFile: join(up.folder, 'operator.json') });
  const current = async (): Promise<number> => (await operator.call('get_cluster_status')).epoch;
  try {
    for (let ending = await current(); ending < epoch; ending++) {
      const change = {
        kind: 'reputation',
        node_id: 'node-1',
        behavior_score: ending % 2,
        reason: `${ending}`,
      } as const;
      await operator.changes.approve(change, { timeoutMs: 60_000 });
      await until(`the end of epoch ${ending}`, async () => (await current()) > ending);
    }
  } finally {
    await operator.close();
  }
}

/** Enrols an approver, and returns her phone with the link of a waiting ticket open. */
export async function phoneWithTicket(up: LocalUp, browser: Browser): Promise<Phone> {
  async function run(line: string): Promise<Record<string, string>> {
    const { exitCode, body } = await concordatIn({ CONCORDAT_URL: '' }, ...line.split(' '), '--swarm', up.folder);
    if (exitCode === 0) return body as Record<string, string>;
    throw new Error(`${line}: ${JSON.stringify(body)}`);
  }
  const phone = await Phone.create(browser);
  const { link = '', client = '' } = await run('client invite alice');
  await phone.open(link);
  await phone.tap('Create passkey');
  await run(`ticket policy set deploy --approver ${client}:${await phone.code()}`);
  const { id = '' } = await run('ticket request --kind deploy --once 1 --arguments {}');
  await phone.open(`${new URL(link).origin}/approve#ticket=${id}`);
  return phone;
}

/** Loads the page again, signs in, and waits until the page shows the verified ticket. */
export async function reopenTicket(phone: Phone): Promise<void> {
  await phone.page.reload();
  await phone.tap('Sign in');
  // A locator polls at growing intervals, which would distort a measurement.
  await phone.page.evaluate(`new Promise(function check(resolve) {
    if ([...document.querySelectorAll('button')].some((button) => button.innerText.includes('Approve'))) resolve();
    else setTimeout(check, 5, resolve);
  })`);
}
