import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nativeHash } from '@concordat/crypto';
import { createEpochTable, memberIndex, nodeId, sequence, view } from '@concordat/protocol';
import { DecisionStore } from '@concordat/storage';
import { blockOf } from '../testing/blocks';
import { recoverFolder, StoredDecisions } from './storage-ports';

const members = [1, 2, 3, 4].map((n) => ({
  nodeId: nodeId(`node-${n}`),
  publicKey: new Uint8Array(32).fill(n),
  weight: 1,
}));

/**
 * Tests a crash just after a state transfer. A member installs the state of sequence 8, and then executes sequence 9
 * before the vote log with that state is synced to disk. Decision 9 can reach the disk first, because decisions are
 * written immediately and flushed first. If the member is killed now, it restarts with its old state and a gap before
 * decision 9. The member must still be able to continue.
 */
describe('a member that crashed before it saved the state received in a state transfer', () => {
  let folder: string;
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'concordat-gap-'));
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  it.each(['decisions', 'a state'])(
    'restarts at its log position from before the transfer, and can catch up by fetching %s',
    async (how) => {
      const before = await DecisionStore.open({ folder, hash: nativeHash });
      const port = new StoredDecisions(before);
      for (const at of [1, 2]) port.append(blockOf(at, view(0)), []);
      port.appendGap(sequence(3), sequence(8));
      port.append(blockOf(9, view(0)), []);
      await before.close();
      const decisions = await DecisionStore.open({ folder, hash: nativeHash });
      try {
        const voteLog = { takeRecords: () => [], tornTail: false };
        const member = { genesis: createEpochTable({ members }), memberIndexOf: () => memberIndex(0) };
        const { recovered } = await recoverFolder({ voteLog, decisions }, member);
        const next = sequence(recovered.decided.length + 1);
        expect(next).toBe(3);
        const after = new StoredDecisions(decisions);
        if (how === 'decisions') after.append(blockOf(next, view(0)), []);
        else after.appendGap(next, sequence(16));
        expect(decisions.lastSequence).toBe(how === 'decisions' ? 3 : 16);
      } finally {
        await decisions.close();
      }
    },
  );
});
