import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect, type SwarmClient } from '@concordat/client';
import { ROOT, type Answer, type MemberProcess } from '../testing/swarm';

export const TASK_BOARD = readFileSync(join(ROOT, 'docs/examples/task-board.mjs'), 'utf8');

/** Connects a client that verifies results against the genesis in a swarm's directory. */
export function connectTo(folder: string, server: string, privateKey: Uint8Array): Promise<SwarmClient> {
  const genesis: unknown = JSON.parse(readFileSync(join(folder, 'genesis.json'), 'utf8'));
  return connect({ servers: [server], genesis, privateKey });
}

/** Runs a query on one member's own state. The other members do not see it. */
export const localQuery = (member: MemberProcess, app: string, name: string, input: object = {}): Promise<Answer> =>
  member.post('/api/v1/apps/query', { app, function: name, input, read: 'any' });
