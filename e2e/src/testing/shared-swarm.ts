import { copyFileSync, mkdtempSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { readKeyFile } from '@concordat/crypto';
import { genesisFromJson } from '@concordat/protocol';
import { runState } from './run-state';
import { Swarm } from './swarm';

/** Exempts the open processes and sockets from the check for leaks. e2e/environment.cjs defines it. */
declare function keepForLaterSuites(): void;

/** What a client needs to use a swarm. It gives no control over the processes. */
export interface SwarmAccess extends Pick<Swarm, 'folder' | 'genesis' | 'operator'> {
  readonly members: readonly { readonly url: string }[];
  readonly nats: { readonly url: string };
}

/**
 * Returns the default swarm that suites without faults share. The first call starts it, and e2e/serial-runner.cjs stops
 * it after the last suite. Each call gets a new directory that contains `genesis.json` and `operator.json`.
 *
 * A suite must use its own names for keys, locks and kinds of tickets, close its clients, and change no limits.
 */
export async function sharedSwarm(): Promise<SwarmAccess> {
  if (runState.swarm === undefined) {
    runState.swarm = await Swarm.start();
    keepForLaterSuites();
  }
  const { swarm } = runState;
  const folder = mkdtempSync(join(swarm.folder, 'suite-'));
  for (const name of ['genesis.json', 'operator.json']) copyFileSync(join(swarm.folder, name), join(folder, name));
  // Create all values anew, because arrays from the sandbox of another suite fail `instanceof` checks.
  return {
    folder,
    genesis: genesisFromJson(JSON.parse(readFileSync(join(folder, 'genesis.json'), 'utf8'))),
    operator: readKeyFile(join(folder, 'operator.json')),
    members: Array.from(swarm.members, ({ url }) => ({ url })),
    nats: { url: swarm.nats.url },
  };
}
