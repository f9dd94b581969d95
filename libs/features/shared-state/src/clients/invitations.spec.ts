import { basisIn, idOf } from '../testing/bench';
import { ClientBench } from '../testing/client-bench';
import type { Answer } from '../testing/ticket-bench';

let bench: ClientBench;
beforeEach(() => {
  bench = new ClientBench();
});

const invite = (person: string): Answer => bench.run('n0', { op: 'invite_person', party: 'n0', person });
const withdraw = (person: string, by = 'n0'): Answer =>
  bench.run(by, { op: 'withdraw_invitations', party: 'n0', person });
const enrol = (name: string, person: string | undefined, invitedAt: number): string | undefined =>
  bench.admit('n0', name, { person, invited_at: invitedAt }).reason;

describe('a withdrawal of invitations', () => {
  it('ends the earlier invitations of a person, also after she is invited again', () => {
    const old = invite('alice').revision;
    expect(withdraw('alice')).toMatchObject({ was_invited: true });
    const { revision } = invite('alice');
    expect([enrol('alice-2', 'alice', old), enrol('alice-2', 'alice', revision)]).toEqual([
      'invitation_withdrawn',
      undefined,
    ]);
  });

  it('spares another person with a similar name, and ends invitations from before protocol 5', () => {
    const { revision } = invite('alice-2');
    expect(withdraw('alice')).toMatchObject({ was_invited: false });
    expect([enrol('alice-2', 'alice-2', revision), enrol('alice-3', undefined, 0)]).toEqual([
      undefined,
      'invitation_withdrawn',
    ]);
  });

  it('is refused for everybody except the party', () => {
    for (const by of ['n1', 'operator', 'ann']) expect(withdraw('alice', by).error).toBe('NOT_PERMITTED');
  });

  it('needs no room for a known person', () => {
    invite('alice');
    bench.admit('n0', 'bob');
    bench.run('operator', { op: 'set_share', party: 'n0', bytes: 1 });
    const results = [withdraw('alice'), withdraw('bob'), withdraw('carol'), invite('carol')];
    expect(results.map(({ error }) => error)).toEqual([undefined, undefined, 'STATE_FULL', 'STATE_FULL']);
  });

  it('holds no bytes in a successor', () => {
    withdraw('alice');
    bench.succeed();
    expect(bench.share('n0')?.used.bytes).toBe(0);
  });

  it('does not exist in protocol 4', () => {
    bench = new ClientBench({}, basisIn(4));
    for (const { error } of [invite('a'), withdraw('a'), bench.admit('n0', 'a', { person: 'a' })])
      expect(error).toBe('INVALID_FIELD');
  });
});

it('a device keeps its person when its terms change', () => {
  enrol('alice-2', 'alice', invite('alice').revision);
  bench.admit('n0', 'alice-2', { expires_at: 9_000_000 });
  expect(bench.state.clients.get(idOf('alice-2'))).toMatchObject({ person: 'alice', expires_at: 9_000_000 });
});
