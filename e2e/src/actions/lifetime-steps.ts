// The steps of scenarios in which a caller's key changes, or much time passes.
import { randomUUID } from 'node:crypto';
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { connect, type SwarmClient } from '@concordat/client';
import { createKeyFile } from '@concordat/crypto';
import { DAY_MS } from '@concordat/protocol';
import { until } from '@concordat/until';
import { concordat } from '../testing/command-line';
import type { Cell } from './cell';
import { ScenarioSwarm } from './scenario-swarm';
import { kill, policy, type Step, steps } from './steps';

type ClientRole = 'proposer' | 'restricted';

const callerName = ({ kind }: Cell): string => kind.replace('_', '-');

async function administer({ swarm }: Cell, ...words: readonly string[]): Promise<void> {
  const result = await concordat(...words, '--dir', swarm.access.folder, '--timeout', '60s');
  if (result.exitCode !== 0) throw new Error(`${words.join(' ')} failed: ${JSON.stringify(result)}`);
}

/** Admits a new client, which makes all later calls with its context, and takes the caller's place in the policy. */
export const admitCaller = (role: ClientRole): Step =>
  steps(async (cell) => {
    const folder = join(cell.swarm.project, randomUUID());
    await administer(cell, 'client', 'grant', callerName(cell), '--role', role, '--out', folder);
    const context = join(folder, 'context.json');
    const { key } = JSON.parse(readFileSync(context, 'utf8')) as { key: string };
    await cell.callAs({ context, keyFile: join(folder, key), client: await connect({ context }) });
  }, policy({}));

/** Changes the caller's key by revoking its client, and admitting another one. */
export const revokeAndGrant = (role: ClientRole): Step =>
  steps(kill, (cell) => administer(cell, 'party', 'revoke', callerName(cell)), admitCaller(role));

/** Gives the admitted caller a new key. Its client id stays the same. */
export const replaceKey = steps(kill, async (cell) => {
  const { context, keyFile, client } = cell.caller!;
  const id = client.tickets.id!;
  rmSync(keyFile);
  createKeyFile(keyFile, 'ed25519', id);
  const next: SwarmClient = await connect({ context });
  await cell.swarm.clients.operator.clients.replaceKey(id, next.clients.proveKey(id));
  await cell.callAs({ context, keyFile, client: next });
});

/** Continues on a swarm of one member that no other scenario uses, and that runs the caller's version. */
export const useOwnSwarm = steps(async (cell) => {
  cell.swarm = await ScenarioSwarm.start(dirname(cell.swarm.project), cell.installation.cli, '--nodes', '1');
}, policy({}));

/** Takes the scenario's own swarm to the current version and protocol. */
export const upgradeSwarm: Step = async (cell) => (cell.swarm = await cell.swarm.upgrade());

/** Waits until the proxy has recorded all deliveries. A kill within a second of a response leaves it in doubt. */
export const untilDelivered: Step = ({ shared, kind, settings }) =>
  until('the store has no record of a call', () =>
    readdirSync(join(shared.folder, `${kind}-${settings.disk}`), { recursive: true, encoding: 'utf8' }).every(
      (file) => !/calls.[0-9a-f]{32}/.test(file),
    ),
  );

/** Moves the clocks of the scenario's own swarm and of the callers ahead, and checks that only open tickets remain. */
export const passYear = steps(kill, async (cell) => {
  // Members do not count the longest gap in log time, so the year passes in several steps.
  for (const days of [10, 20, 31, 200, 366]) await cell.swarm.setClockAhead(days * DAY_MS);
  cell.installation = cell.installation.withClockAhead(366 * DAY_MS);
  expect((await cell.tickets()).filter(({ state }) => state !== 'unsure')).toEqual([]);
});

/** Requests more tickets of the scenario's kind than one list returns. */
export const requestManyTickets: Step = (cell) =>
  Promise.all(
    Array.from({ length: 201 }, (_, index) =>
      cell.as('executor').request({ kind: cell.kind, key: `other-${index}`, arguments: { index } }),
    ),
  );
