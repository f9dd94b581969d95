import {
  createBatch,
  portableHash,
  proposalId,
  sequence,
  type Batch,
  type Millis,
  type View,
} from '@concordat/protocol';
import type { Module } from './modules/module';
import { NOTHING_RECOVERED, type Recovered } from './replica';
import { Driver } from './testing/driver';
import { envelopeOf } from './testing/fixtures';

type Step = 'execute' | 'endBatch' | 'encode';

/** Counts requests, and throws in one step when `fails` returns true for the count. */
const counter = (step: Step, fails: (count: number) => boolean): Module<number> => ({
  name: 'counter',
  categories: ['resource_allocation'],
  create() {
    let count = 0;
    const pass = (current: Step): void => {
      if (current === step && fails(count)) throw new TypeError('bug');
    };
    return {
      execute() {
        count++;
        pass('execute');
        return { outcome: 'decided' };
      },
      endBatch: () => pass('endBatch'),
      encode(writer) {
        pass('encode');
        writer.u64(count);
      },
      restore: (reader) => void (count = reader.u64()),
      beginEpoch: () => undefined,
      view: () => count,
    };
  },
});

/** Each batch has two envelopes of five requests. The checkpoint interval is 4. */
const batchAt = (n: number): Batch =>
  createBatch(
    portableHash,
    1000 as Millis,
    ['a', 'b'].map((name) => envelopeOf(`${name}${n}`, { category: 'resource_allocation', count: 5 })),
  );

function decision(n: number): Recovered['decided'][number] {
  const batch = batchAt(n);
  return { batch, certificate: { view: 0 as View, sequence: sequence(n), digest: batch.digest, signatures: [] } };
}

/** Delivers decisions 8 to 1, so that one step executes them all, and returns that step's effects. */
function catchUp(driver: Driver): string[] {
  for (let n = 8; n >= 1; n--) {
    driver.takeEffects();
    driver.from(0, { kind: 'decided', view: 0 as View, sequence: sequence(n), ...decision(n) });
  }
  return driver.takeEffects();
}

describe.each([
  { step: 'execute', count: 1, failed: 1, place: `at request ${proposalId(batchAt(1).envelopes[0]!, 0)}` },
  { step: 'execute', count: 67, failed: 7, place: `at request ${proposalId(batchAt(7).envelopes[1]!, 1)}` },
  { step: 'endBatch', count: 50, failed: 5, place: 'after its last request' },
  { step: 'encode', count: 80, failed: 8, place: 'after its last request' },
] as const)('an exception in $step at sequence $failed', ({ step, count, failed, place }) => {
  const module = counter(step, (current) => current === count);
  const halt: unknown = expect.stringContaining(`sequence ${failed} failed ${place}`);

  function expectHalted(driver: Driver): void {
    expect(driver.replica.state().executed).toBe(failed - 1);
    expect(driver.replica.moduleView(module)).toBe(10 * (failed - 1));
    expect(driver.replica.readBarrier()).toBeUndefined();
    expect(catchUp(driver)).toEqual([]);
    expect(driver.signed).toEqual([]);
    expect(driver.records).toEqual([]);
  }

  it('halts the replica with only the earlier batches applied and stored', () => {
    const driver = new Driver(1, { modules: [module] }).start();
    const effects = catchUp(driver);
    expect(effects).toHaveLength(failed);
    expect(effects.at(-1)).toEqual(halt);
    expectHalted(driver);
  });

  it('halts a replay, and stores nothing again', () => {
    const decided = [1, 2, 3, 4, 5, 6, 7, 8].map(decision);
    const driver = new Driver(1, { modules: [module], recovered: { ...NOTHING_RECOVERED, decided } });
    expect(driver.start().takeEffects()).toEqual([halt]);
    expectHalted(driver);
  });
});

it('throws if batches that have succeeded fail when the state is rebuilt', () => {
  let calls = 0;
  const driver = new Driver(1, { modules: [counter('execute', () => ++calls > 15)] }).start();
  expect(() => catchUp(driver)).toThrow(/sequence 2 failed at request .* cannot be rebuilt/);
});
