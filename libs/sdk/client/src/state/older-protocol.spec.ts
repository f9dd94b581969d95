import { createClientSigner, nativeHash, signatureSuite, verifierPrimitives } from '@concordat/crypto';
import { RefusedRequest } from '../ask-members';
import type { SwarmLink } from '../swarm/links/link';
import { SwarmClient } from '../swarm/swarm-client';
import { EpochHistory } from '../testing/epoch-history';
import { settled } from '../testing/fake-time';
import { requestsIn } from '../testing/state-link';

beforeEach(() => jest.useFakeTimers());
afterEach(() => jest.useRealTimers());

it.each([
  [400, 'NOT_SUPPORTED'],
  [404, 'NOT_FOUND'],
])(
  'a key write to a cluster on the old protocol version 1 fails with %i %s before the write is sent',
  async (status, code) => {
    const { genesis, swarmId } = new EpochHistory();
    const sent = new Set<string>();
    const link: SwarmLink = {
      ask: (_, question) => {
        for (const { op } of requestsIn(question)) sent.add(op);
        return Promise.reject(new RefusedRequest(status, code, code));
      },
      close: () => Promise.resolve(),
    };
    const suite = signatureSuite('ed25519');
    const signer = createClientSigner({ suite, privateKey: suite.generate().privateKey, hash: nativeHash, swarmId });
    const client = new SwarmClient({ link, trust: { genesis, signer, primitives: verifierPrimitives('ed25519') } });
    await expect(settled(client.state.put('a', '1'))).rejects.toMatchObject({ name: 'RefusedRequest', code });
    expect([...sent]).toEqual(['get']);
  },
);
