import { ZERO_DIGEST } from '@concordat/protocol';
import { isFailure } from '../results';
import { basisOf, Bench } from '../testing/bench';
import { scriptedSandbox } from '../testing/scripted-sandbox';

const APPS = ['a', 'b', 'c', 'd'];
const FULL = 'ENVELOPE_FULL';
const PUT = { op: 'put', key: 'k', value: '' } as const;

const call = (app: string, name = 'loop') => ({ op: 'call_app', app, function: name, input: '[]' }) as const;
const errorsOf = (results: readonly object[]): string[] => results.map((each) => (isFailure(each) ? each.error : 'ok'));

function deployed(run: typeof scriptedSandbox.run = (...given) => scriptedSandbox.run(...given)): Bench {
  const bench = new Bench({ ...basisOf(), sandbox: { ...scriptedSandbox, run } });
  for (const app of APPS) bench.ask('operator', { op: 'deploy_app', app, code: 'code', callers: 'anybody' });
  return bench;
}

describe('the work of applications', () => {
  it('leaves the rest of an envelope to other applications after an endless loop', () => {
    const results = deployed().batch('n0', [call('a'), call('a'), call('b', 'run'), PUT]);
    expect(errorsOf(results)).toEqual(['ok', FULL, 'ok', 'ok']);
  });

  it.each([
    ['callers without a key', ['a', 'a', 'a', 'a'], ['ok', FULL, FULL, FULL]],
    ['all applications', APPS, ['ok', 'ok', 'ok', FULL]],
  ])('has a limit per batch for %s that no party can exceed', (_, apps, expected) => {
    const bench = deployed();
    expect(errorsOf(apps.flatMap((app, party) => bench.envelope(`n${party}`, [call(app)])))).toEqual(expected);
    expect(errorsOf(bench.batch('n3', [PUT]))).toEqual(['ok']);
    expect(errorsOf(bench.batch('n3', [call('a'), call('d')]))).toEqual(['ok', 'ok']);
  });

  it('gives one caller half of the part of its application', () => {
    const bench = deployed();
    const results = ['alice', 'alice', 'bob', 'carol'].flatMap((caller) => bench.envelope(caller, [call('a')]));
    expect(errorsOf(results)).toEqual(['ok', FULL, 'ok', FULL]);
    expect(errorsOf(bench.batch('carol', [call('b')]))).toEqual(['ok']);
  });

  it('leaves the calls of a batch to callers after the ordered queries of a reader', () => {
    const bench = deployed(() => ({ instructions: 50_000_000, outcome: { output: '0' } }));
    const queries = APPS.map((app) => ({ ...call(app, 'run'), op: 'query_app' }) as const);
    expect(errorsOf(bench.envelope('n0', queries))).toEqual(['ok', 'ok', 'ok', FULL]);
    expect(errorsOf(bench.batch('n1', [call('a')]))).toEqual(['ok']);
  });

  it('has the same limits in a read round', () => {
    const { state } = deployed(() => ({ instructions: 50_000_000, outcome: { output: '0' } }));
    const reads = ['a', ...APPS].map((app) => ({ ...call(app, 'run'), op: 'query_app' }) as const);
    // The first question uses up the round, so the second is omitted.
    const questions = [reads, reads].map((each) => ({ nonce: ZERO_DIGEST, reads: each }));
    expect(errorsOf(state.evaluate(questions).flatMap(({ results }) => results))).toEqual([
      'ok',
      FULL,
      'ok',
      'ok',
      FULL,
    ]);
  });

  it('counts the outputs of all applications against the size limit of an envelope', () => {
    const bench = deployed(() => ({ instructions: 0, outcome: { output: '1'.repeat(60_000) } }));
    expect(
      errorsOf(
        bench.batch(
          'n0',
          APPS.map((app) => call(app)),
        ),
      ),
    ).toEqual(['ok', 'ok', 'ok', FULL]);
  });
});

it('a failure of the host gives an ordered call no result, and names the application', () => {
  const bench = deployed(() => {
    throw new RangeError('out of memory');
  });
  expect(() => bench.ask('n0', call('a'))).toThrow("failed while it ran the application 'a': out of memory");
});
