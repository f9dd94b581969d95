import { mkdirSync } from 'node:fs';
import { StateError } from '@concordat/client';
import { makeKey } from '@concordat/tooling';
import { LoneMember, temporaryFolder } from '@concordat/tooling/testing';
import { DEFAULTS } from '../discovery/parts';
import { Output } from '../output/output';
import { Session } from '../session';
import { withSwarm } from '../state/connection';
import { ClientArguments } from './client-arguments';
import { withNames } from './shown-names';

jest.mock('../state/connection', () => ({ withSwarm: jest.fn() }));

const folder = temporaryFolder();
const start = process.cwd();
const surroundings = { env: {}, out: jest.fn(), err: jest.fn(), interactive: false };
const session = new Session(new Output(surroundings, false));
const clients = new ClientArguments({ genesis: DEFAULTS.genesis, timeoutMs: 10_000 }, session);
const idOf = (text: string): Promise<string> => clients.id(text, '--approver', 'grant');
let member: LoneMember;

beforeAll(() => {
  process.chdir(folder.path);
  mkdirSync('n0/alice', { recursive: true });
  makeKey('n0/bob', 'ed25519');
});
beforeEach(() => {
  member = new LoneMember();
  jest.mocked(withSwarm).mockImplementation((_options, _session, use) => use(member.operator));
});
afterAll(() => {
  process.chdir(start);
  folder.remove();
});

describe('a client on the command line', () => {
  it('is found by its full name, even if a directory has that name, and never by its name alone', async () => {
    const { id } = await member.admit('alice');
    expect(await idOf('n0/alice')).toBe(id);
    await expect(idOf('alice')).rejects.toThrow('party/name');
    await expect(idOf('n1/alice')).rejects.toMatchObject({ code: 'UNKNOWN_CLIENT' });
  });

  it('gets no right by the name of a revoked client, until a new key takes that name', async () => {
    const { id } = await member.admit('alice');
    await member.operator.clients.revoke(id);
    await expect(idOf('n0/alice')).rejects.toThrow('is revoked');
    expect(await clients.id('n0/alice', '--remove-approver', 'refer')).toBe(id);
    const successor = await member.admit('alice');
    expect(await idOf('n0/alice')).toBe(successor.id);
  });

  it('is rejected if a file with another key has the same name', async () => {
    await member.admit('bob');
    await expect(idOf('n0/bob')).rejects.toThrow('both a client and a file');
  });

  it('is a key file if no client has that name', async () => {
    member = new LoneMember();
    expect(await idOf('n0/bob')).toBe(await idOf('./n0/bob'));
  });
});

it('an error message names a client, but keeps its id in stored keys and in JSON output', async () => {
  const { id } = await member.admit('alice');
  const shown = (json: boolean) =>
    withNames(new StateError('HALTED', `${id} wrote ~${id}/a`), member.operator, { json });
  expect(await shown(false)).toMatchObject({ message: `n0/alice wrote ~${id}/a` });
  expect(await shown(true)).toMatchObject({ message: `${id} wrote ~${id}/a` });
});
