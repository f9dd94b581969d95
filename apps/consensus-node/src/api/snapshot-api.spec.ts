import { testCommittee } from '@concordat/consensus/testing';
import { nativeHash } from '@concordat/crypto';
import { Epochs, sequence, ZERO_DIGEST } from '@concordat/protocol';
import { SnapshotApi } from './snapshot-api';

describe('the snapshot download API', () => {
  let stable = 0;
  const content = { stateDigest: ZERO_DIGEST, boundary: sequence(0), nextTableHash: ZERO_DIGEST };
  const api = new SnapshotApi({
    swarmId: ZERO_DIGEST,
    epochs: new Epochs(nativeHash, testCommittee().table),
    snapshotBase: () => ({
      bytes: new Uint8Array(512 * 1024 + 1).fill(stable),
      pages: undefined,
      certificate: { sequence: sequence(stable), content, signatures: [] },
    }),
    state: () => ({ executed: stable + 1 }),
    decisions: { read: () => Promise.resolve([]) },
  });
  const lastChunk = async (base: number): Promise<number[]> => {
    const { records } = await api.records({ base, sequence: base + 1, from: 1 });
    return [...Buffer.from(records[0]!, 'base64url')];
  };
  beforeEach(() => {
    jest.useFakeTimers();
    for (stable of [16, 32, 48, 64, 80]) api.offer();
  });
  afterEach(() => jest.useRealTimers());

  it('keeps the four snapshots most recently offered to clients downloadable, even after newer checkpoints', async () => {
    expect(await lastChunk(32)).toEqual([32]);
    await expect(lastChunk(16)).rejects.toMatchObject({ code: 'SNAPSHOT_GONE' });
  });

  it('keeps a snapshot for a minute after its last request', async () => {
    jest.advanceTimersByTime(59_999);
    await lastChunk(80);
    jest.advanceTimersByTime(1);
    expect(await lastChunk(80)).toEqual([80]);
    await expect(lastChunk(64)).rejects.toMatchObject({ code: 'SNAPSHOT_GONE' });
  });

  it('serves no decision that the member has not executed', async () => {
    await expect(api.records({ base: 80, sequence: 82, from: 2 })).rejects.toThrow('decision 82');
  });

  it('fails when a requested decision is not stored, and names its sequence number in the error', async () => {
    await expect(api.records({ base: 80, sequence: 81, from: 2 })).rejects.toThrow('decision 81');
  });
});
