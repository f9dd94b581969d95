import { type AdmittedClient, type Policy } from '@concordat/shared-state';
import { keysOfPerson } from './person-keys';

/** Each passkey is `name` or `name:person`, besides alice's first one. `shared` cast her vote in a policy. */
function keysAmong(
  passkeys: readonly string[],
  shared: readonly string[],
  party = 'acme',
): readonly (readonly string[])[] {
  const clients = ['alice:alice', ...passkeys].map((text, index) => {
    const [name, person] = text.split(':');
    return {
      id: name,
      party: index === 0 ? 'acme' : party,
      name,
      person,
      state: 'admitted',
      passkey: {},
    } as AdmittedClient;
  });
  const policy = { approvers: [{ id: 'alice', keys: ['alice', ...shared] }] } as unknown as Policy;
  const { own, sharingVote, uncertain } = keysOfPerson(
    { party: 'acme', person: 'alice' },
    { clients, policies: [policy] },
  );
  return [own.slice(1).map(({ id }) => id), sharingVote, uncertain.map(({ id }) => id)];
}

describe("a person's keys", () => {
  it('include each device of hers, and no person with a similar name', () => {
    expect(keysAmong(['alice-2:alice-2', 'alice-2-2:alice-2', 'alice-7:alice'], [])).toEqual([['alice-7'], [], []]);
  });

  it('include an older passkey only if a policy shows that it is hers', () => {
    expect(keysAmong(['alice-2', 'alice-3'], ['alice-3'])).toEqual([['alice-3'], [], ['alice-2']]);
  });

  it("include a device with a name of its own, but not a deputy's", () => {
    const passkeys = ['alice-pad:alice-pad', 'alice-pad-2:alice-pad', 'bob:bob'];
    expect(keysAmong(passkeys, ['alice-pad', 'bob', 'file'])).toEqual([
      ['alice-pad', 'alice-pad-2'],
      ['bob', 'file'],
      [],
    ]);
  });

  it("may include those that were invited under a lost device's name", () => {
    const passkey = (id: string, name: string, state: string) =>
      ({ id, party: 'acme', name, person: name, state, passkey: {} }) as AdmittedClient;
    const clients = [
      passkey('phone', 'alice', 'admitted'),
      passkey('lost', 'alice-pad', 'revoked'),
      passkey('new', 'alice-pad', 'admitted'),
    ];
    const policies = [{ approvers: [{ id: 'phone', keys: ['phone', 'lost'] }] } as unknown as Policy];
    expect(keysOfPerson({ party: 'acme', person: 'alice' }, { clients, policies })).toMatchObject({
      own: [{ id: 'phone' }],
      uncertain: [{ id: 'new' }],
      invitedAs: ['alice', 'alice-pad'],
    });
  });

  it("do not include another party's", () => {
    expect(keysAmong(['alice-2:alice'], ['alice-2'], 'globex')).toEqual([[], ['alice-2'], []]);
  });
});
