import { nativeHash, signatureSuite } from '@concordat/crypto';
import { Committee, createEpochTable, digest, type EpochTable, Epochs, nodeId } from '@concordat/protocol';
import { Approvals } from './approvals';
import { ClientLimit, TimeoutJitter, IsolationClock } from './measures';

const suite = signatureSuite('ed25519');
const { publicKey, privateKey } = suite.generate();
const members = [0, 1, 2, 3].map((index) => ({ nodeId: nodeId(`n${index}`), publicKey: suite.generate().publicKey }));
const table = createEpochTable({ members });
const withIsolated = (...names: string[]): EpochTable => ({
  ...table,
  members: table.members.map((member) => ({ ...member, isolated: names.includes(member.nodeId) })),
});

describe('the temporary client rate limit', () => {
  it('limits requests per second, and expires automatically', () => {
    let now = 0;
    const limit = new ClientLimit(10, () => now);
    expect(limit.take(1_000)).toBe(true);
    expect([limit.set(50, 5_000), limit.set(1, 5_000), limit.current]).toEqual([50, 10, 10]);
    expect([limit.take(6), limit.take(4), limit.take(1)]).toEqual([true, true, false]);
    now = 1_000;
    // An envelope cannot be split. So an envelope with more requests than the per-second limit is accepted, and further
    // requests in that second are rejected.
    expect([limit.take(40), limit.take(1)]).toEqual([true, false]);
    now = 5_000;
    expect([limit.current, limit.take(1_000)]).toEqual([undefined, true]);
  });
});

describe("temporary random jitter on a member's timeouts", () => {
  it('only ever lengthens the timeouts that detect a failed leader, and ends after its set duration', () => {
    let now = 0;
    let random = 0.5;
    const patience = new TimeoutJitter(
      () => random,
      () => now,
    );
    expect(patience.stretch('progress', 500)).toBe(500);
    patience.randomise(40, 1_000);
    expect([patience.stretch('progress', 500), patience.stretch('status', 500)]).toEqual([600, 500]);
    random = 0;
    expect(patience.stretch('new-view', 500)).toBe(500);
    [now, random] = [1_000, 0.9];
    expect(patience.stretch('progress', 500)).toBe(500);
  });
});

describe('the waiting period before a member suspended for misbehaviour may be readmitted', () => {
  let now = 0;
  const clock = new IsolationClock(() => now);
  const committee = new Committee(table, nativeHash);
  const approvals = new Approvals({
    swarmId: digest('a'.repeat(64)),
    epochs: new Epochs(nativeHash, table),
    basis: { swarmId: digest('a'.repeat(64)), hash: nativeHash, verify: () => true },
    committee: () => committee,
    state: () => ({ membersNonce: 4, next: undefined }),
    signer: () => ({ publicKey, sign: suite.prepareSigner(privateKey) }),
    isolatedForMs: (node) => clock.forMs(node),
    probationMs: 1_000,
  });

  it('is measured by each peer from the moment when that peer first saw the suspension', () => {
    clock.look(withIsolated('n3'));
    now = 999;
    clock.look(withIsolated('n2', 'n3'));
    expect(approvals.release('n3')).toEqual({
      declined:
        'n3 cannot be released yet: this member has seen it isolated for only 0 s, so its probation is not over',
    });
    now = 1_000;
    expect(approvals.release('n3')).toMatchObject({ operation: { kind: 'release', nonce: 5, node_id: 'n3' } });
    expect(approvals.release('n2')).toHaveProperty('declined');
  });

  it('restarts when the member is suspended again', () => {
    clock.look(withIsolated());
    clock.look(withIsolated('n3'));
    expect(approvals.release('n3')).toHaveProperty('declined');
    expect(approvals.release('n2')).toEqual({ declined: 'n2 is not isolated' });
  });
});
