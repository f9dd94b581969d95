import { resultsOf } from '@concordat/consensus';
import { envelopeOf, testExecutionVerifier } from '@concordat/consensus/testing';
import {
  approve,
  createBatch,
  encodeSystemRequest,
  millis,
  portableHash,
  sequence,
  SIGNATURE_BOUNDS,
  toBase64Url,
  ZERO_DIGEST,
  type Envelope,
} from '@concordat/protocol';
import { delegationBytes, encodeStateRequest, type StateRequest } from '@concordat/shared-state';
import { sharedStateModule } from './shared-state/module';
import { clientOf, joinOf, keyOf, OperatedLedger, publicOf, statusOf } from './testing/operators';

const COUNT = 100;
const FORGED = new Uint8Array(64);
const JOIN = joinOf('node-4');
const OPERATION = { ...JOIN, nonce: 1 };

let swarm: OperatedLedger;
let verify: jest.SpyInstance;
beforeEach(() => {
  verify = jest.spyOn(testExecutionVerifier, 'verify');
  swarm = new OperatedLedger({ protocol: 5 });
});
afterEach(() => jest.restoreAllMocks());

const execute = (...envelopes: Envelope[]) =>
  swarm.ledger.execute(sequence(swarm.ledger.executed + 1), createBatch(portableHash, millis(swarm.time), envelopes));
const statuses = (...envelopes: Envelope[]): string[][] =>
  resultsOf(sharedStateModule, execute(...envelopes)).map(({ results }) =>
    results.map((each) => statusOf(each ?? undefined)),
  );
const ofState = (name: string, request: StateRequest, count = COUNT): Envelope =>
  envelopeOf(name, { category: 'state', value: encodeStateRequest(request), count });
const ofSystem = (name: string, approvals: ReturnType<typeof approve>[], count = COUNT): Envelope =>
  envelopeOf(name, { category: 'system', value: encodeSystemRequest({ operation: OPERATION, approvals }), count });
const delegationTo = (name: string) => ({
  key: publicOf('ann'),
  signature: toBase64Url(keyOf('ann').sign(delegationBytes(ZERO_DIGEST, clientOf(name)))),
});
const forgedApproval = { publicKey: keyOf('node-0').publicKey, signature: FORGED };

const FLOODS = {
  'forged delegations': (name) => ofState(name, { op: 'renew', leases: [1], as: delegationTo('another') }),
  'forged approvals': (name) =>
    ofState(name, { op: 'approve_change', ...swarm.sign('ann', JOIN), signature: toBase64Url(FORGED) }),
  'replayed withdrawals': (name) => ofState(name, swarm.withdrawal('cat', JOIN)),
  'forged system requests': (name) => ofSystem(name, [forgedApproval]),
} satisfies Record<string, (name: string) => Envelope>;
const FLOODERS = ['a', 'b', 'c', 'd', 'e', 'f'];

describe.each(Object.entries(FLOODS))('a flood of %s', (_, flood) => {
  it('is verified only up to the limit of an envelope', () => {
    execute(flood('a'));
    expect(verify).toHaveBeenCalledTimes(SIGNATURE_BOUNDS.envelope);
  });

  it('is verified only up to the limit of a batch, which the next batch has again', () => {
    execute(...FLOODERS.map(flood));
    expect(verify).toHaveBeenCalledTimes(SIGNATURE_BOUNDS.batch + FLOODERS.length * SIGNATURE_BOUNDS.guaranteed);
    verify.mockClear();
    execute(flood('next'));
    expect(verify).toHaveBeenCalledTimes(SIGNATURE_BOUNDS.envelope);
  });

  it('is verified in full before protocol 5', () => {
    swarm = new OperatedLedger({ protocol: 4 });
    execute(flood('a'));
    expect(verify).toHaveBeenCalledTimes(COUNT);
  });
});

describe('a batch that has reached its limit on signatures', () => {
  it("still executes a session's requests and an operator's approval", () => {
    const [refused, session, approval] = statuses(
      ...FLOODERS.map(FLOODS['forged delegations']),
      ofState('session', { op: 'get', key: 'k', as: delegationTo('session') }),
      ofState('courier', { op: 'approve_change', ...swarm.sign('ann', JOIN), as: delegationTo('courier') }, 1),
    ).slice(-3);
    expect(refused?.slice(0, 3)).toEqual(['NOT_PERMITTED', 'NOT_PERMITTED', 'ENVELOPE_FULL']);
    expect(session).toEqual(Array(COUNT).fill('ok'));
    expect(approval).toEqual(['pending']);
  });

  it('still executes a change that a quorum has approved', () => {
    const keys = ['node-0', 'node-1', 'node-2'].map(keyOf);
    const approvals = keys.map((key) => approve(ZERO_DIGEST, OPERATION, key.publicKey, (bytes) => key.sign(bytes)));
    const { changes } = execute(...FLOODERS.map(FLOODS['forged system requests']), ofSystem('courier', approvals, 1));
    expect(changes.at(-2)?.reason).toContain('limit on signatures');
    expect(changes.at(-1)?.accepted).toBe(true);
  });
});
