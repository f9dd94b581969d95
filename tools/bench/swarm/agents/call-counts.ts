import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { subjectsOf, sumOf } from '@concordat/protocol';
import { until } from '@concordat/until';
import { ROOT } from '../../../../e2e/src/testing/swarm';
import type { BuildSwarm } from '../releases/build-swarm';

interface Signatures {
  readonly signed: number;
  readonly verified: number;
}

/** The work that calls have caused. The members' messages are those that they publish at the broker. */
export interface CallCounts {
  readonly members: Signatures & { readonly messages: number };
  readonly clients: Signatures & { readonly messages: number };
}

const SCRIPT = join(ROOT, 'tools/bench/swarm/agents/count-signatures.cjs');
const HTTP_REQUESTS = 'http.client.request.start';

/** Returns the environment with which members count their signatures. They write their counts into `folder`. */
export const countingEnv = (folder: string): NodeJS.ProcessEnv => ({
  NODE_OPTIONS: `--require ${JSON.stringify(SCRIPT)}`,
  SIGNATURE_COUNTS_DIR: folder,
});

const ofClients = (): Signatures => ({ ...(createRequire(SCRIPT)(SCRIPT) as Signatures) });

async function ofMembers({ memberPids }: BuildSwarm, folder: string): Promise<Signatures> {
  const all: Signatures[] = [];
  for (const pid of memberPids) {
    const file = join(folder, String(pid));
    rmSync(file, { force: true });
    process.kill(pid, 'SIGUSR2');
    await until('a member has written its counts', () => existsSync(file) || undefined);
    all.push(JSON.parse(readFileSync(file, 'utf8')) as Signatures);
  }
  return { signed: sumOf(all.map(({ signed }) => signed)), verified: sumOf(all.map(({ verified }) => verified)) };
}

/**
 * Runs `work`, which resolves with its number of calls, and returns the counts for one call. Receiving all messages
 * slows the swarm, so `work` must not measure time. The swarm must have been started with `countingEnv(folder)`.
 */
export async function countPerCall(
  swarm: BuildSwarm,
  folder: string,
  work: () => Promise<number>,
): Promise<CallCounts> {
  const subjects = subjectsOf(swarm.genesis.swarm);
  const messages = { atBroker: 0, natsCalls: 0, httpCalls: 0 };
  const onHttpRequest = (): number => messages.httpCalls++;
  const connection = await swarm.connection();
  connection.subscribe('>', {
    callback: (_, { subject }) => {
      messages.atBroker++;
      const isCall = subject.startsWith(subjects.api('')) && !subject.startsWith(subjects.api('state.attest'));
      if (isCall) messages.natsCalls++;
    },
  });
  await connection.flush();
  subscribe(HTTP_REQUESTS, onHttpRequest);
  const before = { members: await ofMembers(swarm, folder), clients: ofClients() };
  const calls = await work().finally(() => unsubscribe(HTTP_REQUESTS, onHttpRequest));
  await connection.drain();
  const after = { members: await ofMembers(swarm, folder), clients: ofClients() };
  const perCall = (side: keyof CallCounts, sent: number): CallCounts['members'] => ({
    signed: (after[side].signed - before[side].signed) / calls,
    verified: (after[side].verified - before[side].verified) / calls,
    messages: sent / calls,
  });
  return {
    // A call over NATS and its response both pass the broker.
    members: perCall('members', messages.atBroker - 2 * messages.natsCalls),
    clients: perCall('clients', messages.httpCalls + messages.natsCalls),
  };
}
