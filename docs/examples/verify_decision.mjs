// Verifies any kind of decision certificate with the browser verifier (see docs/verifying.md). After `npm run build`,
// run:
//
//   node docs/examples/verify_decision.mjs GENESIS DECISION [EPOCHS [SWARM_KEY]]
import { readFileSync } from 'node:fs';
import { legacyHookDecode as decode } from '@exodus/bytes/encoding-lite.js';
import {
  genesisFromJson,
  parseExactly,
  portablePrimitives,
  verifyDecision,
  verifySwarmSignedText,
} from '../../dist/verifier/concordat-verifier.mjs';

/** Reads a JSON file in UTF-8, or in UTF-16 as PowerShell writes it. For a golden file, returns the file's `fields`. */
const read = (path) => {
  const value = parseExactly(decode(readFileSync(path)));
  return value.fields ?? value;
};

const [genesisFile, file, epochs, swarmKey] = process.argv.slice(2);
const genesis = genesisFromJson(read(genesisFile));
const primitives = portablePrimitives(genesis.table.signatureScheme);
const across = epochs === undefined ? {} : { chain: read(epochs) };
const verdict =
  swarmKey === undefined
    ? verifyDecision(read(file), genesis, primitives, across)
    : verifySwarmSignedText(JSON.stringify(read(file)), read(swarmKey), genesis, primitives, across);
if (verdict.holds) {
  const { proposal_id, sequence, epoch, decided_value, value_text = JSON.stringify(decided_value) } = verdict;
  console.log(`${proposal_id}, sequence ${sequence} of epoch ${epoch}: ${value_text}`);
} else {
  console.error(`not valid: ${verdict.reason}`);
  process.exitCode = 1;
}
