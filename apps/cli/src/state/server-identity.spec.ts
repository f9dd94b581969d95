import { join } from 'node:path';
import { createKeyFile, ensureKeyFile, readKeyFile } from '@concordat/crypto';
import { RecordedSwarm } from '@concordat/recovery/testing';
import { type SwarmContext } from '@concordat/tooling';
import { temporaryFolder } from '@concordat/tooling/testing';
import { ProxyHome } from '../mcp-proxy/proxy-home';
import { type Session } from '../session';
import { ownKeyOf, ServerIdentity } from './server-identity';

const top = temporaryFolder();
afterAll(top.remove);
const at = (...names: readonly string[]): string => join(top.path, ...names);
const userKey = at('concordat', 'client-ed25519.json');
ensureKeyFile(userKey, 'ed25519');
createKeyFile(at('agent.json'), 'ed25519');
createKeyFile(at('offline.json'), 'ed25519');
const recorded = new RecordedSwarm();
const operators = [readKeyFile(at('offline.json')).publicKey];
const genesis = { ...recorded.genesis, table: { ...recorded.genesis.table, operators } };
const members = [{ nodeId: 'n0', url: 'https://n0' }];

/** Returns the key files of the MCP server, the hook and the proxy. */
function keysWith(fields: Partial<SwarmContext> | undefined, isCurrentContext = false): (string | undefined)[] {
  const env = { XDG_STATE_HOME: top.path, XDG_CONFIG_HOME: top.path };
  const target = { context: fields && { key: at('agent.json'), ...fields }, isCurrentContext };
  const session = { env, target } as unknown as Session;
  const identity = new ServerIdentity(session, 'genesis.json', genesis);
  const proxy = new ProxyHome(session, [], jest.fn()).open(identity, { key: true, store: true });
  return [ownKeyOf('agent')(identity, false), ownKeyOf('hook')(identity, false), proxy];
}

describe('the MCP server, the hook and the proxy', () => {
  it("sign with the key of an admitted client's context", () => {
    expect(new Set(keysWith({ members }))).toEqual(new Set([at('agent.json')]));
  });

  it.each<[string, Partial<SwarmContext> | undefined, boolean]>([
    ['no context', undefined, false],
    ['a context that lists no members', {}, false],
    ["an operator's context", { members, operatorKey: '/o.json' }, false],
    ['a context in which another key proves access', { members, accessKey: '/a.json' }, false],
    ["a context with the user's default key", { members, key: userKey }, false],
    ["a context with an operator's key", { members, key: at('offline.json') }, false],
    ['the current context', { members }, true],
  ])('each keep their own key with %s', (_, fields, isCurrent) => {
    const roles = keysWith(fields, isCurrent).map((file) => /approvals.(\w+).key\.json$/.exec(file ?? '')?.[1]);
    expect(roles).toEqual(['agent', 'hook', 'mcp']);
  });
});
