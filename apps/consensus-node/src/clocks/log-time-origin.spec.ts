import {
  digest,
  type Envelope,
  millis,
  type NodeId,
  nodeId,
  OUTCOMES,
  proposalId,
  sequence,
  view,
} from '@concordat/protocol';
import { type DecisionRecord } from '@concordat/records';
import { LogTimeOrigin } from './log-time-origin';

const envelope = (nonce: number): Envelope =>
  ({
    signer: { kind: 'gateway', nodeId: nodeId('n0') satisfies NodeId, acceptedView: view(0) },
    signerKey: 'g:n0',
    firstNonce: BigInt(nonce),
    summary: { count: 2 },
    id: digest('a'.repeat(64)),
  }) as unknown as Envelope;

/**
 * Returns the record of a batch of two requests that was created at `time` and executed at log time `logTime`. A `time`
 * of 0 gives the null batch.
 */
function block(at: number, time: number, logTime: number, first: number = OUTCOMES.decided): DecisionRecord {
  const batch = time === 0 ? undefined : { time: millis(time), envelopes: [envelope(at)] };
  const outcomes = Uint8Array.from(time === 0 ? [] : [first, OUTCOMES.decided]);
  return { sequence: sequence(at), logTime: millis(logTime), batch, outcomes } as unknown as DecisionRecord;
}

/** Returns a fake decision store that serves the records and counts its reads. */
function storeOf(...records: readonly DecisionRecord[]) {
  const store = {
    reads: 0,
    oldestSequence: records[0]?.sequence ?? 1,
    lastSequence: records.at(-1)?.sequence ?? 0,
    get: (at: number) => {
      store.reads++;
      return Promise.resolve(records.find((record) => record.sequence === at));
    },
  };
  return store;
}

const idAt = (at: number, index = 0): string => proposalId(envelope(at), index);

describe("the search for the decision that last advanced the replicated log's timestamp", () => {
  it('reads only the newest decision if timestamps have always increased', async () => {
    const store = storeOf(block(7, 70, 70), block(8, 80, 80));
    expect((await LogTimeOrigin.find(store)).proposal).toBe(idAt(8));
    expect(store.reads).toBe(1);
  });

  it('reads fewer than 15 of about 1,000 decisions, even if the last 500 came from a clock that was set back', async () => {
    const before = Array.from({ length: 500 }, (_, index) => block(index + 1, index + 1, index + 1));
    const after = Array.from({ length: 500 }, (_, index) => block(index + 502, index % 7, 9_000));
    const store = storeOf(...before, block(501, 9_000, 9_000), ...after);
    expect((await LogTimeOrigin.find(store)).proposal).toBe(idAt(501));
    expect(store.reads).toBeLessThan(15);
  });

  it('updates its result only when an executed batch advances the timestamp', async () => {
    const origin = await LogTimeOrigin.find(storeOf());
    expect(origin.proposal).toBeUndefined();
    const execute = (...record: Parameters<typeof block>): void => origin.onExecuted(block(...record));
    execute(1, 50, 50, OUTCOMES.expired);
    expect(origin.proposal).toBe(idAt(1, 1));
    execute(2, 20, 50);
    execute(3, 0, 50);
    expect(origin.proposal).toBe(idAt(1, 1));
    execute(4, 60, 60);
    expect(origin.proposal).toBe(idAt(4));
  });
});
