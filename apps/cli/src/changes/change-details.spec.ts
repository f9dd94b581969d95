import { detailsOf } from './change-details';

const GIB = 2 ** 30;

it.each([
  [GIB, []],
  [2 * GIB, [expect.stringContaining('could crash before the state reaches 2.0 GiB')]],
])("compares a pending limit of %i bytes with the memory of the approver's member", async (bytes, expected) => {
  const swarm = { call: () => Promise.resolve({ memory: { limit_bytes: 4 * GIB, state_bytes_max: GIB } }) };
  const change = { kind: 'state', request: { op: 'set_limits', bytes } };
  const { warnings = [] } = await detailsOf(swarm as never, { change } as never, {} as never);
  expect(warnings).toEqual(expected);
});
