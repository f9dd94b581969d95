import {
  Epochs,
  NULL_DIGEST,
  portableHash,
  type CheckpointCertificate,
  type Digest,
  type MemberIndex,
  type NodeId,
  type Sequence,
  type Verified,
  type View,
  type VoteSignature,
} from '@concordat/protocol';
import { Pool } from '../pool';
import { DEFAULT_REPLICA_CONFIG } from '../replica-config';
import { Driver } from '../testing/driver';
import { testCommittee, testLedger } from '../testing/fixtures';
import { LinearDriver } from '../testing/linear-driver';
import { Context } from './context';
import { ReplayFilter } from './replay-filter';

const signedBy = (...senders: readonly number[]): VoteSignature[] =>
  senders.map((sender) => ({ sender: sender as MemberIndex, signature: new Uint8Array(64).fill(sender + 1) }));

/** Member 3 of four, which receives certificates with other members' signatures. Member 1 is Byzantine. */
class Listener extends Driver {
  constructor() {
    super(3);
  }

  /** Delivers a decision from member 0, with COMMITs from members 0, 1 and 2. */
  decided(name: string, { view = 0, sequence = 1 } = {}): this {
    const place = { view: view as View, sequence: sequence as Sequence };
    const certificate = { ...place, digest: this.digest(name), signatures: signedBy(0, 1, 2) };
    return this.from(0, { kind: 'decided', ...place, batch: this.batch(name), certificate });
  }

  /**
   * Delivers a VIEW-CHANGE for view 2 from member 0, optionally with a batch prepared in view 0 or a stable checkpoint.
   */
  asks(prepared?: string, stable?: CheckpointCertificate): this {
    const certificates = prepared === undefined ? [] : [this.certificate(prepared)];
    const place = { view: 2 as View, sequence: 0 as Sequence };
    return this.from(0, { kind: 'viewChange', ...place, stable, prepared: certificates });
  }

  /** The accusations emitted since the last access. */
  get accused(): string[] {
    return this.takeEffects().filter((text) => text.startsWith('accuse'));
  }
}

const stateOf = (letter: string): CheckpointCertificate => ({
  sequence: 4 as Sequence,
  content: {
    stateDigest: letter.repeat(64) as Digest,
    boundary: 0 as Sequence,
    nextTableHash: '0'.repeat(64) as Digest,
  },
  signatures: signedBy(0, 1, 2),
});
const tellsState = (member: Listener, sender: number, letter: string): Listener => {
  const { sequence, content } = stateOf(letter);
  return member.from(sender, { kind: 'checkpoint', sequence, content });
};

interface Row {
  readonly name: string;
  readonly alone: (member: Listener) => Listener;
  readonly certified: (member: Listener) => Listener;
  readonly accused: readonly string[];
}

const rows: readonly Row[] = [
  {
    name: 'accuses the signer of conflicting COMMITs',
    alone: (m) => m.commit(1, 'B'),
    certified: (m) => m.decided('A'),
    accused: ['accuse 1'],
  },
  {
    name: 'accuses the signer of conflicting PREPAREs',
    alone: (m) => m.prepare(1, 'B'),
    certified: (m) => m.asks('A'),
    accused: ['accuse 1'],
  },
  {
    name: 'accuses the signer of conflicting PRE-PREPAREs',
    alone: (m) => m.prePrepare('B'),
    certified: (m) => m.asks('A'),
    accused: ['accuse 0'],
  },
  {
    name: 'accuses the signer of conflicting CHECKPOINTs',
    alone: (m) => tellsState(m, 1, 'b'),
    certified: (m) => m.asks(undefined, stateOf('a')),
    accused: ['accuse 1'],
  },
  {
    name: 'allows COMMITs for the same batch',
    alone: (m) => m.commit(1, 'A'),
    certified: (m) => m.decided('A'),
    accused: [],
  },
  {
    name: 'allows different COMMITs in different views',
    alone: (m) => m.commit(1, 'B', { view: 1 }),
    certified: (m) => m.decided('A'),
    accused: [],
  },
  {
    name: 'allows different COMMITs for different sequences',
    alone: (m) => m.commit(1, 'B', { sequence: 2 }),
    certified: (m) => m.decided('A'),
    accused: [],
  },
  {
    name: 'allows a PREPARE and a COMMIT for different batches',
    alone: (m) => m.prepare(1, 'B'),
    certified: (m) => m.decided('A'),
    accused: [],
  },
];

describe('equivocation detection between a vote received from its signer and a vote inside a certificate', () => {
  it.each(rows)('$name', ({ alone, certified, accused }) => {
    expect(certified(alone(new Listener())).accused).toEqual(accused);
    expect(alone(certified(new Listener())).accused).toEqual(accused);
  });
});

it('the equivocation check accuses every member that signed two conflicting certificates for one slot', () => {
  const member = new Listener().asks('A');
  member.receive(member.viewChange(2, 2, [member.certificate('B')]));
  expect(member.accused).toEqual(['accuse 0', 'accuse 1', 'accuse 2']);
});

it('the equivocation detector stores a bounded number of votes per member, and discards votes at or below the stable checkpoint', () => {
  const committee = testCommittee();
  const epochs = new Epochs(portableHash, committee.table);
  const pool = new Pool({ envelopesMax: 1, bytesMax: 1, members: 4 });
  const self = 3 as MemberIndex;
  const [ledger, guard] = [testLedger(committee), new ReplayFilter(1n)];
  const node = 'node-3' as NodeId;
  const context = new Context(committee, self, portableHash, DEFAULT_REPLICA_CONFIG, pool, ledger, epochs, node, guard);
  const { signedVotes } = context;
  const driver = new Driver(3);
  for (let sequence = 1; sequence <= 1_000; sequence++) {
    const commit = { kind: 'commit', view: 0 as View, sequence: sequence as Sequence, digest: NULL_DIGEST } as const;
    signedVotes.onMessage(driver.signAs(1, commit) as Verified);
  }
  expect(signedVotes.size).toBe(2 * committee.table.windowSize);
  context.stable = 8 as Sequence;
  signedVotes.dropStable();
  expect(signedVotes.size).toBe(2 * committee.table.windowSize - 8);
});

describe('equivocation check in HotStuff', () => {
  const accused = (member: LinearDriver): string[] => member.takeEffects().filter((text) => text.startsWith('accuse'));

  it("accuses a member that sent one TIMEOUT but signed a different one in that view's timeout certificate, even after the view ends", () => {
    const member = new LinearDriver(3);
    const [block] = member.row(1);
    member.propose(block!).timeoutOf(1, 2, member.root).timeoutOf(0, 2, block).timeoutOf(2, 2, block).takeEffects();
    const place = { view: 3 as View, sequence: 0 as Sequence };
    const proof = { justify: member.certificateFor(block!), timeouts: member.timeoutCertificate(2, block!) };
    member.from(0, { kind: 'syncInfo', ...place, ...proof });
    expect(accused(member)).toEqual(['accuse 1']);
  });

  it('accuses a member that sent one VOTE but signed a conflicting vote found in a certificate', () => {
    const member = new LinearDriver(1);
    const [block] = member.row(1);
    const rival = member.block('B', 1);
    member.voteOf(2, rival).takeEffects();
    const place = { view: 2 as View, sequence: 0 as Sequence };
    member.from(0, { kind: 'syncInfo', ...place, justify: member.certificateFor(block!), timeouts: undefined });
    expect(accused(member)).toEqual(['accuse 2']);
  });
});
