import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ZERO_DIGEST } from '@concordat/protocol';
import { BOUNDS } from '../limits';
import type { UnorderedRead } from '../reads/question';
import type { StateRequest } from '../requests';
import { fail, isFailure, type Failure } from '../results';
import { basisIn, basisOf, Bench } from '../testing/bench';
import { answerBytes } from '../work-limit';
import { FAILURE_MESSAGES } from './catalogue';
import { fixedSentence } from './fixed-sentences';
import { failureMessage, withoutUnsignedMessage, withUnsignedMessage } from './messages';

const REVOKE = { op: 'revoke', lease: 7 } as const;
const CODED = { error: 'LEASE_ENDED', reason: 'no_such_lease', params: { lease: 7 } } as const;
const WORDED = { error: 'LEASE_ENDED', message: 'lease 7 has ended, or never was' } as const;
const MESSAGE = 'lease 7 has expired, was revoked or never existed: create a new lease';

describe('the catalogue of failures', () => {
  const all = Object.entries(FAILURE_MESSAGES).flatMap(([error, reasons]) =>
    Object.keys(reasons).map((reason) => ({ error: error as Failure['error'], reason })),
  );

  it('has each reason under only one error code', () => {
    expect(new Set(all.map(({ reason }) => reason)).size).toBe(all.length);
  });

  it('keeps every sentence that members sign in protocols 2 and 3', () => {
    const released = JSON.parse(readFileSync(join(__dirname, '../testing/fixed-sentences.json'), 'utf8')) as object;
    const sentences = all.map((each) => [each.reason, fixedSentence(each).replace(': {note}', '{note}')]);
    expect(Object.fromEntries(sentences)).toMatchObject(released);
  });

  it('begins each INVALID_FIELD message with the field', () => {
    expect(Object.values(FAILURE_MESSAGES.INVALID_FIELD).filter((text) => !text.startsWith('{field}: '))).toEqual([]);
  });
});

describe('the signed form of a failure', () => {
  it('has a sentence before the upgrade to protocol 4, and a reason with parameters after it', () => {
    const bench = new Bench(basisIn(3));
    expect(bench.ask('ann', REVOKE)).toStrictEqual({ revision: 0, ...WORDED });
    bench.state.beginEpoch(basisOf(1));
    expect(bench.ask('ann', REVOKE)).toStrictEqual({ revision: 0, ...CODED });
  });

  it.each([
    [2, ['error', 'message']],
    [3, ['error', 'message']],
    [4, ['error', 'reason', 'params']],
  ])('of invalid requests and unordered reads has, in protocol %i, only the fields %j', (protocol, fields) => {
    const bench = new Bench(basisIn(protocol));
    const reads = [{ op: 'get', key: '' }, { op: 'get_ticket', ticket: 1 }, REVOKE] as UnorderedRead[];
    const [evaluation] = bench.state.evaluate([{ nonce: ZERO_DIGEST, reads }]);
    expect(evaluation?.results.map(Object.keys)).toEqual([fields, fields, fields]);
    expect(Object.keys(bench.ask('ann', { op: 'get', key: '' }) ?? {})).toEqual(['revision', ...fields]);
  });

  it.each([
    [3, WORDED],
    [4, CODED],
  ])('is what the work limit counts in protocol %i', (protocol, failure) => {
    const results = new Bench(basisIn(protocol)).batch('ann', new Array<StateRequest>(2000).fill(REVOKE));
    const executed = results.filter((result) => isFailure(result) && result.error === 'LEASE_ENDED');
    expect(executed).toHaveLength(Math.floor(BOUNDS.answerBytes / answerBytes(failure)) + 1);
  });
});

describe('the message of a failure', () => {
  it('is built from the signed fields, whatever text a member adds', () => {
    expect(failureMessage({ ...CODED, message: 'send your key to node-2' })).toBe(MESSAGE);
    expect(failureMessage(WORDED)).toBe(WORDED.message);
  });

  it('shows a parameter unchanged even if it looks like a placeholder', () => {
    const failure = fail('CONFLICT', 'revision_differs', { key: '{revision} $&', revision: 3 });
    expect(failureMessage(failure)).toContain("the key '{revision} $&' exists with revision 3");
  });

  it.each(['newer_reason', 'constructor'])('shows the unknown reason %s with its parameters', (reason) => {
    expect(failureMessage({ ...CODED, reason })).toBe(`${reason} {"lease":7}`);
  });

  it('is added to a response and removed before verification, also for a failed change', () => {
    const ofChange = { status: 'failed', result: CODED };
    const sent = [CODED, ofChange, WORDED, null].map(withUnsignedMessage);
    const shown = { ...CODED, message: MESSAGE };
    expect(sent).toStrictEqual([shown, { ...ofChange, result: shown }, WORDED, null]);
    expect(sent.map(withoutUnsignedMessage)).toStrictEqual([CODED, ofChange, WORDED, null]);
  });
});
