import {
  type Authentic,
  type CheckpointContent,
  Committee,
  OBSERVER,
  portableHash,
  type Sequence,
  ZERO_DIGEST,
} from '@concordat/protocol';
import { NOTHING_RECOVERED } from '../replica';
import { Driver, joinEnvelope, OPERATOR, testCommittee, testLedger } from '../testing';

/** Decides and executes `count` sequences at the member. */
function execute(member: Driver, count: number, first = 1): void {
  for (let sequence = first; sequence < first + count; sequence++) {
    const name = `X${String(sequence)}`;
    member.prePrepare(name, { sequence });
    for (const sender of [0, 2, 3]) member.commit(sender, name, { sequence });
  }
}

function ownContent(member: Driver): CheckpointContent {
  const own = member.signed.findLast((message) => message.kind === 'checkpoint');
  if (own?.kind !== 'checkpoint') throw new Error('no checkpoint was sealed');
  return own.content;
}

const checkpoint = (member: Driver, sender: number, content: CheckpointContent, sequence = 4): Driver =>
  member.from(sender, { kind: 'checkpoint', sequence: sequence as Sequence, content });

describe('checkpointing at a member', () => {
  it('persists the state before sending CHECKPOINT at the checkpoint interval', () => {
    const member = new Driver(1);
    execute(member, 3);
    member.takeEffects();
    execute(member, 1, 4);
    expect(member.takeEffects().slice(-3)).toEqual(['execute 4 X4 [0]', 'persist state', 'checkpoint 4']);
  });

  it('makes a checkpoint stable and advances the watermarks on a quorum of matching CHECKPOINTs', () => {
    const member = new Driver(1);
    execute(member, 4);
    const content = ownContent(member);
    member.takeEffects();
    checkpoint(member, 2, content);
    expect(member.takeEffects()).toEqual([]);
    checkpoint(member, 2, content);
    expect(member.replica.state().stable).toBe(0);
    checkpoint(member, 3, content);
    expect(member.takeEffects()).toEqual(['persist stable', 'stable 4']);
    expect(member.replica.state()).toMatchObject({ stable: 4, slots: 0 });
    expect(member.prePrepare('A', { sequence: 12 }).takeEffects()).toEqual(['persist batch', 'prepare 0/12 A']);
    expect(member.prePrepare('B', { sequence: 4 }).takeEffects()).toEqual(['reject outside_window']);
  });

  it('does not count a CHECKPOINT with a different state digest towards the quorum', () => {
    const member = new Driver(1);
    execute(member, 4);
    const other = { ...ownContent(member), stateDigest: ZERO_DIGEST };
    checkpoint(member, 2, other);
    checkpoint(member, 3, ownContent(member));
    expect(member.replica.state().stable).toBe(0);
  });

  it('accuses a member that sends two different CHECKPOINTs for one sequence', () => {
    const member = new Driver(1);
    execute(member, 4);
    member.takeEffects();
    checkpoint(member, 2, ownContent(member));
    checkpoint(member, 2, { ...ownContent(member), stateDigest: ZERO_DIGEST });
    expect(member.takeEffects()).toEqual(['persist evidence', 'accuse 2']);
  });

  it('halts when a quorum certifies a state that differs from the local state', () => {
    const member = new Driver(1);
    execute(member, 4);
    const other = { ...ownContent(member), stateDigest: ZERO_DIGEST };
    for (const sender of [0, 2, 3]) checkpoint(member, sender, other);
    expect(member.takeEffects()).toContain('halt');
    expect(member.prePrepare('A', { sequence: 5 }).takeEffects()).toEqual([]);
  });

  it("bounds the pool of a member that votes without executing, and keeps its own clients' envelopes", () => {
    const ahead = new Driver(1);
    execute(ahead, 4);
    const member = new Driver(1);
    const [early, late] = ['X1', 'X2'].map((name) => member.batch(name).envelopes[0]);
    member.submit(early as Authentic);
    for (let sequence = 1; sequence <= 40; sequence++) {
      member.prePrepare(`X${String(sequence)}`, { sequence });
      if (sequence === 2) member.submit(late as Authentic);
      if (sequence % 4 === 0) for (const sender of [0, 2, 3]) checkpoint(member, sender, ownContent(ahead), sequence);
    }
    const { windowSize } = testCommittee().table;
    expect(member.replica.state()).toMatchObject({ executed: 0, stable: 40, poolEnvelopes: windowSize + 2 });
  });

  it('lets a member that lags behind the stable checkpoint vote on newer batches, but execute them only after catching up', () => {
    const ahead = new Driver(2);
    for (let sequence = 1; sequence <= 4; sequence++) {
      ahead.prePrepare(`X${String(sequence)}`, { sequence });
      for (const sender of [0, 1, 3]) ahead.commit(sender, `X${String(sequence)}`, { sequence });
    }
    const content = ownContent(ahead);
    const member = new Driver(1);
    for (const sender of [0, 2, 3]) checkpoint(member, sender, content);
    expect(member.takeEffects()).toEqual(['persist stable']);
    expect(member.prePrepare('Y', { sequence: 5 }).takeEffects()).toEqual(['persist batch', 'prepare 0/5 Y']);
    for (const sender of [0, 2, 3]) member.commit(sender, 'Y', { sequence: 5 });
    expect(member.takeEffects().filter((text) => text.startsWith('execute'))).toEqual([]);
    for (let sequence = 1; sequence <= 4; sequence++) {
      member.from(2, {
        kind: 'decided',
        view: 0 as never,
        sequence: sequence as Sequence,
        batch: member.batch(`X${String(sequence)}`),
        certificate: {
          view: 0 as never,
          sequence: sequence as Sequence,
          digest: member.digest(`X${String(sequence)}`),
          signatures: [],
        },
      });
    }
    const told = member.takeEffects();
    expect(told.filter((text) => text.startsWith('execute')).map((text) => text.split(' ')[1])).toEqual([
      '1',
      '2',
      '3',
      '4',
      '5',
    ]);
    expect(told).toContain('checkpoint 4');
    expect(told).toContain('stable 4');
  });

  it('keeps only a bounded number of the newest CHECKPOINTs per member', () => {
    const member = new Driver(1);
    const content: CheckpointContent = {
      stateDigest: ZERO_DIGEST,
      boundary: 0 as Sequence,
      nextTableHash: ZERO_DIGEST,
    };
    for (let sequence = 4; sequence < 4000; sequence += 4) checkpoint(member, 3, content, sequence);
    expect(member.takeEffects()).toEqual([]);
    // The member has evicted member 3's oldest CHECKPOINT votes and kept the newest. So votes from members 0 and 2
    // complete a quorum for sequence 3996, but not for sequence 4.
    for (const sequence of [4, 3996]) for (const sender of [0, 2]) checkpoint(member, sender, content, sequence);
    expect(member.replica.state().stable).toBe(3996);
    expect(member.takeEffects()).toHaveLength(1);
  });
});

describe('a node whose state differs from a certificate that arrives later', () => {
  const other = { stateDigest: ZERO_DIGEST, boundary: 0 as Sequence, nextTableHash: ZERO_DIGEST };
  const members = testCommittee().table.members.map((member, index) => ({ ...member, isolated: index === 1 }));

  function certify(node: Driver, content: CheckpointContent, sequence: number): string[] {
    node.takeEffects();
    for (const sender of [0, 2, 3]) checkpoint(node, sender, content, sequence);
    return node.takeEffects();
  }

  it.each([
    ['an observer', OBSERVER, testCommittee()],
    ['an isolated member', 1, new Committee({ ...testCommittee().table, members }, portableHash)],
  ])('halts as %s', (_, self, committee) => {
    const node = new Driver(self, { committee });
    execute(node, 4);
    expect(certify(node, other, 4)[0]).toBe('halt');
  });

  it('halts after a restart, although it does not vote', () => {
    const ledger = testLedger();
    for (const sequence of [1, 2, 3, 4]) ledger.execute(sequence as Sequence, undefined);
    const state = { sequence: ledger.executed, bytes: ledger.encode() };
    const node = new Driver(OBSERVER, { recovered: { ...NOTHING_RECOVERED, state } });
    expect(certify(node, other, 4)[0]).toBe('halt');
  });

  it('halts at the end of an epoch without reaching an assertion', () => {
    const member = new Driver(1, { committee: testCommittee(4, { operators: [OPERATOR] }) });
    const batch = member.batch('join', joinEnvelope(4).requests[0]);
    const slot = { ...member.slotOf('null'), digest: batch.digest };
    member.from(0, { kind: 'prePrepare', ...slot, batch });
    for (const sender of [0, 2, 3]) member.from(sender, { kind: 'commit', ...slot });
    execute(member, 3, 2);
    certify(member, ownContent(member), 4);
    execute(member, 8, 5);
    expect(ownContent(member).boundary).toBe(12);
    expect(certify(member, { ...ownContent(member), stateDigest: ZERO_DIGEST }, 12)[0]).toBe('halt');
  });
});
