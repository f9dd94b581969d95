// Programs as the clients' users write them. They are texts, since only the installed packages may resolve their imports.

const NAMES = '{ connect, genesisFromJson, portablePrimitives, verifyDecision }';
export const IMPORT = `import ${NAMES} from '@concordat/client';`;
export const REQUIRE = `const ${NAMES} = require('@concordat/client');`;

/** What `deciding` prints. */
export const DECIDED = '[{"replicas":7},true,false]';

/** Decides, and verifies the certificate and a changed one. Both JavaScript and TypeScript, for any platform. */
export const deciding = (server: string, genesis: string): string => `
async function main() {
  const genesis = ${genesis};
  const swarm = await connect({ servers: ${JSON.stringify(server)}, genesis });
  const { value, certificate } = await swarm.decide({ replicas: 7 });
  const verdicts = [certificate, { ...certificate, sequence: certificate.sequence + 1 }].map(
    (each) => verifyDecision(each, genesisFromJson(genesis), portablePrimitives('ed25519')).holds,
  );
  console.log(JSON.stringify([value, ...verdicts]));
  await swarm.close();
}
void main();
`;

/** The compiler fails for each marked line that it accepts, as it would if a type had become `any`. */
export const wrongCalls = (from: string): string => `
import type { SwarmClient } from '${from}';
export async function wrong(swarm: SwarmClient): Promise<number | undefined> {
  // @ts-expect-error no such category
  await swarm.decide(1, { category: 'gossip' });
  // @ts-expect-error no such call
  await swarm.call('get_weather');
  // @ts-expect-error its request is missing
  await swarm.call('get_proposal');
  // @ts-expect-error a limit is a number
  await swarm.call('get_history', { limit: 'ten' });
  const { batches } = await swarm.call('follow_decisions');
  // @ts-expect-error a cursor is a number
  batches[0]?.cursor.toUpperCase();
  return batches[0]?.cursor;
}
`;

/** Loads the client both ways in one process, and has one throw an error for the other to recognize. */
export const BOTH_WAYS = `
import { createRequire } from 'node:module';
import * as imported from '@concordat/client';
const required = createRequire(import.meta.url)('@concordat/client');
const swarm = await required.connect({ servers: process.env.CONCORDAT_URL });
const error = await swarm.call('get_history', { limit: -1 }).catch((thrown) => thrown);
await swarm.close();
const isRecognized = error instanceof imported.RefusedRequest;
console.log(JSON.stringify({ imported: Object.keys(imported), required: Object.keys(required).sort(), isRecognized }));
`;

export const PYTHON = `
import importlib.metadata, json, os
from concordat_client import Swarm, read, verify_decision
genesis = read(".concordat/local/genesis.json")
decision = Swarm(os.environ["CONCORDAT_URL"], genesis=genesis).decide({"replicas": 7})
print(importlib.metadata.version("concordat-client"), json.loads(verify_decision(genesis, decision["certificate"])))
`;
