import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { openSwarmState } from '@concordat/local-swarm';
import { makeKey, writeContextFile, type SwarmContext } from '@concordat/tooling';
import { FakeServer } from '@concordat/tooling/testing';
import { swarmIdIn } from '../contexts/context-choice';

/** A fake swarm with a context file. One server acts as its member and its guards. */
export interface ContextSwarm {
  readonly file: string;
  readonly context: SwarmContext;
  readonly server: FakeServer;
}

/** Starts a fake member that reports this swarm id. */
export const memberOf = (id: string, ready = true): Promise<FakeServer> =>
  FakeServer.listen({
    'GET /api/v1/cluster/status': () => ({ body: { swarm_id: id, consensus_possible: true } }),
    'GET /readyz': () => ({ status: ready ? 200 : 503, body: { ready, reasons: [] } }),
  });

/** Creates the swarm `name` in a directory of that name below `parent`. Its token is `token-of-NAME`. */
export async function contextSwarm(parent: string, name: string): Promise<ContextSwarm> {
  const folder = join(parent, name);
  const genesis = openSwarmState({ folder, swarm: name, nodes: 1 }).genesisFile;
  const swarmId = swarmIdIn(genesis);
  const server = await memberOf(swarmId);
  const context = {
    swarmId,
    genesis,
    servers: [server.url],
    orchestrator: `${server.url}/orchestrator`,
    memoryLogger: `${server.url}/logger`,
    nats: server.url.replace('http', 'nats'),
    nkey: join(folder, 'nats.nk'),
    tokenFile: join(folder, 'token.txt'),
    key: join(folder, 'client.json'),
    operatorKey: join(folder, 'admin.json'),
  };
  writeFileSync(context.tokenFile, `token-of-${name}\n`);
  for (const key of [context.key, context.operatorKey]) makeKey(key, 'ed25519');
  const file = join(folder, 'context.json');
  writeContextFile(file, context);
  return { file, context, server };
}
