import {
  asciiBytes,
  encodeEpochTable,
  LayoutError,
  Reader,
  Writer,
  type Digest,
  type EpochTable,
  type NodeId,
  type Operation,
  type Sequence,
} from '@concordat/protocol';
import {
  approvedBy,
  isolateOf,
  joinOf,
  keyOf,
  leaveOf,
  releaseOf,
  rotateOf,
  scoreOf,
  type KeyOptions,
} from '@concordat/protocol/testing';
import { membershipOf, restored, tableOf, verdictOf, writtenBy } from '../testing/membership';
import { KNOWN_KEYS_MAX } from './known-keys';
import { JOIN_PROOF_AGE_MAX } from './change-rules';
import { type ChangeResult, type Membership } from './membership';

const run = (membership: Membership, sequence: number, operation: Operation, ...names: string[]): ChangeResult =>
  membership.execute(sequence as Sequence, approvedBy(operation, ...(names.length === 0 ? ['root'] : names)));
const namesOf = (table: EpochTable | undefined): string[] | undefined =>
  table?.members.map(({ nodeId, isolated }) => `${nodeId}${isolated ? '!' : ''}`);
const UNAUTHORISED = 'approved neither by one operator nor by a quorum of the members';

describe('authorization of a membership change', () => {
  const weightedTable = tableOf(6, {
    weightedVoting: true,
    members: [5, 5, 2, 2, 2, 2].map((weight, index) => ({
      nodeId: `n${String(index)}` as NodeId,
      publicKey: keyOf(`n${String(index)}`),
      weight,
    })),
  });
  const withIsolated = { ...tableOf(4), members: tableOf(4).members.map((m, i) => ({ ...m, isolated: i === 3 })) };
  const memberAsOperator = tableOf(4, { operators: [keyOf('n0')] });

  it.each<[string, EpochTable, string[], string]>([
    ['accepts the first operator', tableOf(4), ['root'], 'accepted'],
    ['accepts the second operator', tableOf(4), ['deputy'], 'accepted'],
    ['accepts a quorum of members', tableOf(4), ['n0', 'n2', 'n3'], 'accepted'],
    ['accepts approvals from all members', tableOf(4), ['n3', 'n2', 'n1', 'n0'], 'accepted'],
    ['accepts the member of a one-member swarm', tableOf(1), ['n0'], 'accepted'],
    ['accepts a quorum plus an unknown key', tableOf(4), ['stranger', 'n0', 'n1', 'n2'], 'accepted'],
    ['accepts three of six members whose weight is a quorum', weightedTable, ['n0', 'n1', 'n3'], 'accepted'],
    ['rejects less than a quorum of members', tableOf(4), ['n0', 'n1'], UNAUTHORISED],
    ['rejects less than a quorum plus unknown keys', tableOf(4), ['n0', 'n1', 'x', 'y'], UNAUTHORISED],
    ['rejects a majority whose weight is below the quorum', weightedTable, ['n2', 'n3', 'n4', 'n5'], UNAUTHORISED],
    ['rejects one member of four', tableOf(4), ['n0'], UNAUTHORISED],
    ['rejects an unknown key', tableOf(4), ['stranger'], UNAUTHORISED],
    ['rejects an operator key if the table has no operators', tableOf(4, { operators: [] }), ['root'], UNAUTHORISED],
    ['rejects a quorum that depends on an isolated member', withIsolated, ['n0', 'n1', 'n3'], UNAUTHORISED],
    ['accepts a quorum without the isolated member', withIsolated, ['n0', 'n1', 'n2'], 'accepted'],
    ['rejects two operators in one request', tableOf(4), ['root', 'deputy'], UNAUTHORISED],
    ['rejects an operator mixed with two members', tableOf(4), ['root', 'n0', 'n1'], UNAUTHORISED],
    ['rejects an operator mixed with a quorum of members', tableOf(4), ['n0', 'n1', 'n2', 'root'], UNAUTHORISED],
    ['accepts a single operator that is also a member', memberAsOperator, ['n0'], 'accepted'],
    ['rejects a member quorum that includes an operator key', memberAsOperator, ['n0', 'n1', 'n2'], UNAUTHORISED],
  ])('%s', (_, table, names, verdict) => {
    const membership = membershipOf(table);
    const before = writtenBy(membership).join();
    expect(verdictOf(run(membership, 1, scoreOf(1, 'n0', 0.5), ...names))).toBe(verdict);
    expect(membership.next === undefined).toBe(verdict !== 'accepted');
    if (verdict !== 'accepted') expect(writtenBy(membership).join()).toBe(before);
  });

  it("fails if the change or the signer's public key was altered after signing", () => {
    const value = (text: string): Uint8Array => asciiBytes(text);
    const textOf = (bytes: Uint8Array): string => String.fromCharCode(...bytes);
    const approved = textOf(approvedBy(scoreOf(1, 'n1', 0.5), 'root'));
    const forged = [
      approved.replace('"nonce":1', '"nonce":2'),
      approved.replace('"n1"', '"n2"'),
      approved.replace('0.5', '0.4'),
      approved.replace('observed', 'observes'),
      textOf(approvedBy(scoreOf(1, 'n1', 0.5), 'stranger')).replace(
        /"key":"[^"]*"/,
        /"key":"[^"]*"/.exec(approved)![0],
      ),
    ];
    const membership = membershipOf(tableOf(4));
    for (const text of forged) expect(verdictOf(membership.execute(1 as Sequence, value(text)))).toBe(UNAUTHORISED);
    expect(verdictOf(membership.execute(1 as Sequence, value(approved)))).toBe('accepted');
  });

  it('counts approvals from the current members, not from the members planned for the next epoch', () => {
    const membership = membershipOf(tableOf(5));
    expect(verdictOf(run(membership, 1, leaveOf(1, 'n0')))).toBe('accepted');
    expect(verdictOf(run(membership, 2, joinOf(2, 'a')))).toBe('accepted');
    expect(verdictOf(run(membership, 3, scoreOf(1, 'n1', 0), 'n1', 'n2', 'n3', 'a'))).toBe(UNAUTHORISED);
    expect(verdictOf(run(membership, 3, scoreOf(1, 'n1', 0), 'n0', 'n1', 'n2', 'n3'))).toBe('accepted');
  });
});

describe('nonces of membership requests', () => {
  it('must increase, counted separately for each operator and jointly for all requests that a quorum of members signs', () => {
    const membership = membershipOf(tableOf(4));
    const quorum = ['n0', 'n1', 'n2'];
    const said = [
      run(membership, 1, scoreOf(5, 'n1', 0.5), 'root'),
      run(membership, 2, scoreOf(5, 'n1', 0.5), 'root'),
      run(membership, 3, scoreOf(4, 'n1', 0.5), 'root'),
      run(membership, 4, scoreOf(1, 'n1', 0.5), 'deputy'),
      run(membership, 4, scoreOf(3, 'n1', 0.5), ...quorum),
      run(membership, 4, scoreOf(3, 'n1', 0.5), 'n1', 'n2', 'n3'),
      run(membership, 5, scoreOf(6, 'n1', 0.5), 'root'),
      run(membership, 5, scoreOf(Number.MAX_SAFE_INTEGER, 'n1', 0.5), 'deputy'),
    ];
    expect(said.map(verdictOf)).toEqual([
      'accepted',
      "nonce 5 is not above 5, operator 0's last",
      "nonce 4 is not above 5, operator 0's last",
      'accepted',
      'accepted',
      "nonce 3 is not above 3, the members' last",
      'accepted',
      'accepted',
    ]);
  });

  it('are consumed by a rejected operation, so that it cannot be replayed later', () => {
    const membership = membershipOf(tableOf(4));
    const release = approvedBy(releaseOf(1, 'n1'), 'root');
    const before = writtenBy(membership).join();
    expect(verdictOf(membership.execute(1 as Sequence, release))).toBe('n1 is not isolated');
    expect(writtenBy(membership).join()).not.toBe(before);
    expect(verdictOf(run(membership, 2, isolateOf(1, 'n1'), 'deputy'))).toBe('accepted');
    expect(verdictOf(membership.execute(3 as Sequence, release))).toBe("nonce 1 is not above 1, operator 0's last");
    expect(namesOf(membership.next)).toEqual(['n0', 'n1!', 'n2', 'n3']);
  });

  it('cannot be reused in the next epoch, and neither can the signing keys of former members', () => {
    const membership = membershipOf(tableOf(4));
    run(membership, 1, joinOf(7, 'a'), 'deputy');
    run(membership, 1, scoreOf(9, 'a', 0.5), 'n0', 'n1', 'n2');
    run(membership, 1, leaveOf(8, 'a'), 'deputy');
    const next = membership.forNextEpoch();
    expect([next.boundary, next.next]).toEqual([0, undefined]);
    const at = membership.boundary + 1;
    const anew = { epoch: 1, stable: at };
    expect(verdictOf(run(next, at, joinOf(8, 'b', anew), 'deputy'))).toBe("nonce 8 is not above 8, operator 1's last");
    expect(verdictOf(run(next, at, scoreOf(9, 'n1', 0.5), 'n0', 'n1', 'n2'))).toBe(
      "nonce 9 is not above 9, the members' last",
    );
    expect(verdictOf(run(next, at, joinOf(1, 'a', anew), 'root'))).toBe(
      'the key has been used by a member of this swarm before: generate a new key',
    );
    expect(verdictOf(run(next, at, joinOf(2, 'a', { ...anew, key: 'a anew' }), 'root'))).toBe('accepted');
    // Changes in the new epoch must not affect the old epoch's state.
    expect(namesOf(membership.next)).toEqual(['n0', 'n1', 'n2', 'n3']);
    expect(verdictOf(run(membership, 2, joinOf(9, 'a', { key: 'a anew' }), 'deputy'))).toBe('accepted');
  });
});

describe('new signing keys, submitted when a member joins or rotates its key', () => {
  const AT = JOIN_PROOF_AGE_MAX + 50;
  const stood = 'the key has been used by a member of this swarm before: generate a new key';
  const broken = 'the proof of possession is invalid';

  it.each<[string, KeyOptions, string]>([
    ['fresh (accepted)', { stable: AT }, 'accepted'],
    ['at the age limit (accepted)', { stable: AT - JOIN_PROOF_AGE_MAX }, 'accepted'],
    [
      'too old (rejected)',
      { stable: AT - JOIN_PROOF_AGE_MAX - 1 },
      `the key's proof is more than 100000 sequences old`,
    ],
    [
      'for a future sequence (rejected)',
      { stable: AT + 1 },
      `the key's proof refers to sequence ${String(AT + 1)}, which the swarm has not reached`,
    ],
    [
      'for another epoch (rejected)',
      { stable: AT, epoch: 1 },
      "the key's proof is for epoch 1, but the current epoch is 0",
    ],
    ['signed by another key (rejected)', { stable: AT, signer: 'n1' }, broken],
    ['for another node (rejected)', { stable: AT, claim: { nodeId: 'b' as NodeId } }, broken],
    ['for another key (rejected)', { stable: AT, claim: { publicKey: keyOf('b') } }, broken],
    ['for another sequence (rejected)', { stable: AT, claim: { stableSequence: 60 as Sequence } }, broken],
  ])(
    'are accepted only with a valid proof of possession of the private key; case: the proof is %s',
    (_, options, verdict) => {
      const joining = membershipOf(tableOf(4));
      expect(verdictOf(run(joining, AT, joinOf(1, 'a', options)))).toBe(verdict);
      const rotating = membershipOf(tableOf(4));
      const claim = options.claim?.nodeId === undefined ? options.claim : { nodeId: 'n2' as NodeId };
      const { claim: _claim, ...rest } = options;
      const operation = rotateOf(1, 'n1', 'n1 anew', { ...rest, ...(claim === undefined ? {} : { claim }) });
      expect(verdictOf(run(rotating, AT, operation))).toBe(verdict);
    },
  );

  it('are rejected if any member has used them before', () => {
    const membership = membershipOf(tableOf(5));
    const said = [
      run(membership, 1, joinOf(1, 'a')),
      run(membership, 1, leaveOf(2, 'a')),
      run(membership, 1, joinOf(3, 'a')),
      run(membership, 1, joinOf(4, 'b', { key: 'a' })),
      run(membership, 1, rotateOf(5, 'n1', 'n1 anew')),
      run(membership, 1, rotateOf(6, 'n1', 'n1')),
      run(membership, 1, rotateOf(7, 'n2', 'n1')),
      run(membership, 1, joinOf(8, 'c', { key: 'n1' })),
      run(membership, 1, rotateOf(9, 'n1', 'n1 anew')),
      run(membership, 1, joinOf(10, 'a', { key: 'a anew' })),
    ];
    expect(said.map(verdictOf)).toEqual([
      'accepted',
      'accepted',
      stood,
      stood,
      'accepted',
      stood,
      stood,
      stood,
      'the key already belongs to n1',
      'accepted',
    ]);
  });

  it('are rejected once the swarm reaches its lifetime limit of keys', () => {
    const table = tableOf(4);
    const writer = new Writer().u8(1).u16(3).u64(0).u64(0).u64(0);
    const fresh = new Reader(writtenBy(membershipOf(table)));
    fresh.raw(1 + 2 + 24);
    const own = Array.from({ length: fresh.u32() }, () => fresh.digest());
    const others = Array.from(
      { length: KNOWN_KEYS_MAX - own.length },
      (_, index) => index.toString(16).padStart(64, '0') as Digest,
    );
    writer.u32(KNOWN_KEYS_MAX);
    for (const key of [...own, ...others].sort()) writer.digest(key);
    const membership = restored(table, writer.u32(0).bytes());
    expect(verdictOf(run(membership, 1, joinOf(1, 'a')))).toBe(
      'this swarm has reached its lifetime limit of 65536 member keys',
    );
    expect(verdictOf(run(membership, 1, rotateOf(2, 'n1', 'x')))).toBe(
      'this swarm has reached its lifetime limit of 65536 member keys',
    );
    expect(verdictOf(run(membership, 1, leaveOf(3, 'n1', 0)))).toBe('accepted');
  });
});

describe('exclusion of a Byzantine member from voting', () => {
  it('requires valid evidence against the named member', () => {
    const membership = membershipOf(tableOf(4));
    const other = isolateOf(1, 'n1', 'AAAA');
    expect(verdictOf(run(membership, 1, other))).toBe('the proof is not valid evidence against n1');
    expect(membership.next).toBeUndefined();
    expect(verdictOf(run(membership, 1, isolateOf(2, 'n1')))).toBe('accepted');
    expect(namesOf(membership.next)).toEqual(['n0', 'n1!', 'n2', 'n3']);
  });

  it("is refused if the evidence was signed with a key that no longer belongs to the accused member's id", () => {
    const membership = membershipOf(tableOf(5));
    run(membership, 1, rotateOf(1, 'n1', 'next'));
    expect(verdictOf(run(membership, 2, isolateOf(2, 'n1')))).toBe('the proof is not valid evidence against n1');
    run(membership, 3, leaveOf(3, 'n2'));
    run(membership, 4, joinOf(4, 'n2', { key: 'heir' }));
    expect(verdictOf(run(membership, 5, isolateOf(5, 'n2')))).toBe('the proof is not valid evidence against n2');
  });
});

describe('the end of an epoch, where membership changes take effect', () => {
  // The checkpoint interval is 8 and the window size is 16.
  it.each([
    [1, 24],
    [8, 24],
    [9, 32],
    [16, 32],
    [1000, 1016],
    [1001, 1024],
  ])(
    'is the first checkpoint at least one watermark window after a change (change at sequence %d, end at sequence %d)',
    (sequence, boundary) => {
      const membership = membershipOf(tableOf(4));
      expect(membership.boundary).toBe(0);
      expect(run(membership, sequence, leaveOf(1, 'n1', 0))).toEqual({
        accepted: true,
        kind: 'leave',
        nodeId: 'n1',
        reason: '',
        refusal: undefined,
        boundary,
        epoch: 1,
      });
      expect(membership.boundary).toBe(boundary);
      expect(membership.next).toMatchObject({ epoch: 1, baseSequence: boundary, f: 0 });
    },
  );

  it("is set by the epoch's first membership change, and is not postponed by later changes", () => {
    const membership = membershipOf(tableOf(4));
    run(membership, 3, joinOf(1, 'a'));
    expect(run(membership, 24, joinOf(2, 'b', { stable: 24 }))).toMatchObject({
      accepted: true,
      boundary: 24,
      epoch: 1,
    });
    expect(namesOf(membership.next)).toEqual(['n0', 'n1', 'n2', 'n3', 'a', 'b']);
    expect(() => run(membership, 25, leaveOf(3, 'b'))).toThrow('sequence 25 must belong to epoch 0');
  });

  it('stays scheduled even if a second membership change reverts the first', () => {
    const table = tableOf(4);
    const membership = membershipOf(table);
    run(membership, 1, isolateOf(1, 'n1'));
    run(membership, 1, releaseOf(2, 'n1'));
    expect(membership.next).toEqual({ ...table, epoch: 1, baseSequence: 24 });
  });

  it('is scheduled anew in each epoch, based on the first membership change in that epoch', () => {
    let membership = membershipOf(tableOf(4));
    run(membership, 1, joinOf(1, 'a'));
    membership = membership.forNextEpoch();
    expect(() => run(membership, 24, leaveOf(2, 'a'))).toThrow('sequence 24 must belong to epoch 1');
    expect(run(membership, 25, leaveOf(2, 'a'))).toMatchObject({ accepted: true, boundary: 48, epoch: 2 });
  });

  it('is not scheduled when a membership request is rejected', () => {
    const membership = membershipOf(tableOf(4));
    const about = { accepted: false, boundary: 0, epoch: 0 };
    expect(run(membership, 1, leaveOf(1, 'x'))).toMatchObject({
      ...about,
      kind: 'leave',
      nodeId: 'x',
      reason: 'x is not a member',
      refusal: 'forbidden',
    });
    expect(membership.execute(1 as Sequence, asciiBytes('1'))).toEqual({
      ...about,
      kind: '',
      nodeId: '',
      reason: 'request: must be an object',
      refusal: 'unreadable',
    });
  });
});

describe('encoded membership state', () => {
  it('changes with each used nonce, new key and scheduled membership change', () => {
    const membership = membershipOf(tableOf(4));
    const digests = new Set([writtenBy(membership).join()]);
    const steps: Operation[] = [releaseOf(1, 'n1'), joinOf(2, 'a'), leaveOf(3, 'a'), scoreOf(4, 'n1', 0)];
    for (const operation of steps) {
      run(membership, 1, operation);
      digests.add(writtenBy(membership).join());
    }
    expect(digests.size).toBe(5);
  });

  const table = tableOf(4);
  const changed = membershipOf(table);
  run(changed, 1, joinOf(1, 'a'));
  const good = writtenBy(changed);
  const written = (pending: EpochTable): Uint8Array => {
    const at = good.length - encodeEpochTable(changed.next!).length - 4;
    return new Writer().raw(good.subarray(0, at)).long(encodeEpochTable(pending)).bytes();
  };
  const keysAt = 1 + 2 + 24 + 4;
  const swapped = good.slice();
  swapped.set(good.subarray(keysAt, keysAt + 32), keysAt + 32);
  swapped.set(good.subarray(keysAt + 32, keysAt + 64), keysAt);
  const twice = good.slice();
  twice.set(good.subarray(keysAt, keysAt + 32), keysAt + 32);
  const foreign = good.slice();
  foreign.fill(0, keysAt, keysAt + 32);

  it('is identical after restoring', () => {
    expect(writtenBy(restored(table, good))).toEqual(good);
    expect(writtenBy(restored(table, written(changed.next!)))).toEqual(good);
  });

  it.each<[string, Uint8Array, string]>([
    ['an unknown layout version', Uint8Array.of(2, ...good.subarray(1)), 'membership layout 2 is unknown'],
    [
      'the wrong number of nonces',
      Uint8Array.of(1, 0, 2, ...good.subarray(3)),
      'the state stores nonces for 2 parties, but 3 are expected: one for each operator, and one for the members together',
    ],
    ['unsorted keys', swapped, 'known keys are not in ascending order'],
    ['a duplicate key', twice, 'known keys are not in ascending order'],
    ['a member with an unknown key', foreign, "a member's key is missing from the known keys"],
    [
      'a pending table that skips an epoch',
      written({ ...changed.next!, epoch: 2 as never }),
      'the pending table does not follow the current one',
    ],
    [
      'a pending table without an epoch boundary',
      written({ ...changed.next!, baseSequence: 0 as never }),
      'the pending table does not follow the current one',
    ],
    [
      'a pending table that changes a fixed setting',
      written({ ...changed.next!, nonceWindow: 64 }),
      'the pending member table changes a setting that must be the same in all epochs',
    ],
    [
      'a pending table that changes the operators',
      written({ ...changed.next!, operators: [keyOf('root'), keyOf('x')] }),
      'the pending member table changes a setting that must be the same in all epochs',
    ],
  ])('is rejected with %s', (_, bytes, reason) => {
    expect(() => restored(table, bytes)).toThrow(LayoutError);
    expect(() => restored(table, bytes)).toThrow(reason);
  });

  it('is rejected when truncated at any length', () => {
    for (let length = 0; length < good.length; length++)
      expect(() => restored(table, good.subarray(0, length))).toThrow(LayoutError);
  });
});
