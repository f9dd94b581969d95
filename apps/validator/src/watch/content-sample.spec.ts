import { ContentSample, SAMPLE_BYTES_PER_SECOND } from './content-sample';

describe("the validator's sample of messages", () => {
  it('ends at its allowance, and resumes when time has passed', () => {
    const sample = new ContentSample();
    const taken = (atMs: number) => Array.from({ length: 100 }).filter(() => sample.takes('requests', 1_024, atMs));
    expect(taken(0)).toHaveLength(32);
    expect(taken(500)).toHaveLength(16);
    expect(taken(60_000)).toHaveLength(32);
  });

  it('takes a message that exceeds the allowance, and then pauses for longer', () => {
    const sample = new ContentSample();
    expect(sample.takes('prePrepare', 3 * SAMPLE_BYTES_PER_SECOND, 0)).toBe(true);
    expect(sample.takes('prepare', 100, 1_999)).toBe(false);
    expect(sample.takes('prepare', 100, 2_001)).toBe(true);
  });

  it.each([
    'viewChange',
    'newView',
    'proposal',
    'timeout',
    'syncInfo',
    'stable',
    'decided',
    'snapshot',
    'epochChange',
  ] as const)('takes every %s, because its certificates can become evidence', (kind) => {
    const sample = new ContentSample();
    sample.takes('requests', 2 * SAMPLE_BYTES_PER_SECOND, 0);
    expect(sample.takes(kind, 100, 0)).toBe(true);
  });
});
