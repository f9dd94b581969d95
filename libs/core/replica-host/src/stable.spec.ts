import { NOTHING_RECOVERED } from '@concordat/consensus';
import { sequence, ZERO_DIGEST, type CheckpointCertificate } from '@concordat/protocol';
import { GroupCommit } from './group-commit';
import { Bench } from './testing/bench';
import {
  askForView,
  checkpointAt,
  decide,
  digestOf,
  persistState,
  prepareFrom,
  proposeBlock,
  signAs,
  statusOf,
  voteFor,
} from './testing/messages';

const certificate: CheckpointCertificate = {
  sequence: sequence(64),
  content: { stateDigest: digestOf('b'), boundary: sequence(0), nextTableHash: ZERO_DIGEST },
  signatures: [],
};
const stable = [
  { kind: 'persist', record: { kind: 'stable', certificate } },
  { kind: 'stable', sequence: sequence(64) },
] as const;
const WITH_STATE = { recovered: { ...NOTHING_RECOVERED, state: { sequence: sequence(64), bytes: new Uint8Array(2) } } };

describe("a member's CHECKPOINT message", () => {
  it('is sent only after first the committed batches, and then the state snapshot, are synced to disk', async () => {
    const bench = new Bench().started();
    bench.decisions.flushes.held = true;
    bench.log.syncs.held = true;
    bench.replica.on('prepare 5 of 0', decide(64), persistState(64), checkpointAt(64), statusOf(1));
    bench.host.receive(prepareFrom(0, 5));
    await bench.settle();
    expect(bench.take()).toEqual([
      'step prepare 5 of 0',
      'decide 64',
      'append state',
      'append checkpoint 64',
      'step drained',
      'committed 64',
      'flush begins',
    ]);
    bench.decisions.flushes.let();
    await bench.settle();
    expect(bench.take()).toEqual(['flush ends', 'sync begins']);
    bench.log.syncs.let();
    await bench.settle();
    expect(bench.take().slice(0, 3)).toEqual(['sync ends', 'broadcast: checkpoint 64', 'broadcast: status 1']);
  });

  it('waits for another disk flush if it covers batches that were committed after the running flush began', async () => {
    const bench = new Bench().started();
    bench.decisions.flushes.held = true;
    bench.replica.on('prepare 5 of 0', decide(64), persistState(64));
    bench.replica.on('prepare 6 of 0', decide(65), persistState(65));
    bench.host.receive(prepareFrom(0, 5));
    await bench.settle();
    bench.host.receive(prepareFrom(0, 6));
    await bench.settle();
    bench.take();
    bench.decisions.flushes.let();
    await bench.settle();
    expect(bench.take()).toEqual(['flush ends', 'flush begins']);
    bench.decisions.flushes.let();
    await bench.settle();
    expect(bench.take()).toEqual(['flush ends', 'sync begins', 'sync ends', 'committed 65']);
  });

  it('needs no flush when every decision is durable already', async () => {
    const bench = new Bench().started();
    bench.replica.on('prepare 5 of 0', persistState(64), checkpointAt(64));
    bench.host.receive(prepareFrom(0, 5));
    await bench.settle();
    expect(bench.take()).not.toContain('flush begins');
  });

  it("does not delay the member's earlier votes while it waits for a disk flush", async () => {
    const bench = new Bench({}, WITH_STATE).started();
    bench.log.syncs.held = true;
    bench.decisions.flushes.held = true;
    bench.replica.on('prepare 5 of 0', voteFor('commit', 5));
    bench.replica.on('prepare 6 of 0', decide(64), checkpointAt(64));
    bench.host.receive(prepareFrom(0, 5));
    await bench.settle();
    bench.host.receive(prepareFrom(0, 6));
    await bench.settle();
    bench.take();
    bench.log.syncs.let();
    await bench.settle();
    expect(bench.take()).toContain('broadcast: commit 5');
  });
});

describe('a replica that receives a snapshot by state transfer', () => {
  it('durably records which batches it skipped before it syncs the snapshot or sends any message', async () => {
    const bench = new Bench().started();
    bench.decisions.flushes.held = true;
    bench.log.syncs.held = true;
    const gap = { from: sequence(3), sequence: sequence(64), totalDecided: 9, envelopes: [] };
    bench.replica.on('prepare 5 of 0', { kind: 'installed', ...gap }, persistState(64), ...stable, statusOf(1));
    bench.host.receive(prepareFrom(0, 5));
    await bench.settle();
    expect(bench.take()).toEqual([
      'step prepare 5 of 0',
      'gap 3..64',
      'append state',
      'append stable',
      'step drained',
      'installed 3..64',
      'flush begins',
    ]);
    bench.decisions.flushes.let();
    await bench.settle();
    expect(bench.take()).toEqual(['flush ends', 'sync begins']);
    bench.log.syncs.let();
    await bench.settle();
    expect(bench.take().slice(0, 3)).toEqual(['sync ends', 'stable 64', 'broadcast: status 1']);
  });
});

describe('the sequence number of the oldest committed batch still in storage', () => {
  it('is reported to the consensus engine at startup, and again whenever old batches are deleted', async () => {
    const bench = new Bench();
    bench.decisions.oldestSequence = 5;
    bench.replica.on('start', { kind: 'startTimer', timer: 'status', delayMs: 10 });
    bench.host.start();
    expect(bench.take().slice(0, 2)).toEqual(['step retained 5', 'step start']);
    await bench.settle();
    bench.take();
    bench.decisions.oldestSequence = 9;
    bench.clock.advance(10);
    await bench.settle();
    expect(bench.take()).toEqual(['step retained 9', 'step timer status', 'step drained']);
    bench.decisions.oldestSequence = 12;
    bench.host.retained();
    await bench.settle();
    expect(bench.take()).toEqual(['step retained 12']);
  });
});

describe('write-ahead log cleanup at a stable checkpoint', () => {
  it('deletes old log files once the checkpoint and the decisions are durable', async () => {
    const bench = new Bench({}, WITH_STATE).started();
    bench.decisions.flushes.held = true;
    bench.log.syncs.held = true;
    bench.replica.on('prepare 5 of 0', decide(64), ...stable);
    bench.host.receive(prepareFrom(0, 5));
    await bench.settle();
    expect(bench.take().slice(-2)).toEqual(['committed 64', 'sync begins']);
    bench.log.syncs.let();
    await bench.settle();
    expect(bench.take()).toEqual(['sync ends', 'stable 64', 'flush begins']);
    bench.decisions.flushes.let();
    await bench.settle();
    expect(bench.take()).toEqual(['flush ends', 'drop below 64']);
  });

  it('flushes committed batches and rotates a full log file before it deletes older files', async () => {
    const bench = new Bench({}, WITH_STATE).started();
    bench.log.isSegmentFull = true;
    bench.decisions.flushes.held = true;
    bench.replica.baseVotes = [signAs((askForView(2) as { draft: Parameters<typeof signAs>[0] }).draft)];
    bench.replica.on('prepare 5 of 0', decide(64), ...stable);
    bench.host.receive(prepareFrom(0, 5));
    await bench.settle();
    bench.take();
    bench.decisions.flushes.let();
    await bench.settle();
    expect(bench.take()).toEqual(['flush ends', 'rotate [state, viewChange 2]', 'drop below 64']);
  });

  it('pauses event processing during log rotation', async () => {
    const bench = new Bench({}, WITH_STATE).started();
    bench.log.isSegmentFull = true;
    bench.decisions.flushes.held = true;
    bench.replica.on('prepare 5 of 0', decide(64), ...stable);
    bench.host.receive(prepareFrom(0, 5));
    await bench.settle();
    bench.take();
    bench.host.receive(prepareFrom(0, 6));
    bench.clock.advance(1000);
    await bench.settle();
    expect(bench.take()).toEqual([]);
    bench.decisions.flushes.let();
    await bench.settle();
    expect(bench.take()).toEqual([
      'flush ends',
      'rotate [state]',
      'drop below 64',
      'step prepare 6 of 0',
      'step drained',
    ]);
  });

  it('copies votes that are not yet synced into the new log file', async () => {
    const bench = new Bench({}, WITH_STATE).started();
    bench.log.syncs.held = true;
    bench.log.isSegmentFull = true;
    bench.replica.on('prepare 5 of 0', ...stable);
    bench.replica.on('prepare 6 of 0', askForView(3), statusOf(1));
    bench.host.receive(prepareFrom(0, 5));
    await bench.settle();
    bench.host.receive(prepareFrom(0, 6));
    await bench.settle();
    bench.take();
    bench.log.syncs.let();
    await bench.settle();
    // The VIEW-CHANGE must be copied to the new vote log file. Otherwise, once the old file is deleted, a restarted
    // member would forget that it promised not to vote in earlier views.
    expect(bench.take()).toEqual([
      'sync ends',
      'stable 64',
      'rotate [state, viewChange 3]',
      'drop below 64',
      'broadcast: viewChange 3',
      'broadcast: status 1',
      'step viewChange 3 of 1',
      'step drained',
    ]);
  });

  it('deletes no log file and halts the host if log rotation fails', async () => {
    const bench = new Bench({}, WITH_STATE).started();
    bench.log.isSegmentFull = true;
    bench.log.rotate = () => {
      throw new Error('disk full');
    };
    bench.replica.on('prepare 5 of 0', ...stable);
    bench.host.receive(prepareFrom(0, 5));
    await bench.settle();
    expect(bench.take()).not.toContain('drop below 64');
    expect(bench.halts).toMatchObject([{ code: 'storage', message: 'disk full' }]);
  });
});

describe('a store of committed batches that falls behind with its writes', () => {
  it('pauses event processing until the store is flushed', async () => {
    const bench = new Bench().started();
    bench.decisions.flushes.held = true;
    bench.decisions.append = () => (bench.decisions.isLagging = true);
    bench.replica.on('prepare 5 of 0', decide(1));
    bench.host.receive(prepareFrom(0, 5));
    bench.host.receive(prepareFrom(0, 6));
    await bench.settle();
    expect(bench.take()).toEqual(['step prepare 5 of 0', 'step drained', 'committed 1', 'flush begins']);
    bench.decisions.isLagging = false;
    bench.decisions.flushes.let();
    await bench.settle();
    expect(bench.take()).toEqual(['flush ends', 'step prepare 6 of 0', 'step drained']);
  });
});

describe('a host whose replica has a bug', () => {
  it.each([
    ['a state must be logged before its CHECKPOINT', [persistState(64), checkpointAt(128)]],
    ['a view must be reserved before its PROPOSAL', [proposeBlock(1, 1)]],
    ['a state must be logged before older decisions are deleted', stable],
    ['a checkpoint must be logged before older votes are deleted', [persistState(64), stable[1]]],
    ['a new log file must start with a state that replaces the deleted files', [persistState(64), ...stable]],
  ])('halts, because %s', async (rule, effects) => {
    const bench = new Bench().started();
    bench.log.isSegmentFull = true;
    bench.replica.base = () => ({ records: [], votes: [] });
    bench.replica.on('prepare 5 of 0', ...effects);
    bench.host.receive(prepareFrom(0, 5));
    await bench.settle();
    expect(bench.halts).toMatchObject([{ code: 'invariant', message: `invariant broken: ${rule}` }]);
    expect(bench.take().filter((line) => /^(broadcast|drop|rotate)/.test(line))).toEqual([]);
  });

  it('halts, because all decisions must be flushed before a new log file starts', async () => {
    const neverPaused = jest.spyOn(GroupCommit.prototype, 'isPaused', 'get').mockReturnValue(false);
    const bench = new Bench({}, WITH_STATE).started();
    bench.log.isSegmentFull = true;
    bench.decisions.flushes.held = true;
    bench.replica.on('prepare 5 of 0', decide(65), ...stable);
    bench.replica.on('prepare 6 of 0', decide(66));
    for (const n of [5, 6]) {
      bench.host.receive(prepareFrom(0, n));
      await bench.settle();
    }
    bench.decisions.flushes.let();
    neverPaused.mockRestore();
    expect(bench.halts[0]?.message).toContain('all decisions must be flushed');
  });
});
