import { askMembers, RefusedRequest } from '@concordat/client';
import { signatureSuite } from '@concordat/crypto';
import { type Bus } from '@concordat/nats';
import { fromBase64Url, isRecord, type NodeId, OLDEST_SERVED_PROTOCOL } from '@concordat/protocol';
import { type SwarmIdentity } from '../identity/read-swarm';
import { Migration, type MigrationPorts, type PeerApprovals } from './migration';

const ASK_TIMEOUT_MS = 2_000;

/** Requests a peer's approvals. A member of an older release rejects the request's field, or returns the epoch chain. */
export async function askForApprovals(bus: Pick<Bus, 'request'>, swarm: string, node: NodeId): Promise<PeerApprovals> {
  try {
    const question = { migrate_to: OLDEST_SERVED_PROTOCOL };
    const response = await askMembers(bus, swarm)('cluster.epochs', question, { node, timeoutMs: ASK_TIMEOUT_MS });
    const signatures = isRecord(response) ? response['signatures'] : undefined;
    return Array.isArray(signatures) ? signatures.map((each) => fromBase64Url(String(each))) : 'older-release';
  } catch (thrown) {
    return thrown instanceof RefusedRequest && thrown.status === 400 ? 'older-release' : 'no-response';
  }
}

/** Builds a member's migration, with its keys and its calls to the other members. */
export function buildMigration(
  { nodeId, swarmId, genesis, keys }: SwarmIdentity,
  bus: Pick<Bus, 'request'>,
  ports: Pick<MigrationPorts, 'committee' | 'state' | 'order' | 'monotonicMs' | 'logger'>,
): Migration {
  const suite = signatureSuite(genesis.table.signatureScheme);
  return new Migration({
    ...ports,
    nodeId,
    swarmId,
    signer() {
      const key = keys.in(ports.committee());
      return key && { publicKey: key.publicKey, sign: suite.prepareSigner(key.privateKey) };
    },
    verify: (publicKey, bytes, signature) => suite.verify(publicKey, bytes, signature),
    ask: (node) => askForApprovals(bus, genesis.swarm, node),
  });
}
