import { tableOf } from '@concordat/consensus/testing';
import { keyOf } from '@concordat/protocol/testing';
import { canonicalJson, Committee, digest, LayoutError, portableHash, Reader, utf8Bytes } from '@concordat/protocol';
import { BallotBench, CLIENT, T0 } from '../testing/ballots';
import { gateway } from '../testing/swarm-key';
import { encodeBallotRequest, type BallotRequest } from './ballot-request';
import { BALLOT_BOUNDS } from './bounds';

const DAY_MS = 24 * 3_600_000;
const OTHER = digest('cd'.repeat(32));

/** Returns a fixture with a ballot that accepts votes. */
function openBench(options?: Parameters<BallotBench['open']>[0]): { bench: BallotBench; id: string } {
  const bench = new BallotBench();
  const id = bench.open(options);
  bench.makeKey();
  return { bench, id };
}

/** Returns a fixture with a ballot whose deadline has passed, with votes from voters 0 and 1. */
function closedBench(table = tableOf(4)): { bench: BallotBench; id: string } {
  const bench = new BallotBench(table);
  const id = bench.open();
  bench.makeKey();
  expect([bench.cast(id, 1), bench.cast(id, 0)]).toEqual(['counts', 'counts']);
  bench.time = (T0 + 1000) as typeof T0;
  return { bench, id };
}

describe('a secret poll', () => {
  it("ends with a tally signed by a quorum, even if the state machine restarts between the poll's stages", () => {
    const bench = new BallotBench();
    expect(bench.claim(0)).toBe('no ballot is waiting for a key');
    const id = bench.open();
    expect([bench.stage(id), bench.cast(id, 0)]).toEqual([
      'key_being_made',
      'ballot: its stage is key_being_made, not open',
    ]);
    bench.makeKey();
    bench.restart();
    expect([bench.stage(id), bench.cast(id, 2), bench.cast(id, 0)]).toEqual(['open', 'counts', 'counts']);
    bench.restart();
    expect(bench.ballot(id).casts.map(({ voter }) => voter)).toEqual([0, 2]);
    bench.time = (T0 + 1000) as typeof T0;
    expect([bench.stage(id), bench.execute({ kind: 'close', ballot: id })]).toEqual(['closed', 'counts']);
    expect([bench.tally(id, 3), bench.tally(id, 0)]).toEqual(['counts', 'counts']);
    bench.restart();
    expect([bench.stage(id), bench.tally(id, 1), bench.stage(id)]).toEqual(['closed', 'counts', 'tallied']);
    bench.restart();
    expect(bench.stage(id)).toBe('tallied');
    expect(bench.ballot(id).contributions.map(({ sender }) => sender)).toEqual([0, 1, 3]);
    expect(bench.tally(id, 2)).toBe('ballot: its stage is tallied, not closed');
  });

  it('closes once all voters have voted', () => {
    const { bench, id } = openBench({ voters: 2 });
    expect(bench.execute({ kind: 'close', ballot: id })).toBe('ballot: its stage is open, not closed');
    expect([bench.cast(id, 0), bench.stage(id), bench.cast(id, 1), bench.stage(id)]).toEqual([
      'counts',
      'open',
      'counts',
      'closed',
    ]);
  });

  it('reuses the encryption key of an earlier poll in the same epoch', () => {
    const { bench } = openBench();
    const second = bench.open();
    expect([bench.stage(second), bench.claim(1)]).toEqual(['open', 'no ballot is waiting for a key']);
  });

  it('can be created only by a request that a member signs, not directly by a client', () => {
    const bench = new BallotBench();
    expect(bench.execute(bench.question(), CLIENT)).toMatch(/^only gateways may open ballots/);
  });

  it('cannot be opened in a cluster that has too many members for distributed key generation', () => {
    const bench = new BallotBench();
    const { table } = new Committee(tableOf(129), portableHash);
    const many = new BallotBench(table);
    expect(many.execute(many.question())).toBe(
      'this member table cannot generate a ballot key, so secret ballots are not available',
    );
    expect(bench.execute(bench.question())).toBe('counts');
  });
});

describe('a non-secret poll', () => {
  it('accepts and counts votes without any key generation or decryption', () => {
    const bench = new BallotBench();
    const id = bench.open({ secrecy: 'open' });
    expect([bench.stage(id), bench.claim(0), bench.cast(id, 2)]).toEqual([
      'open',
      'no ballot is waiting for a key',
      'counts',
    ]);
    bench.nextEpoch();
    expect([bench.cast(id, 2), bench.cast(id, 0), bench.cast(id, 1)]).toEqual([
      'voter: it has voted already, and a vote cannot be changed',
      'counts',
      'counts',
    ]);
    expect(bench.tally(id, 0)).toBe('parts: this member must send 0 partial decryptions');
    const stages = [0, 1, 2].map((member) => (bench.tally(id, member, { parts: 0 }), bench.stage(id)));
    expect(stages).toEqual(['closed', 'closed', 'tallied']);
    bench.restart();
    expect(bench.ballot(id).casts.map(({ vote }) => vote)).toEqual([0, 1, 2].map(() => Uint8Array.of(0, 115, 111)));
  });

  it("cannot be opened to approve a proposal unless its voter list equals the cluster's list of voting members", () => {
    const table = tableOf(4);
    const members = table.members.map((member, at) => ({ ...member, isolated: at === 2 }));
    const bench = new BallotBench({ ...table, members });
    const asked = bench.question({ secrecy: 'open' });
    const about = (voters: readonly number[]): string => {
      if (asked.kind !== 'open') throw new RangeError(asked.kind);
      const question = {
        ...{ ...asked.question, choices: ['approve', 'reject'], rule: 'unanimous' as const },
        voters: voters.flatMap((at) => members[at] ?? []).map(({ publicKey: key }) => ({ key })),
        proposal: { category: 'general' as const, value: utf8Bytes('1') },
      };
      return bench.execute({ kind: 'open', question });
    };
    const refused =
      'the voters on a value must be exactly the members that are not isolated, in the order of the member table';
    expect(
      [
        [0, 1],
        [0, 1, 2, 3],
        [1, 0, 3],
        [0, 1, 3],
      ].map(about),
    ).toEqual([refused, refused, refused, 'counts']);
  });

  it('can be opened in a cluster of 129 members, which is too large for secret polls', () => {
    const bench = new BallotBench(new Committee(tableOf(129), portableHash).table);
    expect(bench.execute(bench.question({ secrecy: 'open' }))).toBe('counts');
  });

  it.each([
    [
      'for a choice out of range',
      Uint8Array.of(2),
      'vote: the choice is out of range: there are 2 choices, counted from 0',
    ],
    ['with a reason that is too long', new Uint8Array(1002), 'vote: an open vote must have 1 to 1001 bytes'],
    ['with a reason that is not UTF-8', Uint8Array.of(0, 255), 'vote: the reason is not valid UTF-8'],
  ])('rejects a vote %s', (_, vote, expected) => {
    const bench = new BallotBench();
    const id = bench.open({ secrecy: 'open' });
    expect([bench.cast(id, 0, { vote }), bench.cast(id, 0)]).toEqual([expected, 'counts']);
  });
});

describe('a vote in a secret poll', () => {
  const rows: [what: string, cast: (bench: BallotBench, id: string) => string, expected: string][] = [
    ['is accepted from a listed voter', (bench, id) => bench.cast(id, 0), 'counts'],
    [
      'is rejected if the voter has already voted',
      (bench, id) => (bench.cast(id, 0), bench.cast(id, 0)),
      'voter: it has voted already, and a vote cannot be changed',
    ],
    [
      'is rejected from an unknown voter',
      (bench, id) => bench.cast(id, 3),
      'voter: there are 3 voters, counted from 0',
    ],
    [
      'is rejected if another voter signed it',
      (bench, id) => bench.cast(id, 0, { signer: 'voter 1' }),
      "signature: is not the voter's signature on this vote",
    ],
    [
      'is rejected if it was signed for another ballot',
      (bench, id) => bench.cast(id, 0, { digest: OTHER }),
      "signature: is not the voter's signature on this vote",
    ],
    [
      'is rejected if it has the wrong length',
      (bench, id) => bench.cast(id, 0, { vote: new Uint8Array(9) }),
      'vote: must have 674 bytes',
    ],
    [
      'is rejected if the ballot does not exist',
      (bench, id) => bench.cast(id, 0, { ballot: 'n9:0:9' }),
      'ballot: there is no ballot n9:0:9',
    ],
    [
      'is rejected after the deadline',
      (bench, id) => ((bench.time = (T0 + 1000) as typeof T0), bench.cast(id, 0)),
      'ballot: its stage is closed, not open',
    ],
  ];
  it.each(rows)('%s', (_, cast, expected) => {
    const { bench, id } = openBench();
    expect(cast(bench, id)).toBe(expected);
  });
});

describe("a member's signed partial decryption of a secret poll's tally", () => {
  const rows: [what: string, tally: (bench: BallotBench, id: string) => string, expected: string][] = [
    ['is accepted if it matches the votes that were cast', (bench, id) => bench.tally(id, 0), 'counts'],
    [
      'is rejected if it does not match the votes that were cast',
      (bench, id) => bench.tally(id, 0, { record: OTHER }),
      'record: does not match the votes that were cast',
    ],
    [
      'is rejected if the member has already contributed',
      (bench, id) => (bench.tally(id, 0), bench.tally(id, 0)),
      'this member has already contributed to the tally',
    ],
    [
      'is rejected if another member signed it',
      (bench, id) => bench.tally(id, 0, { signer: 'n1' }),
      "signature: is not the member's signature on this record",
    ],
    [
      'is rejected if the sender is not in the member table',
      (bench, id) => bench.tally(id, 9),
      'only members that are not isolated may tally',
    ],
    [
      'is rejected without partial decryptions',
      (bench, id) => bench.tally(id, 0, { parts: 0 }),
      'parts: this member must send 2 partial decryptions',
    ],
  ];
  it.each(rows)('%s', (_, tally, expected) => {
    const { bench, id } = closedBench();
    expect(tally(bench, id)).toBe(expected);
  });

  it('is rejected while the poll still accepts votes', () => {
    const { bench, id } = openBench();
    expect(bench.tally(id, 0)).toBe('ballot: its stage is open, not closed');
  });

  it('completes the tally only once the members that sent one have a quorum of the voting weight', () => {
    const members = tableOf(5).members.map((member, index) => ({ ...member, weight: index === 0 ? 3 : 2 }));
    // The total weight is 11, and faulty members may have a weight of up to 3. A quorum needs more than (11 + 3) / 2,
    // so it needs weight 8.
    const { bench, id } = closedBench(tableOf(5, { members, weightedVoting: true }));
    const stages = [1, 2, 3, 0].map((member) => (bench.tally(id, member), bench.stage(id)));
    expect(stages).toEqual(['closed', 'closed', 'closed', 'tallied']);
  });
});

describe('a cluster reconfiguration during a secret poll', () => {
  const { members } = tableOf(6);

  it("restarts the generation of the poll's encryption key if that key was not yet complete", () => {
    const bench = new BallotBench();
    const id = bench.open();
    expect([...bench.deal(0), bench.claim(0), bench.claim(1)]).toEqual(['counts', 'counts', 'counts']);
    bench.nextEpoch();
    expect(bench.ballot(id).keyEpoch).toBe(1);
    expect(bench.ballots.keyIn(bench.committee.epoch)?.dealings).toEqual([]);
    expect([bench.claim(2), bench.claim(3), bench.stage(id)]).toEqual(['counts', 'counts', 'key_being_made']);
    expect([bench.claim(0), bench.stage(id)]).toEqual(['counts', 'open']);
  });

  it("preserves the poll's encryption key and votes, so the poll can still finish", () => {
    const { bench, id } = openBench();
    const { digest: bound } = bench.ballot(id);
    bench.cast(id, 0);
    bench.nextEpoch();
    expect([bench.ballot(id).digest, bench.ballot(id).keyEpoch]).toEqual([bound, 0]);
    expect([bench.cast(id, 0), bench.cast(id, 1)]).toEqual([
      'voter: it has voted already, and a vote cannot be changed',
      'counts',
    ]);
    bench.time = (T0 + 1000) as typeof T0;
    bench.nextEpoch();
    expect(bench.keyIn(0)?.dealings).toHaveLength(2);
    for (const member of [0, 1, 2]) bench.tally(id, member);
    expect(bench.stage(id)).toBe('tallied');
    expect(bench.keyIn(0)?.dealings).toEqual([]);
    expect(bench.keyIn(0)?.certificate?.claims).toHaveLength(3);
  });

  it('requires members to sign an unfinished tally again', () => {
    const { bench, id } = closedBench();
    expect([bench.tally(id, 0), bench.tally(id, 1)]).toEqual(['counts', 'counts']);
    bench.nextEpoch();
    expect(bench.tally(id, 0, { epoch: 0 })).toBe("signature: is not the member's signature on this record");
    const stages = [0, 1, 2].map((member) => (bench.tally(id, member), bench.stage(id)));
    expect(stages).toEqual(['closed', 'closed', 'tallied']);
    bench.nextEpoch();
    expect([bench.stage(id), bench.ballot(id).contributions.length, bench.ballot(id).signedIn]).toEqual([
      'tallied',
      3,
      1,
    ]);
  });

  it('lets newly added members sign the tally, but not help to decrypt it', () => {
    const { bench, id } = closedBench();
    // n3 has rotated its key, and n4 and n5 are new.
    bench.nextEpoch(members.map((member, index) => (index === 3 ? { ...member, publicKey: keyOf('new') } : member)));
    expect(bench.tally(id, 3)).toBe('parts: this member must send 0 partial decryptions');
    const stages = [3, 4, 5, 0].map((member) => {
      expect(bench.tally(id, member, { parts: member === 0 ? 2 : 0 })).toBe('counts');
      return bench.stage(id);
    });
    // Four of six members are a quorum, but that is not enough. The tally also needs partial decryptions from 2f + 1 =
    // 3 members that have a key share, so that at least f + 1 of them are honest.
    expect(stages).toEqual(['closed', 'closed', 'closed', 'closed']);
    expect([bench.tally(id, 1), bench.stage(id), bench.tally(id, 2), bench.stage(id)]).toEqual([
      'counts',
      'closed',
      'counts',
      'tallied',
    ]);
  });

  it('makes the tally wait for all remaining holders of key shares if fewer than 2f + 1 remain', () => {
    const { bench, id } = closedBench();
    bench.nextEpoch(members.slice(2));
    const stages = [2, 3, 0, 1].map(
      (member) => (bench.tally(id, member, { parts: member < 2 ? 2 : 0 }), bench.stage(id)),
    );
    expect(stages).toEqual(['closed', 'closed', 'closed', 'tallied']);
  });
});

describe('the resource limits for polls', () => {
  const tomorrow = { lastsMs: DAY_MS };

  it.each([
    ['a deadline that has passed', { lastsMs: 0 }, /^closes_at: must be later than log time/],
    ['a deadline more than 30 days away', { lastsMs: 30 * DAY_MS + 1 }, /^closes_at: must be later than log time/],
    [
      'a ballot whose votes could exceed the size limit',
      { voters: 1000, choices: 16 },
      /^voters: their votes could need 4\d{6} bytes/,
    ],
  ])('reject %s', (_, options, expected) => {
    const bench = new BallotBench();
    expect(bench.execute(bench.question(options))).toMatch(expected);
  });

  it('let each member fill only half of the slots for open polls that other members are not using', () => {
    const bench = new BallotBench();
    const opened = [0, 1, 2, 3, 4, 5].map((at) => {
      let count = 0;
      while (
        bench.execute(bench.question(tomorrow), gateway(`n${String(at)}`), `n${String(at)}:0:${String(count)}`) ===
        'counts'
      )
        count++;
      return count;
    });
    expect(opened).toEqual([8, 4, 2, 1, 1, 0]);
    expect(bench.ballots.all).toHaveLength(BALLOT_BOUNDS.unfinishedMax);
  });

  it('count polls on accepting a proposed value separately from all other polls', () => {
    const bench = new BallotBench();
    const approval = (lastsMs: number): BallotRequest => ({
      kind: 'open',
      question: {
        ...{
          question: 'Shall this value be decided?',
          choices: ['approve', 'reject'],
          secrecy: 'open',
          rule: 'unanimous',
        },
        voters: bench.committee.table.members.map(({ publicKey }) => ({ key: publicKey })),
        closesAt: (bench.time + lastsMs) as typeof T0,
        proposal: { category: 'general', value: utf8Bytes('1') },
      },
    });
    let opened = 0;
    const fill = (request: BallotRequest): number => {
      const before = opened;
      for (const at of [0, 1, 2, 3])
        while (bench.execute(request, gateway(`n${String(at)}`), `n${String(at)}:9:${String(opened)}`) === 'counts')
          opened++;
      return opened - before;
    };
    expect(fill(bench.question(tomorrow))).toBe(15);
    expect(fill(approval(60_000))).toBe(15);
    expect(bench.execute(approval(BALLOT_BOUNDS.approvals.durationMaxMs + 1))).toMatch(
      /^closes_at: .* by at most 120000 ms/,
    );
  });

  it('stop counting a poll as open once the deadline for tallying its votes has passed', () => {
    const bench = new BallotBench();
    const first = bench.open();
    for (let left = BALLOT_BOUNDS.unfinishedMax / 2 - 1; left > 0; left--) bench.open({ lastsMs: 30 * DAY_MS });
    const full =
      'n0 cannot open another ballot until one finishes: 8 ballots are not finished yet, 8 of them opened by n0';
    expect(bench.execute(bench.question(tomorrow))).toBe(full);
    bench.time = (T0 + 1000 + BALLOT_BOUNDS.tallyTimeoutMs) as typeof T0;
    expect(bench.execute(bench.question(tomorrow))).toBe(full);
    bench.time = (bench.time + 1) as typeof T0;
    bench.open(tomorrow);
    // The first ballot's tally has timed out, so it no longer counts toward the limit on unfinished ballots. It stays
    // in the state until its space is needed.
    expect(bench.stage(first)).toBe('key_being_made');
  });

  it('cause the oldest finished poll and its encryption key to be deleted when a new poll needs the space', () => {
    const large = { lastsMs: DAY_MS, voters: 1000, choices: 5 };
    const { bench, id } = openBench(large);
    bench.time = (T0 + DAY_MS) as typeof T0;
    for (const member of [0, 1, 2]) bench.tally(id, member);
    bench.nextEpoch();
    bench.open(large);
    expect([bench.stage(id), bench.keyIn(0)?.certificate]).toEqual(['tallied', expect.anything()]);
    expect(bench.execute(bench.question(large))).toMatch(/^unfinished ballots leave n0 too little space/);
    bench.open({ ...large, at: 1 });
    expect([bench.stage(id), bench.keyIn(0)]).toEqual(['gone', undefined]);
    expect(bench.execute(bench.question(large), gateway('n2'))).toMatch(
      /leave n2 too little space for this many voters/,
    );
  });

  /** Completes a ballot that has one voter. */
  const finish = (bench: BallotBench, id: string): void => {
    bench.cast(id, 0);
    for (const member of [0, 1, 2]) bench.tally(id, member);
    expect(bench.stage(id)).toBe('tallied');
  };

  it('cause the oldest finished poll to be deleted when too many polls are stored', () => {
    const { bench, id } = openBench({ voters: 1 });
    const ids = [id];
    while (ids.length <= BALLOT_BOUNDS.ballotsMax) {
      finish(bench, ids.at(-1)!);
      ids.push(bench.open({ voters: 1 }));
    }
    expect(bench.ballots.all.map((ballot) => ballot.id)).toEqual(ids.slice(1));
  });

  it.each([
    ['number of ballots', 1, BALLOT_BOUNDS.ballotsMax + 5],
    ['storage space', 1000, 8],
  ])("evict only a member's own finished polls when that member exceeds the allowed %s", (_, voters, count) => {
    const { bench, id } = openBench({ voters: 1 });
    finish(bench, id);
    const greedy = Array.from({ length: count }, () => {
      const next = bench.open({ voters, lastsMs: 1, at: 3 });
      bench.time = (bench.time + 1) as typeof T0;
      for (const member of [0, 1, 2]) bench.tally(next, member);
      return next;
    });
    expect([id, ...greedy].map((each) => bench.stage(each)).slice(0, 3)).toEqual(['tallied', 'gone', 'gone']);
  });
});

describe('a request to open, vote in, close or tally a poll', () => {
  const value = (fields: object): Uint8Array => utf8Bytes(canonicalJson(fields));
  const cast = { kind: 'cast', ballot: 'n0:0:1', voter: 0, vote: 'AAAA', signature: 'AAAA' };
  const tally = { kind: 'tally', ballot: 'n0:0:1', record: 'ab'.repeat(32), signature: 'AAAA', parts: [] };
  const rows: [what: string, value: Uint8Array, expected: string][] = [
    ['invalid JSON', utf8Bytes('{'), 'request: must be JSON text in UTF-8'],
    ['no kind', value({}), 'kind: must be one of open, cast, close, tally'],
    ['the kind toString', value({ kind: 'toString' }), 'kind: must be one of open, cast, close, tally'],
    ['an unknown field', value({ ...cast, more: 1 }), 'request: more is not known'],
    ['a missing field', value({ kind: 'cast' }), 'request.ballot: is missing'],
    ['a malformed ballot id', utf8Bytes('{"ballot":"\\ud800","kind":"close"}'), 'ballot: must be a proposal id'],
    [
      'a question that is not valid Unicode',
      utf8Bytes(
        '{"choices":["a","b"],"closes_at":1,"kind":"open","question":"\\ud800","voters":["' + 'A'.repeat(43) + '"]}',
      ),
      'question',
    ],
    [
      'a fractional voter index',
      value({ ...cast, voter: 0.5 }),
      'voter: must be a zero-based index into the list of voters',
    ],
    ['an empty vote', value({ ...cast, vote: '' }), 'vote and signature: must be base64url text'],
    [
      'a malformed record digest',
      value({ ...tally, record: 'AB' }),
      'record: must be a digest in lower-case hexadecimal',
    ],
    ['an empty tally signature', value({ ...tally, signature: '' }), 'signature: must be base64url text'],
    [
      'partial decryptions of the wrong length',
      value({ ...tally, parts: ['AAAA'] }),
      'parts: must be a list of base64url strings that each encode 101 bytes',
    ],
    [
      'partial decryptions that are not a list',
      value({ ...tally, parts: {} }),
      'parts: must be a list of base64url strings that each encode 101 bytes',
    ],
    ['non-canonical JSON', utf8Bytes('{"kind":"close","ballot":"n0:0:1"}'), 'request: must be canonical JSON'],
  ];
  it.each(rows)('is rejected if it has %s', (_, bytes, expected) => {
    expect(new BallotBench().executeValue(bytes)).toMatch(expected);
  });

  it('can be validated before submission without changing the state', () => {
    const { bench, id } = openBench();
    const before = bench.written();
    const ask = (kind: 'close', ballot: string) =>
      bench.ballots.refusalOf({
        signer: CLIENT,
        id: 'n0:0:0',
        value: encodeBallotRequest({ kind, ballot }),
        time: bench.time,
      });
    expect(ask('close', id)).toEqual({ refused: 'ballot: its stage is open, not closed' });
    const question = encodeBallotRequest(bench.question());
    expect(bench.ballots.refusalOf({ signer: gateway('n0'), id: 'n0:0:0', value: question, time: T0 })).toBeUndefined();
    expect(bench.written()).toEqual(before);
  });
});

describe('the serialized state of polls', () => {
  it.each([
    ['an unknown layout version', 0, 1, 'unknown layout version 1 of the ballot state'],
    ['an unknown epoch', 26, 9, 'a ballot refers to unknown epoch 9'],
  ])('is rejected if it has %s', (_, at, byte, message) => {
    const bench = new BallotBench();
    bench.open();
    const bytes = bench.written().slice();
    bytes[at] = byte;
    const read = (): void => bench.blank().read(new Reader(bytes));
    expect(read).toThrow(LayoutError);
    expect(read).toThrow(message);
  });
});
