import { approve, encodeSystemRequest, invariant, ZERO_DIGEST } from '@concordat/protocol';
import {
  CHANGE_BOUNDS,
  encodeStateRequest,
  type ChangeApproval,
  type OperatorChange,
  SharedState,
  type StateRequest,
} from '@concordat/shared-state';
import { clientOf, keyOf, OperatedLedger, publicOf, statusOf } from '../testing/operators';

const SCORE = { kind: 'reputation', node_id: 'node-1', behavior_score: 0, reason: '' } as const;
const write = (value: string) => ({ op: 'put', key: '~other/key', value }) as const;
const put = (value: string): OperatorChange => ({ kind: 'state', request: write(value) });
const threshold = (count: number) => ({ kind: 'operators', threshold: count }) as const;
const add = (name: string, owner: string) => ({ kind: 'operators', add: [{ name, key: publicOf(owner) }] }) as const;
const submission = (approval: ChangeApproval): StateRequest => ({ op: 'approve_change', ...approval });

let swarm: OperatedLedger;
beforeEach(() => (swarm = new OperatedLedger()));

/** Executes the requests in one batch, and returns the status of each. */
function inOneBatch(requests: readonly StateRequest[]): string[] {
  const { state } = swarm;
  invariant(state instanceof SharedState, 'the view of the module must be its state machine');
  const signer = { kind: 'client', publicKey: keyOf('cat').publicKey } as const;
  const envelope = { signer, signerKey: `c:${clientOf('cat')}` };
  const results = requests.map((request) => state.executorOf(envelope, swarm.time)(encodeStateRequest(request)));
  state.endBatch();
  return results.map(statusOf);
}

describe('changing the number of required operator approvals', () => {
  it('does not let a request that was rejected for too few approvals be replayed under a lower requirement', () => {
    const operation = { ...SCORE, nonce: 1 };
    const ann = keyOf('ann');
    const approvals = [approve(ZERO_DIGEST, operation, ann.publicKey, (bytes) => ann.sign(bytes))];
    const send = () => swarm.execute('stranger', 'system', encodeSystemRequest({ operation, approvals })).changes[0];
    expect(send()?.refusal).toBe('unauthorised');
    swarm.approve(threshold(1), 'ann', 'ben');
    expect(send()?.refusal).toBe('nonce-used');
  });

  it('invalidates all previously signed approvals if the number is lowered', () => {
    const submitted = swarm.sign('ann', put('one'));
    const heldBack = swarm.sign('ann', SCORE);
    swarm.submit(submitted);
    swarm.approve(threshold(1), 'ben', 'cat');
    expect([swarm.submit(submitted), swarm.submit(heldBack)]).toEqual(['STALE_APPROVAL', 'STALE_APPROVAL']);
    expect(swarm.state.operatorChanges.list(swarm.time).changes).toEqual([]);
    expect(swarm.approve(SCORE, 'ann')).toEqual(['applied']);
  });

  it('keeps earlier approvals if the number is raised', () => {
    swarm.approve(SCORE, 'ann');
    swarm.approve(threshold(3), 'ben', 'cat');
    expect(swarm.approve(SCORE, 'ben', 'cat')).toEqual(['pending', 'applied']);
  });
});

describe("an operator's approval", () => {
  it('of adding a new operator stops counting once someone of the same name has been added and removed', () => {
    swarm.approve(add('dan', 'first key'), 'ann');
    swarm.approve(add('dan', 'second key'), 'ann', 'ben');
    swarm.approve({ kind: 'operators', remove: [publicOf('second key')] }, 'ann', 'ben');
    expect(swarm.approve(add('dan', 'first key'), 'cat')).toEqual(['pending']);
  });

  it.each(['then', 'else'])(
    'of a pending transaction stops counting once operators update a key that its "%s" branch would overwrite',
    (branch) => {
      const old: OperatorChange = { kind: 'state', request: { op: 'txn', [branch]: [write('old')] } };
      swarm.approve(old, 'ann');
      swarm.approve(put('new'), 'ann', 'ben');
      expect(swarm.approve(old, 'cat')).toEqual(['pending']);
    },
  );

  it('does not become valid later if it was once rejected for an expiry time too far in the future', () => {
    const distant = swarm.sign('ann', SCORE, { expires_at: 2 * CHANGE_BOUNDS.lifeMsMax });
    expect(swarm.submit(distant)).toBe('INVALID_FIELD');
    swarm.time += CHANGE_BOUNDS.lifeMsMax;
    expect(swarm.submit(distant)).toBe('STALE_APPROVAL');
  });
});

describe("an operator's quota of approvals per consensus batch", () => {
  const { batchStepsOfOne } = CHANGE_BOUNDS;
  const times = <T>(length: number, item: (index: number) => T): T[] => Array.from({ length }, (_, at) => item(at));

  it('is charged for each step of a multi-step change, and does not affect other operators when it runs out', () => {
    const flood = times(batchStepsOfOne / 2 + 1, (index) =>
      submission(swarm.sign('cat', { kind: 'together', changes: [SCORE, { ...SCORE, reason: `${index}` }] })),
    );
    const statuses = inOneBatch([...flood, swarm.withdrawal('cat', SCORE), submission(swarm.sign('ann', SCORE))]);
    expect(statuses.slice(-4)).toEqual(['pending', 'ENVELOPE_FULL', 'ENVELOPE_FULL', 'pending']);
    expect(inOneBatch(flood.slice(-1))).toEqual(['pending']);
  });

  it("cannot be used up by someone else replaying that operator's signed messages", () => {
    const known = [submission(swarm.sign('ann', put('one'))), swarm.withdrawal('ann', put('two'))];
    const statuses = inOneBatch([...times(batchStepsOfOne, () => known).flat(), submission(swarm.sign('ann', SCORE))]);
    expect(statuses.at(-1)).toBe('pending');
  });
});
