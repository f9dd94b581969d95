import { type KeyPair, nativeHash, signatureSuite } from '@concordat/crypto';
import { type Bus, type ReceivedRequest } from '@concordat/nats';
import {
  Committee,
  createEpochTable,
  nodeId,
  type SignatureScheme,
  utf8Bytes,
  utf8Text,
  ZERO_DIGEST,
} from '@concordat/protocol';
import { type PeerPorts } from './handshake';
import { HANDSHAKE_INTERVAL_MS, PeerBus } from './peer-bus';
import { PeerVerifier } from './peer-verifier';

const NOBODY = '';

/** The member n0 calls the member n1. Each response names the caller that n1 has recognized. */
class Pair {
  committee: Committee;
  caller: PeerBus;
  receiver: PeerVerifier;
  key: KeyPair;
  /** Changes a request, or the challenge in its response, on the way. */
  onRequest = (request: ReceivedRequest): ReceivedRequest => request;
  onChallenge = (challenge: string | undefined): string | undefined => challenge;
  readonly sent: ReceivedRequest[] = [];
  readonly signingKey = jest.fn(() => ({ scheme: this.scheme, ...this.key }));

  constructor(private readonly scheme: SignatureScheme = 'ed25519') {
    this.key = signatureSuite(scheme).generate();
    const others = Array.from({ length: 3 }, () => signatureSuite(scheme).generate());
    const members = [this.key, ...others].map(({ publicKey }, index) => ({
      nodeId: nodeId(`n${index}`),
      publicKey,
    }));
    this.committee = new Committee(createEpochTable({ members, signatureScheme: scheme }), nativeHash);
    this.caller = this.startCaller();
    this.receiver = new PeerVerifier(this.portsOf('n1'));
  }

  portsOf(name: string): PeerPorts {
    return {
      identity: { nodeId: nodeId(name), swarmId: ZERO_DIGEST, keys: { in: this.signingKey } },
      committee: () => this.committee,
    };
  }

  startCaller(): PeerBus {
    const request: Bus['request'] = (subject, payload, { headers }) => {
      const received = this.onRequest({ subject, payload, header: (name) => headers?.[name] });
      this.sent.push(received);
      const { member = NOBODY, replyHeaders } = this.receiver.authenticate(received);
      return Promise.resolve({ bytes: utf8Bytes(member), header: (name) => this.onChallenge(replyHeaders?.[name]) });
    };
    return new PeerBus({ request, status: () => 'connected' }, this.portsOf('n0'));
  }

  async calls(count: number): Promise<string[]> {
    jest.advanceTimersByTime(HANDSHAKE_INTERVAL_MS);
    const callers: string[] = [];
    while (callers.length < count)
      callers.push(
        utf8Text((await this.caller.request('bft.s.api.health.n1', utf8Bytes('{}'), { timeoutMs: 1 })).bytes),
      );
    return callers;
  }

  /** Begins an epoch in which the entry of n0 has these fields. */
  change(fields: object): void {
    const { table } = this.committee;
    const members = table.members.map((each, index) => (index === 0 ? { ...each, ...fields } : each));
    this.committee = new Committee({ ...table, members }, nativeHash);
  }

  acceptedReplays(): string[] {
    return this.sent.flatMap((request) => this.receiver.authenticate(request).member ?? []);
  }
}

let pair: Pair;
beforeEach(async () => {
  jest.useFakeTimers();
  pair = new Pair();
  await pair.calls(3);
});
afterEach(() => jest.useRealTimers());

describe('calls between members', () => {
  it.each(['ed25519', 'rsa-pss-2048'] as const)(
    'need one signature, and are authenticated from the second on (%s)',
    async (scheme) => {
      pair = new Pair(scheme);
      expect(await Promise.all([pair.calls(3), pair.calls(3)])).toEqual(Array(2).fill([NOBODY, 'n0', 'n0']));
      expect(pair.signingKey).toHaveBeenCalledTimes(1);
    },
  );

  it('cannot be replayed, and a replay does not end the session', async () => {
    expect(pair.acceptedReplays()).toEqual([]);
    expect(await pair.calls(1)).toEqual(['n0']);
  });

  it.each(['caller', 'receiver'])('are authenticated again after the %s restarts with a wrong date', async (side) => {
    jest.setSystemTime(0);
    if (side === 'caller') pair.caller = pair.startCaller();
    else pair.receiver = new PeerVerifier(pair.portsOf('n1'));
    expect(pair.acceptedReplays()).toEqual([]);
    expect(await pair.calls(2)).toEqual([NOBODY, 'n0']);
    expect(pair.acceptedReplays()).toEqual([]);
  });

  it('are anonymous with another subject or payload', async () => {
    for (const change of [{ subject: 'bft.s.api.state.attest.n1' }, { payload: utf8Bytes('[]') }]) {
      pair.onRequest = (request) => ({ ...request, ...change });
      expect(await pair.calls(2)).toEqual([NOBODY, NOBODY]);
    }
  });

  it.each(['n0', 'n9 1 x', 'n0 NaN', 'n0 999999 üüüüüüüüüüüüüüüüüüüüüü', 'n0 9 x y z', 'n0     ', '__proto__'])(
    'continue after a forged header (%s)',
    async (text) => {
      expect(
        pair.receiver.authenticate({ subject: '', payload: utf8Bytes(''), header: () => text }).member,
      ).toBeUndefined();
      expect(await pair.calls(1)).toEqual(['n0']);
    },
  );

  it('keep their session in a new epoch, but not with a replaced key', async () => {
    pair.change({ reputation: 1 });
    expect(await pair.calls(1)).toEqual(['n0']);
    const next = signatureSuite('ed25519').generate();
    pair.change({ publicKey: next.publicKey });
    expect(await pair.calls(2)).toEqual([NOBODY, NOBODY]);
    pair.key = next;
    expect(await pair.calls(2)).toEqual([NOBODY, 'n0']);
  });

  it('are anonymous while the caller is isolated or removed', async () => {
    pair.change({ isolated: true });
    expect(await pair.calls(2)).toEqual([NOBODY, NOBODY]);
    pair.change({ isolated: false });
    expect(await pair.calls(1)).toEqual(['n0']);
    pair.change({ nodeId: 'other' });
    expect(await pair.calls(2)).toEqual([NOBODY, NOBODY]);
  });

  it('cost one signature per interval while the receiver sends invalid challenges, and then recover', async () => {
    pair.signingKey.mockClear();
    pair.onChallenge = () => 'A'.repeat(43);
    await pair.calls(10);
    expect(pair.signingKey).toHaveBeenCalledTimes(1);
    pair.onChallenge = (challenge) => challenge;
    expect(await pair.calls(2)).toEqual([NOBODY, 'n0']);
  });
});
