import { Output } from '../output/output';
import { Session } from '../session';
import { CapturedSurroundings } from '../testing/captured';
import { type StateOptions } from './connection';
import { sameSwarmCommand } from './same-swarm';

function commandWith(options: Partial<StateOptions>, env: Record<string, string> = {}): string | undefined {
  const surroundings = new CapturedSurroundings(env);
  const session = new Session(new Output(surroundings, false));
  return sameSwarmCommand({ genesis: '/g', timeoutMs: 1, ...options }, session)(['ticket', 'list'], 'client');
}

describe('a command that an error suggests', () => {
  it.each([
    [{}, { CONCORDAT_URL: 'http://127.0.0.1:1' }, ' --server http://127.0.0.1:1'],
    [{ nats: 'nats://user:se@cr,et@127.0.0.1:1', nkey: '/n' }, {}, ' --nats nats://127.0.0.1:1 --nkey /n'],
    [{}, { NATS_URL: 'nats://secret@127.0.0.1:1' }, ''],
  ])('selects the same servers, and contains no password (options: %j, variables: %j)', (options, env, flags) => {
    expect(commandWith(options, env)).toBe(`concordat ticket list --genesis /g${flags}`);
  });

  it('does not name a key that is not in a regular file', () => {
    expect(commandWith({ key: '/dev/null' })).toBeUndefined();
  });
});
