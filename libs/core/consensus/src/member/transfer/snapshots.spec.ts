import {
  Epochs,
  portableHash,
  STATE_CHUNK_BYTES,
  StateTree,
  type CheckpointCertificate,
  type Digest,
  type MemberIndex,
  type Millis,
  type NodeId,
  type Sequence,
} from '@concordat/protocol';
import { Pool } from '../../pool';
import { DEFAULT_REPLICA_CONFIG } from '../../replica-config';
import { testCommittee, testLedger } from '../../testing/fixtures';
import { Context } from '../context';
import { ReplayFilter } from '../replay-filter';
import { Snapshots } from './snapshots';

const committee = testCommittee();
const trees = new Map<number, StateTree>();
const treeOf = (sequence: number, bytes = 3): StateTree => {
  const tree = trees.get(sequence) ?? new StateTree(portableHash, new Uint8Array(bytes).fill(sequence));
  trees.set(sequence, tree);
  return tree;
};
const certificateOf = (sequence: number): CheckpointCertificate => ({
  sequence: sequence as Sequence,
  content: { stateDigest: treeOf(sequence).digest, boundary: 0 as Sequence, nextTableHash: '' as Digest },
  signatures: [],
});

class Server {
  readonly context = new Context(
    committee,
    0 as MemberIndex,
    portableHash,
    DEFAULT_REPLICA_CONFIG,
    new Pool({ envelopesMax: 1, bytesMax: 1, members: 4 }),
    testLedger(committee),
    new Epochs(portableHash, committee.table),
    'node-0' as NodeId,
    new ReplayFilter(1n),
  );
  readonly snapshots = new Snapshots(this.context);

  at(ms: number): this {
    this.context.at = ms as Millis;
    return this;
  }

  /** Stores a locally computed snapshot and then marks its checkpoint as stable. */
  pass(sequence: number, bytes?: number): this {
    this.snapshots.keep(sequence as Sequence, { tree: treeOf(sequence, bytes), pages: undefined });
    this.context.stable = sequence as Sequence;
    this.snapshots.onStable(certificateOf(sequence));
    return this;
  }

  /** Requests a snapshot, and returns a summary of the responses. */
  ask(sequence: number, from = 0, count = 0, bytesMax = Number.POSITIVE_INFINITY): string[] {
    let left = bytesMax;
    this.snapshots.answer(1 as MemberIndex, { sequence: sequence as Sequence, from, count }, (bytes) => {
      left -= bytes;
      return left >= 0;
    });
    return this.context.drain().map((effect) => {
      if (effect.kind !== 'send') return effect.kind;
      const { draft } = effect;
      return draft.kind === 'chunk'
        ? `chunk ${String(draft.index)} of ${String(draft.sequence)}`
        : `${draft.kind} ${String(draft.sequence)}`;
    });
  }
}

describe('a member that serves state snapshots to lagging peers', () => {
  it('offers its newest stable state only if that is at or above the requested sequence', () => {
    const server = new Server().pass(4).pass(8);
    expect(server.ask(1)).toEqual(['snapshot 8']);
    expect(server.ask(8)).toEqual(['snapshot 8']);
    expect(server.ask(9)).toEqual([]);
  });

  it('serves a state only after its checkpoint is stable', () => {
    const server = new Server();
    server.snapshots.keep(4 as Sequence, { tree: treeOf(4), pages: undefined });
    expect(server.ask(1)).toEqual([]);
    expect(server.ask(4, 0, 1)).toEqual([]);
    server.snapshots.onStable(certificateOf(4));
    expect(server.ask(4, 0, 1)).toEqual(['chunk 0 of 4']);
  });

  it('sends the requested chunks up to the end of the state or the bandwidth limit', () => {
    const server = new Server().pass(100, 5 * STATE_CHUNK_BYTES + 1);
    expect(server.ask(100, 1, 2)).toEqual(['chunk 1 of 100', 'chunk 2 of 100']);
    expect(server.ask(100, 4, 9)).toEqual(['chunk 4 of 100', 'chunk 5 of 100']);
    expect(server.ask(100, 6, 1)).toEqual([]);
    expect(server.ask(100, 0, 6, 2 * STATE_CHUNK_BYTES)).toEqual(['chunk 0 of 100', 'chunk 1 of 100']);
  });

  it('offers its newest state when the requested state was discarded', () => {
    const server = new Server().pass(4).pass(8).pass(12);
    expect(server.ask(4, 0, 1)).toEqual(['snapshot 12']);
  });

  it('keeps up to two outdated snapshots while peers still request them, and discards them some time after the last request', () => {
    const server = new Server();
    server.at(1000).pass(4);
    expect(server.ask(4, 0, 1)).toEqual(['chunk 0 of 4']);
    server.at(1100).pass(8);
    expect(server.ask(8, 0, 1)).toEqual(['chunk 0 of 8']);
    server.at(2500).pass(12).pass(16);
    expect(server.ask(4, 0, 1)).toEqual(['chunk 0 of 4']);
    expect(server.ask(8, 0, 1)).toEqual(['chunk 0 of 8']);
    expect(server.ask(12, 0, 1)).toEqual(['snapshot 16']);
    // This request puts a third snapshot in use. The member then evicts the snapshot that was requested least recently.
    server.at(2600);
    expect(server.ask(16, 0, 1)).toEqual(['chunk 0 of 16']);
    server.ask(8, 0, 1);
    server.pass(20);
    expect(server.ask(4, 0, 1)).toEqual(['snapshot 20']);
    expect(server.ask(8, 0, 1)).toEqual(['chunk 0 of 8']);
    server.at(9000).pass(24);
    expect([server.ask(8, 0, 1), server.ask(16, 0, 1), server.ask(20, 0, 1)]).toEqual([
      ['snapshot 24'],
      ['snapshot 24'],
      ['snapshot 24'],
    ]);
  });

  it('discards the oldest snapshot when more checkpoints are waiting to become stable than fit between the low and high watermarks', () => {
    const server = new Server();
    for (const sequence of [4, 8, 12])
      server.snapshots.keep(sequence as Sequence, { tree: treeOf(sequence), pages: undefined });
    expect([4, 8, 12].map((at) => server.snapshots.stateAt(at as Sequence) !== undefined)).toEqual([false, true, true]);
  });

  it('serves a snapshot recovered after a restart only if it matches the checkpoint certificate', () => {
    const server = new Server();
    server.snapshots.restore({ sequence: 4 as Sequence, bytes: treeOf(8).state }, certificateOf(4));
    expect(server.ask(1)).toEqual([]);
    server.snapshots.restore({ sequence: 4 as Sequence, bytes: treeOf(4).state }, certificateOf(4));
    expect(server.ask(1)).toEqual(['snapshot 4']);
  });

  it('does not serve a snapshot recovered after a restart if a checkpoint certificate received later contradicts it', () => {
    const server = new Server();
    server.snapshots.restore({ sequence: 4 as Sequence, bytes: treeOf(8).state });
    server.snapshots.onStable(certificateOf(4));
    expect(server.ask(1)).toEqual([]);
  });
});
