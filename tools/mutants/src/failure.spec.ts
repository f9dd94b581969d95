import { until } from '@concordat/until';
import { kindOfFailure } from '../failure.cjs';

async function kindOf(fail: () => unknown): Promise<string> {
  try {
    await fail();
  } catch (error) {
    return kindOfFailure(String(error));
  }
  return 'none';
}

describe("a test's failure under a mutant", () => {
  it.each<{ cause: string; kind: string; fail: () => unknown }>([
    { cause: 'a failed expectation', kind: 'assertion', fail: () => expect(1).toBe(2) },
    { cause: 'a TypeError', kind: 'accident', fail: () => Symbol.keyFor('text' as never) },
    { cause: 'the deadline of `until`', kind: 'timeout', fail: () => until('nothing', () => false, 0) },
  ])('has the kind $kind if it is $cause', async ({ kind, fail }) => {
    expect(await kindOf(fail)).toBe(kind);
  });
});
