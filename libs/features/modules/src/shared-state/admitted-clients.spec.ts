import { envelopeOf } from '@concordat/consensus/testing';
import { asciiBytes, OUTCOMES, toBase64Url, ZERO_DIGEST, type Millis } from '@concordat/protocol';
import { admissionBytes, delegationBytes, encodeStateRequest, POOL, type StateChange } from '@concordat/shared-state';
import { clientOf, keyOf, OperatedLedger, publicOf, statusOf } from '../testing/operators';

let swarm: OperatedLedger;
let serial = 0;
beforeEach(() => (swarm = new OperatedLedger({ protocol: 4 })));

function admit(name: string, fields = {}, party = 'node-0') {
  const proof = toBase64Url(keyOf(name).sign(admissionBytes(ZERO_DIGEST, party, name)));
  return statusOf(
    swarm.request(party, { op: 'admit_client', party, name, key: publicOf(name), proof, role: 'proposer', ...fields }),
  );
}
const operate = (request: StateChange['request']) => swarm.approve({ kind: 'state', request }, 'ann', 'ben')[1];
const propose = (name: string) => swarm.execute(name, 'general', asciiBytes('1')).outcomes[0];

function newSession(owner: string, signer = owner) {
  const name = `session-${serial++}`;
  const signature = toBase64Url(keyOf(signer).sign(delegationBytes(ZERO_DIGEST, clientOf(name))));
  return [name, { op: 'tick', as: { key: publicOf(owner), signature } }] as const;
}
const sessions = (...owners: string[]) => owners.map((owner) => statusOf(swarm.request(...newSession(owner))));

describe('the client table', () => {
  it("counts session keys against their owner's quota and its party's share", () => {
    operate({ op: 'set_share', party: 'node-0', records: 3 });
    for (const name of ['eve', 'dan']) admit(name, { quota: { records: 2 } });
    admit('fay', {}, 'node-1');
    expect(sessions('eve', 'eve', 'eve')).toEqual(['ok', 'ok', 'not executed']);
    expect(propose('eve')).toBe(OUTCOMES.refused);
    expect(sessions('dan', 'dan', 'fay', 'stranger')).toEqual(['ok', 'not executed', 'ok', 'ok']);
  });

  it('does not count a forged delegation against the client that it names', () => {
    admit('dan', { quota: { records: 1 } });
    swarm.request(...newSession('dan', 'eve'));
    expect(sessions('dan')).toEqual(['ok']);
  });

  it("has room for admitted clients, operators and members while the pool's share is full", () => {
    admit('dan');
    operate({ op: 'set_share', party: POOL, records: 0 });
    expect(sessions('stranger', 'dan', 'ann', 'node-1')).toEqual(['not executed', 'ok', 'ok', 'ok']);
  });

  it("limits an operator's sessions", () => {
    swarm = new OperatedLedger({ protocol: 4, clientsMax: 100 });
    operate({ op: 'set_share', party: POOL, records: 0 });
    expect(sessions('ann', 'ann', 'ben')).toEqual(['ok', 'not executed', 'ok']);
  });

  it("frees a full quota's expired records without waiting for a checkpoint", () => {
    admit('eve', { quota: { records: 1 } });
    sessions('eve');
    const [name, request] = newSession('eve');
    const signer = { kind: 'client', publicKey: keyOf(name).publicKey } as const;
    const envelope = envelopeOf(name, { signer, category: 'state', value: encodeStateRequest(request) });
    const attempt = () => [swarm.ledger.recordRefusal(envelope, swarm.time as Millis)?.refused, ...sessions('eve')];
    swarm.time += swarm.table.requestLifetimeMaxMs + swarm.table.logTimeBoundMs;
    expect(attempt()).toEqual(['node-0/eve may hold at most 1 records', 'not executed']);
    swarm.time++;
    expect(attempt()).toEqual([undefined, 'ok']);
  });
});

describe('a closed swarm', () => {
  it('decides only the proposals of active clients that may write', () => {
    for (const name of ['dan', 'eve']) admit(name);
    admit('fay', { role: 'reader' });
    expect(['eve', 'stranger'].map(propose)).toEqual([OUTCOMES.decided, OUTCOMES.decided]);
    swarm.request('node-0', { op: 'revoke_client', id: clientOf('eve') });
    operate({ op: 'set_access', closed: true });
    for (const name of ['eve', 'fay', 'stranger', 'newcomer']) expect(propose(name)).toBe(OUTCOMES.invalid);
    expect(propose('dan')).toBe(OUTCOMES.decided);
  });

  it("is closed and opened only with the operators' threshold, whoever relays their approvals", () => {
    expect(statusOf(swarm.request('ann', { op: 'set_access', closed: true }))).toBe('THRESHOLD_REQUIRED');
    expect([true, false].map((closed) => operate({ op: 'set_access', closed }))).toEqual(['applied', 'applied']);
  });
});

it("one operator cannot revoke another party's client", () => {
  admit('dan');
  const request = { op: 'revoke_client', id: clientOf('dan') } as const;
  expect([statusOf(swarm.request('ann', request)), operate(request)]).toEqual(['THRESHOLD_REQUIRED', 'applied']);
});

it('one operator can continue to free a client only after the operators have begun', () => {
  swarm.checksRestart = false;
  admit('dan');
  for (let round = 0; round < 100; round++) {
    const then = Array.from({ length: 16 }, () => ({ op: 'put', key: `${serial++}`, value: '' }) as const);
    swarm.request('dan', { op: 'txn', then });
  }
  const free = { op: 'free_client', id: clientOf('dan') } as const;
  swarm.request('node-0', { ...free, op: 'revoke_client' });
  expect([statusOf(swarm.request('ann', free)), operate(free)]).toEqual(['THRESHOLD_REQUIRED', 'applied']);
  expect(swarm.state.usage.keys).toBeGreaterThan(0);
  expect([statusOf(swarm.request('ann', free)), swarm.state.usage.keys]).toEqual(['ok', 0]);
});
