import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { admissionBytes, connect, type ConnectOptions, fileStore, type SwarmClient } from '@concordat/client';
import { nativeHash, signatureSuite } from '@concordat/crypto';
import { genesisFromJson, swarmId, toBase64Url } from '@concordat/protocol';
import { LocalUp } from '../testing/local-up';
import { type ConformingSwarm, describeClient } from './suite';

const PARTY = 'node-0';

async function startMembers(): Promise<ConformingSwarm> {
  const up = await LocalUp.start('--no-guards');
  const genesis = JSON.parse(readFileSync(join(up.folder, 'genesis.json'), 'utf8')) as Record<string, unknown>;
  const members = [0, 1, 2, 3].map((index) => ({ nodeId: `node-${index}`, url: up.urlOf(`node-${index}`) }));
  const servers = members.map(({ url }) => url);
  const clients: SwarmClient[] = [];
  const open = async (options: ConnectOptions): Promise<SwarmClient> => {
    const client = await connect({ genesis, ...options });
    clients.push(client);
    return client;
  };
  const party = await open({ servers, keyFile: join(up.folder, PARTY, 'key.json') });
  return {
    genesis,
    operator: await open({ servers, keyFile: join(up.folder, 'operator.json') }),
    store: await fileStore(join(up.folder, 'store')),
    async connect(admission) {
      if (admission === undefined) return open({ servers });
      const suite = signatureSuite('ed25519');
      const { publicKey, privateKey } = suite.generate();
      const signed = admissionBytes(swarmId(nativeHash, genesisFromJson(genesis)), PARTY, admission.name);
      const proof = toBase64Url(suite.sign(privateKey, signed));
      await party.clients.admit({ ...admission, party: PARTY, key: toBase64Url(publicKey), proof });
      return open({ members, privateKey });
    },
    advance: () => Promise.resolve(),
    async close() {
      await Promise.all(clients.map((client) => client.close()));
      await up.stop();
    },
  };
}

describe('the client with four members of `concordat up`', () => {
  describeClient(startMembers);
});
