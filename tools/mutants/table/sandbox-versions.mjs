import { patch, test } from './build.mjs';

/** Mutants of version 2 of the sandbox, and of the choice of a version. */
export const SANDBOX_VERSIONS = [
  {
    name: 'sandbox-cache-ignores-version',
    section: '19.4',
    rule: 'Each version has its own image of a module.',
    patches: [patch('sandbox/quickjs-sandbox', '${sandbox} ${sha256}', '${sha256}')],
    killers: [test('sandbox/version-2/interpreter', 'does not share a cached module with version 1')],
  },
  {
    name: 'sandbox-evicts-deployed-module',
    section: '19.4',
    rule: 'A pending deployment evicts no deployed module.',
    patches: [patch('sandbox/quickjs-sandbox', '!keys.has(key)', 'false')],
    killers: [test('sandbox/quickjs-sandbox')],
  },
  {
    name: 'sandbox-version-not-kept',
    section: '19.4',
    rule: 'An application keeps its version of the sandbox.',
    patches: [patch('shared-state/applications/sandbox', 'before !== undefined', 'false')],
    killers: [test('shared-state/applications/sandbox-version')],
  },
  {
    name: 'sandbox-refusal-can-be-caught',
    section: '19.4',
    rule: 'A call cannot catch the refusal of a feature.',
    patches: [patch('sandbox/version-2/prelude', 'isLoaded = true;', '')],
    killers: [test('sandbox/version-2/interpreter', 'does not let a call catch the refusal of Math.random()')],
  },
  {
    name: 'sandbox-rounds-input',
    section: '19.4',
    rule: 'Version 2 refuses a number that it would round.',
    patches: [patch('sandbox/version-2/interpreter', 'rounded === undefined', 'true')],
    killers: [test('sandbox/version-2/interpreter', 'refuses the input 1234567890123456789')],
  },
  {
    name: 'sandbox-conversion-unbounded',
    section: '19.4',
    rule: "The host's conversion of a value is bounded.",
    patches: [patch('sandbox/version-2/plain-json', 'this.machine.exports.instructionsLeft.value >= 0', 'true')],
    killers: [test('sandbox/version-2/plain-json', 'stops when the instructions of the call are used up')],
  },
  {
    name: 'sandbox-call-collects-module-heap',
    section: '19.4',
    rule: 'A call starts far from the next garbage collection.',
    patches: [patch('sandbox/interpreter', 'this.afterEvaluation?.();', '')],
    killers: [
      test('sandbox/version-2/interpreter', "does not make a small call collect the garbage of the module's heap"),
    ],
  },
  {
    name: 'sandbox-large-request-in-protocol-4',
    section: '19.4',
    rule: 'Members of protocol 4 decode no request above 192 KiB.',
    patches: [patch('protocol/limits', "hadFeature(table, 'largeCode')", 'true')],
    killers: [test('protocol/log/shared-state')],
  },
  {
    name: 'sandbox-any-request-is-large',
    section: '19.4',
    rule: 'Only a deployment may exceed 192 KiB.',
    patches: [patch('shared-state/read-request', 'bytes.length > max', 'false')],
    killers: [test('shared-state/applications/sandbox-version')],
  },
  {
    name: 'sandbox-bigint-comparison-wrong',
    section: '19.4',
    rule: 'Version 2 compares a negative BigInt with a double correctly.',
    patches: [patch('sandbox/version-2/interpreter', 'correctBigIntComparison(instrumented)', 'instrumented')],
    killers: [test('sandbox/version-2/globals', 'compare a BigInt with a number as Node.js does')],
  },
  {
    name: 'sandbox-bigint-stays-signed',
    section: '19.4',
    rule: 'BigInt.asUintN is never negative in version 2.',
    patches: [patch('sandbox/version-2/environment', 'result < 0n', 'false')],
    killers: [test('sandbox/version-2/globals', 'wrap a BigInt as Node.js does')],
  },
  {
    name: 'sandbox-escapes-are-free',
    section: '19.4',
    rule: 'The host charges for the escapes that it writes.',
    patches: [patch('sandbox/version-2/plain-json', 'added * CHARGES.character', '0')],
    killers: [test('sandbox/version-2/plain-json', 'charges for escapes, also if the engine then converts the value')],
  },
  {
    name: 'sandbox-refused-input-is-cheap',
    section: '19.4',
    rule: 'A refused input pays for the check of its numbers.',
    patches: [patch('sandbox/version-2/interpreter', 'CHARGES.refusedCharacter', '0')],
    killers: [
      test(
        'sandbox/version-2/interpreter',
        'charges as much for refusing the last of many numbers as for accepting it',
      ),
    ],
  },
  {
    name: 'member-does-not-preload',
    section: '19.4',
    rule: 'A member loads the deployed modules of a new state.',
    patches: [patch('node/state/member-state', 'view.preloadApps();', '')],
    killers: [test('node/state/member-state')],
  },
];
