import { clientIdsIn, namesOf, withLabel } from './display-names';
import type { AdmittedClient } from './types';

const OLD = 'o'.repeat(43);
const NEW = 'n'.repeat(43);
const client = (id: string, state: AdmittedClient['state']): AdmittedClient => ({
  ...{ id, state, party: 'acme', name: 'alice', key: '', role: 'proposer' },
  ...{ quota: {}, expires_at: null, revision: 1 },
});

describe('the displayed name of a client', () => {
  it.each(['revoked', 'freed'] as const)(
    'differs from that of the client that reuses its name, once it is %s',
    (state) => {
      expect(namesOf([client(OLD, state), null, client(NEW, 'admitted')])).toEqual({
        [OLD]: `${OLD} (revoked, was acme/alice)`,
        [NEW]: 'acme/alice',
      });
    },
  );

  it.each(['acme/alice', 'acme\u2215alice', 'x"), acme/alice', NEW])(
    'comes before a label that resembles another client: %s',
    (label) => {
      expect(withLabel('evil/eve', label)).toBe(`evil/eve (labelled ${JSON.stringify(label)})`);
    },
  );

  it('follows an ordinary label', () => expect(withLabel('acme/zoe', 'Zoë')).toBe('Zoë (acme/zoe)'));

  it("is looked up once, and not for an id inside a requester's text", () => {
    expect(clientIdsIn({ requester: NEW, votes: [{ voter: NEW }], arguments: `["${OLD}"]` })).toEqual([NEW]);
  });
});
