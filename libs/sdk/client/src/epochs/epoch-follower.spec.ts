import { PROTOCOL_VERSION, type EpochTable } from '@concordat/protocol';
import { EpochFollower } from './epoch-follower';
import { primitives } from '../testing/decided';
import { EpochHistory } from '../testing/epoch-history';

const history = new EpochHistory();
const NEXT = PROTOCOL_VERSION + 1;
const upgraded = (table: EpochTable): EpochTable => ({
  ...table,
  members: table.members.map((member) => ({ ...member, protocol: NEXT })),
});

describe("a client's tracking of membership epochs (EpochFollower)", () => {
  it('does not advance to an epoch whose protocol version the client does not support, and reports this only once', async () => {
    const failures: string[] = [];
    let learnt = 0;
    let nowMs = 0;
    const next = history.change(upgraded(history.committee(2).table));
    const follower = new EpochFollower({
      genesis: history.genesis,
      primitives,
      ask: () => Promise.resolve({ ...history.chain(), changes: [] }),
      monotonicMs: () => (nowMs += 1_000),
      onEpoch: () => learnt++,
      onFailed: (reason) => void failures.push(reason),
    });
    follower.learn(history.change(history.committee(1).table));
    for (let n = 0; n < 3; n++) follower.learn(next);
    await follower.catchUp();
    expect([learnt, follower.epochs.newest.epoch]).toEqual([1, 1]);
    expect(failures).toEqual([expect.stringContaining(`epoch 2 follows protocol ${String(NEXT)}`) as string]);
  });
});
