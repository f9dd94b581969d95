import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo } from 'node:net';
import { FakeServer } from '@concordat/tooling/testing';
import { memberOf } from '../testing/context-swarm';
import { type RankedMember, rankMembers } from './member-ranking';

type Result = RankedMember['result'];

const ID = 'a'.repeat(64);
/** Longer than the timeout of a test, so that a ranking that waits for it fails the test. */
const NEVER_MS = 600_000;
const hanging = createServer();
let servers: Readonly<Record<Exclude<Result, 'silent'>, FakeServer>>;

beforeAll(async () => {
  await once(hanging.listen(0, '127.0.0.1'), 'listening');
  servers = {
    ready: await memberOf(ID),
    'not-ready': await memberOf(ID, false),
    foreign: await memberOf('b'.repeat(64)),
    failed: await FakeServer.listen({}),
  };
});
afterAll(async () => {
  hanging.close().closeAllConnections();
  await Promise.all(Object.values(servers).map((server) => server.close()));
});

const urlOf = (result: Result): string =>
  result === 'silent' ? `http://127.0.0.1:${(hanging.address() as AddressInfo).port}` : servers[result].url;

it.each<[given: Result[], best: Result, timeoutMs: number]>([
  [['foreign', 'failed', 'silent', 'not-ready', 'ready'], 'ready', NEVER_MS],
  [['silent', 'not-ready'], 'not-ready', NEVER_MS],
  [['foreign', 'failed'], 'failed', NEVER_MS],
  [['foreign'], 'foreign', NEVER_MS],
  [['silent'], 'silent', 50],
])(
  'the CLI ranks first the healthiest server, and last any server of another cluster (health checks: %j, first: %s)',
  async (given, best, timeoutMs) => {
    const ranked = await rankMembers(given.map(urlOf), ID, () => ({}), timeoutMs);
    expect(ranked).toHaveLength(given.length);
    expect(ranked[0]).toEqual({ url: urlOf(best), result: best });
  },
);
