import { join } from 'node:path';
import type { Ed25519Backend } from '@concordat/crypto';
import { ed25519Backends } from '../vectors/ed25519';
import { goldenSamples } from './golden-swarm';
import { MessageRun } from './message-run';
import { SignatureRun } from './signature-run';

/** With this seed, the tests run the first cases of `npx nx run crypto:fuzz -- --seed 1`. */
const SEED = 1;
const SIGNATURES = 400;
const MESSAGES = 3000;

describe('Ed25519 signature fuzzing', () => {
  it('finds that every crypto backend accepts the valid signatures and rejects the invalid ones', () => {
    const run = new SignatureRun(SEED, ed25519Backends());
    for (let index = 0; index < SIGNATURES; index++) run.check(index);
    const counts = [...run.counts.values()];
    expect(counts).toHaveLength(11);
    expect(counts.reduce((sum, { computed }) => sum + computed, 0)).toBeGreaterThan(SIGNATURES / 4);
  });

  it('detects a backend that accepts invalid signatures', () => {
    const [honest] = ed25519Backends();
    const lax: Ed25519Backend = { ...honest!, verify: (publicKey) => publicKey.length === 32 };
    const run = new SignatureRun(SEED, [honest!, lax]);
    expect(() => {
      for (let index = 0; index < SIGNATURES; index++) run.check(index);
    }).toThrow(/accepted must be false, but is sodium-native false, sodium-native true/);
  });
});

it('fuzzed messages are either decoded correctly or rejected', () => {
  const run = new MessageRun(SEED, goldenSamples(join(__dirname, '../../../../core/protocol/golden')));
  for (let index = 0; index < MESSAGES; index++) run.check(index);
  const counts = [...run.counts.values()];
  expect(counts.filter(({ decoded, accepted }) => decoded === 0 || accepted === 0)).toEqual([]);
  expect(run.refusals.size).toBeGreaterThan(8);
});
