import { join } from 'node:path';
import { NOTHING_RECOVERED } from '@concordat/consensus';
import { sequence } from '@concordat/protocol';
import { readSnapshot } from '@concordat/recovery';
import { RecordedSwarm, writeSnapshot } from '@concordat/recovery/testing';
import { temporaryFolder } from '@concordat/tooling/testing';
import { withInitialState } from './initial-state';

describe('a member of a swarm created from a snapshot', () => {
  const folder = temporaryFolder();
  afterAll(folder.remove);
  const old = new RecordedSwarm().put(2);
  const saved = writeSnapshot(join(folder.path, 'predecessor.snapshot'), old.snapshot());
  const { genesis, epochs, ledger } = new RecordedSwarm({}, readSnapshot(saved, {}));
  const startWith = (file: string, recovered = NOTHING_RECOVERED) =>
    withInitialState({ epochs, committee: epochs.newest, recovered, waiting: [] }, genesis, {
      GENESIS_FILE: join(folder.path, 'genesis.json'),
      SNAPSHOT_FILE: file,
    }).start.recovered.state;

  it('loads its initial state from the snapshot file in the directory of the genesis file', () => {
    expect(startWith('')?.bytes).toEqual(ledger.encode());
  });

  it('restarts from its own newer saved state rather than from the snapshot, even before its first stable checkpoint', () => {
    const state = { sequence: sequence(4), bytes: Uint8Array.of(1), pages: undefined };
    expect(startWith('', { ...NOTHING_RECOVERED, state })?.sequence).toBe(4);
  });

  it('refuses to start if the snapshot file is missing or is not the one that the genesis file names', () => {
    const other = join(folder.path, 'other');
    expect(() => startWith(other)).toThrow(/ENOENT.*Set SNAPSHOT_FILE/);
    expect(() => startWith(writeSnapshot(other, old.put(1).snapshot()))).toThrow('names sequence 2');
  });
});
