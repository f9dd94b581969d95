// Sample programs that use the clients. The programs are strings that tests write to an installation's directory, so
// that their imports resolve to the installed packages and not to this checkout.

const NAMES = '{ connect }';
const VERIFIERS = '{ genesisFromJson, portablePrimitives, verifyDecision }';
export const IMPORT = `import ${NAMES} from '@concordat/client';
import ${VERIFIERS} from '@concordat/client/verify';`;
export const REQUIRE = `const ${NAMES} = require('@concordat/client');
const ${VERIFIERS} = require('@concordat/client/verify');`;

/** The expected output of the `deciding` program. */
export const DECIDED = '[{"replicas":7},true,false]';

/**
 * Returns a program that gets a decision, then verifies its certificate and a tampered copy. The program is valid
 * JavaScript and TypeScript on any platform.
 */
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

/**
 * Returns a program with deliberate type errors. Compilation fails if a marked line is accepted, for example because a
 * type has become `any`.
 */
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

/**
 * A program that loads the client twice, with `import` and with `require`. It checks that one copy of the client
 * recognizes an error thrown by the other copy.
 */
export const BOTH_WAYS = `
import { createRequire } from 'node:module';
import * as imported from '@concordat/client';
const required = createRequire(import.meta.url)('@concordat/client');
const swarm = await required.connect({ servers: process.env.CONCORDAT_URL, unverified: true });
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
