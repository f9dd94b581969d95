import { join } from 'node:path';
import type { StoredKey } from '@concordat/crypto';
import { AttackedSwarm, StolenKey } from '@concordat/lab';
import { connectBus } from '@concordat/nats';
import { type Envelope, nodeId, sequence, view } from '@concordat/protocol';
import { readGenesisFile, readMemberKey } from '@concordat/tooling';

/** The faulty member. With PBFT, it is the first leader. */
export const FAULTY = nodeId('node-0');

/** Reads the faulty member's key from the swarm's directory. */
export const faultyKeyIn = (folder: string): StoredKey => readMemberKey(join(folder, FAULTY, 'key.json'));

/** Connects to the broker with the faulty member's key. `folder` is the swarm's directory. */
export async function stealKey(folder: string, natsUrl: string): Promise<StolenKey> {
  const bus = await connectBus({ url: natsUrl, name: 'attacker' });
  const swarm = await AttackedSwarm.join(readGenesisFile(join(folder, 'genesis.json')), bus);
  return new StolenKey(FAULTY, faultyKeyIn(folder), swarm);
}

/** Sends envelopes to all other members, as if the faulty member had admitted them. */
export const relay = (key: StolenKey, envelopes: readonly Envelope[]): void =>
  key.broadcast({ kind: 'requests', view: view(0), sequence: sequence(0), envelopes });
