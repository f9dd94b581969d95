import { createEpochTable, nodeId } from '@concordat/protocol';
import { askEach } from './ask-each';

const members = [0, 1, 2, 3].map((at) => ({ nodeId: nodeId(`${at}`), publicKey: new Uint8Array(32).fill(at + 1) }));
const committee = { table: createEpochTable({ members }), n: 4, f: 1 };

beforeEach(() => jest.useFakeTimers({ now: 0 }));
afterEach(() => jest.useRealTimers());

it.each([
  ['waits for members that are all far away', [600, 600, 650, 700], { responses: 4, tookMs: 700 }],
  ['waits at most 300 ms for one slow member', [5, 5, 2_900, 5], { responses: 3, tookMs: 305 }],
])('a request of the orchestrator to all members %s', async (_, delays, expected) => {
  const ask = (node: string): Promise<string> =>
    new Promise((resolve) => setTimeout(resolve, delays[Number(node)], node));
  const outcome = askEach(committee, ask).then(({ size }) => ({ responses: size, tookMs: jest.now() }));
  await jest.runAllTimersAsync();
  expect(await outcome).toEqual(expected);
});
