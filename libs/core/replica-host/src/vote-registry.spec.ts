import type { Effect } from '@concordat/consensus';
import { InvariantError, sequence, view, type Signed, nodeId } from '@concordat/protocol';
import { DEFAULT_HOST_CONFIG } from './config';
import {
  askForView,
  batchOf,
  checkpointAt,
  digestOf,
  draftOf,
  timeoutEffect,
  propose,
  proposeBlock,
  signAs,
  startView,
  voteFor,
  voteForBlock,
} from './testing/messages';
import { VoteRegistry } from './vote-registry';

const sealed = (effect: Effect): Signed => signAs(draftOf(effect));

function seal(book: VoteRegistry, effect: Effect): void {
  book.check(draftOf(effect));
  book.record(sealed(effect));
}

const A = digestOf('a');
const B = digestOf('b');

const rows: { readonly name: string; readonly sealed: Effect[]; readonly next: Effect; readonly sound: boolean }[] = [
  { name: 'the same vote again', sealed: [voteFor('prepare', 5)], next: voteFor('prepare', 5), sound: true },
  {
    name: 'another digest for the same slot',
    sealed: [voteFor('prepare', 5)],
    next: voteFor('prepare', 5, { content: B }),
    sound: false,
  },
  {
    name: 'another digest in another phase',
    sealed: [voteFor('prepare', 5)],
    next: voteFor('commit', 5, { content: B }),
    sound: true,
  },
  {
    name: 'another digest at another sequence',
    sealed: [voteFor('commit', 5)],
    next: voteFor('commit', 6, { content: B }),
    sound: true,
  },
  {
    name: 'another digest in a higher view',
    sealed: [voteFor('commit', 5)],
    next: voteFor('commit', 5, { inView: 1, content: B }),
    sound: true,
  },
  {
    name: 'the same digest in a lower view',
    sealed: [voteFor('commit', 5, { inView: 1 })],
    next: voteFor('commit', 5),
    sound: false,
  },
  {
    name: 'a second proposal for the same slot',
    sealed: [propose(5, batchOf(1))],
    next: propose(5, batchOf(2)),
    sound: false,
  },
  { name: 'the same CHECKPOINT', sealed: [checkpointAt(64)], next: checkpointAt(64), sound: true },
  { name: 'a conflicting CHECKPOINT', sealed: [checkpointAt(64)], next: checkpointAt(64, 'c'), sound: false },
  {
    name: 'a vote after requesting a later view',
    sealed: [askForView(2)],
    next: voteFor('commit', 5, { inView: 1 }),
    sound: false,
  },
  {
    name: 'a vote in the requested view',
    sealed: [askForView(2)],
    next: voteFor('commit', 5, { inView: 2 }),
    sound: true,
  },
  { name: 'a VIEW-CHANGE after requesting a later view', sealed: [askForView(2)], next: askForView(1), sound: false },
  { name: 'the same VIEW-CHANGE', sealed: [askForView(2)], next: askForView(2), sound: true },
  { name: 'a NEW-VIEW after requesting a later view', sealed: [askForView(2)], next: startView(1), sound: false },
  {
    name: 'a vote after starting a later view',
    sealed: [startView(2)],
    next: voteFor('commit', 5, { inView: 1 }),
    sound: false,
  },
  { name: 'a conflicting NEW-VIEW', sealed: [startView(2, A)], next: startView(2, A, B), sound: false },
  {
    name: 'a proposal that conflicts with a NEW-VIEW entry',
    sealed: [startView(2, A)],
    next: propose(1, batchOf(1), 2),
    sound: false,
  },
  {
    name: 'a NEW-VIEW that conflicts with a proposal',
    sealed: [propose(1, batchOf(1), 2)],
    next: startView(2, A),
    sound: false,
  },
  {
    name: 'a proposal above a NEW-VIEW’s entries',
    sealed: [startView(2, A)],
    next: propose(2, batchOf(1), 2),
    sound: true,
  },
  { name: 'the same block', sealed: [proposeBlock(5, 9)], next: proposeBlock(5, 9), sound: true },
  {
    name: 'a second block in one view',
    sealed: [proposeBlock(5, 9)],
    next: proposeBlock(5, 9, batchOf(1)),
    sound: false,
  },
  {
    name: 'a second block in one view, at another height',
    sealed: [proposeBlock(5, 9)],
    next: proposeBlock(5, 10),
    sound: false,
  },
  { name: 'a block in a later view', sealed: [proposeBlock(5, 9)], next: proposeBlock(6, 9, batchOf(1)), sound: true },
  { name: 'a block in an earlier view', sealed: [proposeBlock(5, 9)], next: proposeBlock(4, 8), sound: false },
  { name: 'the same vote for a block', sealed: [voteForBlock(5, 9)], next: voteForBlock(5, 9), sound: true },
  {
    name: 'a vote for a second block in one view',
    sealed: [voteForBlock(5, 9)],
    next: voteForBlock(5, 9, B),
    sound: false,
  },
  {
    name: 'a vote for a second block in one view, at another height',
    sealed: [voteForBlock(5, 9)],
    next: voteForBlock(5, 10, B),
    sound: false,
  },
  {
    name: 'a vote in a later view, at a lower height',
    sealed: [voteForBlock(5, 9)],
    next: voteForBlock(6, 8, B),
    sound: true,
  },
  { name: 'a vote in an earlier view', sealed: [voteForBlock(5, 9)], next: voteForBlock(4, 8), sound: false },
  { name: 'the same TIMEOUT', sealed: [timeoutEffect(5)], next: timeoutEffect(5), sound: true },
  {
    name: 'a TIMEOUT that names another block',
    sealed: [timeoutEffect(5)],
    next: timeoutEffect(5, { view: view(4), digest: A }),
    sound: false,
  },
  { name: 'a TIMEOUT of a later view', sealed: [timeoutEffect(5)], next: timeoutEffect(6), sound: true },
  { name: 'a TIMEOUT of an earlier view', sealed: [timeoutEffect(5)], next: timeoutEffect(4), sound: false },
  { name: 'a TIMEOUT after a vote in its view', sealed: [voteForBlock(5, 9)], next: timeoutEffect(5), sound: true },
  { name: 'a vote in a timed-out view', sealed: [timeoutEffect(5)], next: voteForBlock(5, 9), sound: false },
  {
    name: 'a vote for a view before a timed-out view',
    sealed: [timeoutEffect(5)],
    next: voteForBlock(4, 9),
    sound: false,
  },
  {
    name: 'a vote for a view after a timed-out view',
    sealed: [timeoutEffect(5)],
    next: voteForBlock(6, 9),
    sound: true,
  },
  { name: 'a block in a timed-out view', sealed: [timeoutEffect(5)], next: proposeBlock(5, 9), sound: false },
  {
    name: 'a block for a view after a timed-out view',
    sealed: [timeoutEffect(5)],
    next: proposeBlock(6, 9),
    sound: true,
  },
  {
    name: 'the same vote again after its view timed out',
    sealed: [voteForBlock(5, 9), timeoutEffect(5)],
    next: voteForBlock(5, 9),
    sound: true,
  },
  {
    name: 'a different vote after the view timed out',
    sealed: [voteForBlock(5, 9), timeoutEffect(5)],
    next: voteForBlock(5, 9, B),
    sound: false,
  },
  {
    name: 'a block proposal after a vote in the same view',
    sealed: [voteForBlock(5, 9)],
    next: proposeBlock(5, 10),
    sound: true,
  },
  { name: 'a CHECKPOINT after a TIMEOUT', sealed: [timeoutEffect(5)], next: checkpointAt(64), sound: true },
  { name: 'a CHECKPOINT after a VIEW-CHANGE', sealed: [askForView(2)], next: checkpointAt(64), sound: true },
];

describe('double-signing protection', () => {
  it.each(rows)(
    'allows only messages consistent with those the member already signed (attempt: $name; allowed: $sound)',
    ({ sealed: before, next, sound }) => {
      const book = new VoteRegistry(100);
      for (const effect of before) seal(book, effect);
      if (sound) expect(() => seal(book, next)).not.toThrow();
      else expect(() => seal(book, next)).toThrow(InvariantError);
    },
  );

  it.each(rows)(
    'after a restart, allows only messages consistent with those signed before it (attempt: $name; allowed: $sound)',
    ({ sealed: before, next, sound }) => {
      const book = new VoteRegistry(100);
      for (const effect of before) book.recall(sealed(effect));
      if (sound) expect(() => seal(book, next)).not.toThrow();
      else expect(() => seal(book, next)).toThrow(InvariantError);
    },
  );

  it('rejects a conflicting PBFT vote before it is signed', () => {
    const book = new VoteRegistry(100);
    seal(book, voteFor('prepare', 5));
    expect(() => book.check(draftOf(voteFor('prepare', 5, { content: B })))).toThrow(InvariantError);
  });

  it('rejects a vote for a view before the current one', () => {
    const book = new VoteRegistry(100);
    book.promise(view(3));
    expect(() => seal(book, voteFor('prepare', 5, { inView: 2 }))).toThrow(InvariantError);
    expect(() => seal(book, voteFor('prepare', 5, { inView: 3 }))).not.toThrow();
  });

  it('after discarding the votes up to a checkpoint, refuses any vote that could conflict with a discarded one', () => {
    const book = new VoteRegistry(100);
    seal(book, voteFor('prepare', 5));
    seal(book, checkpointAt(64));
    book.forgetThrough(sequence(64));
    expect(() => seal(book, voteFor('prepare', 5))).toThrow(InvariantError);
    expect(() => seal(book, voteFor('prepare', 64))).toThrow(InvariantError);
    expect(() => seal(book, voteFor('prepare', 65))).not.toThrow();
    expect(() => seal(book, voteFor('prepare', 64, { inView: 1 }))).not.toThrow();
    expect(() => seal(book, checkpointAt(64))).not.toThrow();
    expect(() => seal(book, checkpointAt(64, 'c'))).toThrow(InvariantError);
    expect(() => seal(book, checkpointAt(63))).toThrow(InvariantError);
  });

  it('rejects a vote that conflicts with an old vote, even after the size limit evicted the old vote from memory', () => {
    const book = new VoteRegistry(2);
    for (const n of [5, 6, 7]) seal(book, voteFor('commit', n));
    expect(() => seal(book, voteFor('commit', 5, { content: B }))).toThrow(InvariantError);
    expect(() => seal(book, voteFor('commit', 6, { content: B }))).toThrow(InvariantError);
    expect(() => seal(book, voteFor('commit', 7))).not.toThrow();
    expect(() => seal(book, voteFor('commit', 8))).not.toThrow();
  });

  it('accepts votes for the largest window in descending order', () => {
    const registry = new VoteRegistry(DEFAULT_HOST_CONFIG.registrySlotsMax);
    const vote = sealed(voteFor('prepare', 1));
    expect(() => {
      for (let n = 2 ** 17; n > 0; n--) registry.record({ ...vote, sequence: sequence(n) });
    }).not.toThrow();
  });

  it('restores out-of-order votes from the log, and rejects a log with conflicting votes', () => {
    const book = new VoteRegistry(100);
    for (const vote of [
      voteFor('commit', 5, { inView: 2, content: B }),
      askForView(3),
      askForView(2),
      voteFor('commit', 5),
    ]) {
      book.recall(sealed(vote));
    }
    expect(() => seal(book, voteFor('commit', 5, { inView: 2, content: B }))).toThrow(InvariantError);
    expect(() => book.recall(sealed(voteFor('commit', 5, { inView: 2 })))).toThrow(InvariantError);
  });

  it('still refuses conflicting HotStuff votes after it has discarded old votes at a stable checkpoint', () => {
    const book = new VoteRegistry(1);
    for (const effect of [proposeBlock(5, 9), voteForBlock(5, 9), timeoutEffect(5)]) seal(book, effect);
    book.forgetThrough(sequence(64));
    for (const effect of [proposeBlock(5, 9), voteForBlock(5, 9), timeoutEffect(5)])
      expect(() => seal(book, effect)).not.toThrow();
    for (const effect of [proposeBlock(5, 70), voteForBlock(5, 70, B), timeoutEffect(5, { view: view(4), digest: A })])
      expect(() => seal(book, effect)).toThrow(InvariantError);
  });

  it('restores the newest HotStuff vote of each kind, in any log order', () => {
    const book = new VoteRegistry(100);
    for (const effect of [
      timeoutEffect(5),
      voteForBlock(5, 9),
      voteForBlock(3, 7),
      timeoutEffect(2),
      voteForBlock(5, 9),
    ])
      book.recall(sealed(effect));
    expect(() => seal(book, voteForBlock(5, 9))).not.toThrow();
    expect(() => seal(book, voteForBlock(4, 9))).toThrow(InvariantError);
    expect(() => seal(book, proposeBlock(5, 9))).toThrow(InvariantError);
    expect(() => seal(book, timeoutEffect(4))).toThrow(InvariantError);
  });

  it.each([
    { name: 'blocks', first: proposeBlock(5, 9), second: proposeBlock(5, 10) },
    { name: 'votes', first: voteForBlock(5, 9), second: voteForBlock(5, 10, B) },
    { name: 'TIMEOUTs', first: timeoutEffect(5), second: timeoutEffect(5, { view: view(4), digest: A }) },
  ])('rejects a log with two different $name in one view', ({ first, second }) => {
    const book = new VoteRegistry(100);
    book.recall(sealed(first));
    expect(() => book.recall(sealed(second))).toThrow(InvariantError);
  });

  it('rejects a conflicting HotStuff vote before it is signed', () => {
    const book = new VoteRegistry(100);
    seal(book, voteForBlock(5, 9));
    expect(() => book.check(draftOf(voteForBlock(5, 9, B)))).toThrow(InvariantError);
    seal(book, timeoutEffect(6));
    expect(() => book.check(draftOf(voteForBlock(6, 10)))).toThrow(InvariantError);
  });

  it('throws when asked to record a message that is not a vote', () => {
    const status = signAs({
      kind: 'fetch',
      origin: nodeId('n1'),
      view: view(0),
      sequence: sequence(0),
      batches: [],
      viewChanges: [],
      envelopes: [],
      decided: undefined,
      snapshot: undefined,
    });
    expect(() => new VoteRegistry(1).record(status)).toThrow(TypeError);
    expect(() => new VoteRegistry(1).recall(status)).toThrow(TypeError);
  });
});
