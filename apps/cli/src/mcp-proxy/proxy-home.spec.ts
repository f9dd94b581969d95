import { join } from 'node:path';
import { RecordedSwarm } from '@concordat/recovery/testing';
import { type SwarmContext } from '@concordat/tooling';
import { temporaryFolder } from '@concordat/tooling/testing';
import { type Session } from '../session';
import { ProxyHome } from './proxy-home';

const top = temporaryFolder();
afterAll(top.remove);
const { genesis, id } = new RecordedSwarm();
const folder = join(top.path, 'concordat', id.slice(0, 16), 'approvals/mcp');
const members = [{ nodeId: 'n0', url: 'https://n0' }];

describe('the MCP proxy', () => {
  it.each<[string, Partial<SwarmContext>, string]>([
    ["signs with the key of an admitted client's context", { members }, '/agent.json'],
    ['keeps its own key with a context that lists no members', {}, join(folder, 'key.json')],
    ["keeps its own key with an operator's context", { members, operatorKey: '/o.json' }, join(folder, 'key.json')],
    ['keeps its own key if another key proves access', { members, accessKey: '/a.json' }, join(folder, 'key.json')],
  ])('%s', (_, fields, expected) => {
    const session = { env: { XDG_STATE_HOME: top.path }, target: { context: { key: '/agent.json', ...fields } } };
    const home = new ProxyHome(session as unknown as Session, [], jest.fn());
    expect(home.open('genesis.json', genesis, { key: true, store: true })).toBe(expected);
    expect(home.storeFolder).toBe(join(folder, 'store'));
  });
});
