import { type Ask } from '@concordat/client';
import { IDENTITY } from '../testing/ticket-log';
import { TicketCoverage } from './ticket-coverage';

/** The members are at revision 5. Each time that the feed is woken, it logs `step` revisions. */
function begun() {
  const swarm = { clocks: [1_000, 1_001, 1_002, 9_999] as (number | undefined)[], logged: 3, step: 1 };
  const ask: Ask = (_verb, _question, options) => {
    const clock = swarm.clocks[Number(options?.node?.slice(1))];
    return clock === undefined ? Promise.reject(new Error('away')) : Promise.resolve({ clock });
  };
  const coverage = new TicketCoverage({
    ask,
    committee: () => ({ table: IDENTITY.genesis.table, f: 1 }),
    tickets: { list: () => Promise.resolve({ tickets: [], next: null, revision: 5 }) },
    hasLogged: (revision) => swarm.logged >= revision,
    wakeFeed: () => void (swarm.logged += swarm.step),
    onFailed: jest.fn(),
  });
  return { swarm, coverage };
}

it("a list waits until the log has the members' revision, and one member cannot put its time ahead", async () => {
  const { swarm, coverage } = begun();
  expect([await coverage.catchUp(), swarm.logged]).toEqual([{ until: 1_002, isCurrent: true }, 5]);
});

it.each([
  ['the logger does not catch up in time', { clocks: [2_000, 2_000], logged: 4, step: 0 }],
  ['only one member responds', { clocks: [2_000] }],
])('a list covers no more than the previous one if %s', async (_name, fault) => {
  const { swarm, coverage } = begun();
  await coverage.catchUp();
  Object.assign(swarm, fault);
  expect(await coverage.catchUp(100)).toEqual({ until: 1_002, isCurrent: false });
});
