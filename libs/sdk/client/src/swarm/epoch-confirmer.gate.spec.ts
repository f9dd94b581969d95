import { verifierPrimitives } from '@concordat/crypto';
import { digest, type Envelope, sequence } from '@concordat/protocol';
import { RefusedRequest } from '../ask-members';
import { isOfNewestEpoch, type KeyProof } from '../state/key-proof';
import { settled } from '../testing/fake-time';
import { type Asked, type MemberBehavior, envelopeIn, HISTORY, StateLink } from '../testing/state-link';
import { verifyDecision } from '../decisions/verify-decision';
import { CONFIRMATION_MS } from './epoch-confirmer';
import { UnprovenError, UnreachableError } from './errors';
import type { SwarmClient } from './swarm-client';
import { VerifiedLog } from './verified-log';

const FORGED = [{ revision: 99, entry: null }];
const BRIEFLY = { timeoutMs: 2_000 };

let link: StateLink;
let client: SwarmClient;
beforeEach(() => {
  jest.useFakeTimers();
  link = new StateLink();
  client = link.client();
  link.run({ op: 'put', key: 'a', value: 'true' });
});
afterEach(() => jest.useRealTimers());

const read = async (options = {}): Promise<unknown> => (await settled(client.state.get('a', options))).entry?.value;
const nonces = (): unknown[] => link.surveyed.flatMap(({ question }) => question['nonce'] ?? []);
const surveyAll = (conduct: MemberBehavior): unknown =>
  link.surveyConduct.splice(0, 4, conduct, conduct, conduct, conduct);
const refuse = (status: number): Promise<never> => Promise.reject(new RefusedRequest(status, 'REFUSED', 'refused'));

/**
 * Returns a forged result with the epoch 0 signatures of n0 and n1. The Byzantine member n0 has stolen the signing key
 * that n1 replaced in epoch 1.
 */
const forgery: MemberBehavior = ({ question }) => {
  const attestations = link.attest({ envelope: envelopeIn(question).id }, FORGED, [0, 1], 0);
  return Promise.resolve({ results: FORGED, epoch: 0, attestations });
};
/**
 * Returns the behavior of a member that pretends that epoch 0 is still current. The member returns an empty epoch
 * chain, and passes all other requests to `answer`.
 */
const hiding =
  (answer: (asked: Asked) => unknown): MemberBehavior =>
  async (asked) =>
    asked.question['after'] === undefined ? await answer(asked) : HISTORY.chain(0, 0);
const oldMember: MemberBehavior = ({ question, honest }) => (question['nonce'] === undefined ? honest() : refuse(404));

describe('a Byzantine member that forges results with a key from an earlier membership epoch', () => {
  const lastEnvelope = (): Envelope => envelopeIn(link.asked.at(-1)?.question ?? {});
  const certified = (certificate: unknown): unknown => ({ status: 'decided', certificate });

  describe.each<[string, (asked: Asked) => unknown]>([
    ['confirms with f + 1 keys', ({ question }) => link.confirm(question['nonce'], 0, [0, 1])],
    ['confirms with one key twice', ({ question }) => link.confirm(question['nonce'], 0, [0, 1, 1])],
    ['replays an old confirmation', () => link.confirm('a'.repeat(64), 0)],
    ['pretends not to know the call', () => refuse(404)],
    ['replays an old certificate', () => certified(HISTORY.decision(0))],
    ['certifies with f + 1 keys', () => certified(HISTORY.decision(0, { envelope: lastEnvelope(), signers: [0, 1] }))],
    ['responds with null', () => null],
    ['is silent', ({ silence }) => silence()],
  ])('and, when asked to confirm the epoch, %s', (_, answer) => {
    beforeEach(() => {
      link.epoch = 1;
      link.conduct[0] = forgery;
    });

    it('is ignored by the client, which reads the correct value from an honest member', async () => {
      link.surveyConduct[0] = hiding(answer);
      expect(await read()).toBe('true');
    });

    it("makes the client's read fail rather than return a forged value, if it answers at every member's address", async () => {
      link.all(forgery);
      surveyAll(hiding(answer));
      await expect(read(BRIEFLY)).rejects.toThrow(UnreachableError);
    });
  });

  it('cannot deceive a client that learns the newer epoch only after the forged response', async () => {
    link.epoch = 1;
    link.conduct[0] = forgery;
    surveyAll(({ honest }) => new Promise((resolve) => setTimeout(resolve, 2_000)).then(() => honest()));
    expect(await read({ timeoutMs: 4_500 })).toBe('true');
  });

  it('cannot forge a watch event or a ticket receipt', async () => {
    link.epoch = 1;
    surveyAll(hiding(() => refuse(404)));
    const found = { revision: 1, changes: [{ kind: 'delete', key: 'a', revision: 1 }] };
    const attestations = link.attest({ of: 'keys', prefix: '', after: 0, through: 1 }, found, [0, 1], 0);
    const ticket = { id: 1, revision: 1, state: 'started' } as Parameters<StateLink['receipt']>[0];
    link.all(({ verb }) => {
      if (verb === 'state.watch') return Promise.resolve({ ...found, epoch: 0, attestations });
      return verb === 'tickets.receipt' ? Promise.resolve(link.receipt(ticket, [0, 1], 0)) : refuse(503);
    });
    await expect(settled(client.tickets.receipt(ticket, BRIEFLY))).rejects.toThrow(UnreachableError);
    const stop = new AbortController();
    setTimeout(() => stop.abort(), 12_000);
    expect(await settled(client.state.watch('', { after: 0, signal: stop.signal }).next())).toMatchObject({
      done: true,
    });
  });

  it.each<[string, () => void]>([
    [
      'the epoch confirmation expired and the wall clock was set back',
      () => {
        const wallMs = Date.now();
        jest.advanceTimersByTime(CONFIRMATION_MS);
        jest.setSystemTime(wallMs);
      },
    ],
    ['the machine was suspended', () => jest.setSystemTime(Date.now() + CONFIRMATION_MS)],
  ])('cannot deceive a connected client with a response that arrives after %s', async (_, pass) => {
    expect(await read()).toBe('true');
    link.conduct[0] = (asked) => {
      link.epoch = 1;
      pass();
      return forgery(asked);
    };
    expect(await read({ timeoutMs: 2 * CONFIRMATION_MS })).toBe('true');
  });

  it('cannot make a client trust that epoch for longer by delaying a confirmation that the epoch is current', async () => {
    link.surveyConduct[0] = hiding(async ({ honest }) => {
      const confirmation = await honest();
      link.surveyConduct[0] = undefined;
      link.epoch = 1;
      jest.setSystemTime(Date.now() + CONFIRMATION_MS);
      return confirmation;
    });
    link.conduct[0] = forgery;
    expect(await read()).toBe('true');
  });
});

describe("a client's check with honest members that its membership epoch is current", () => {
  it('is sent once for many client calls, adds no consensus round, and is not repeated while the client is idle', async () => {
    await settled(Promise.all([client.state.get('a'), client.state.get('a')]));
    await read();
    await jest.advanceTimersByTimeAsync(10 * CONFIRMATION_MS);
    expect([nonces().length, link.executed.length, jest.getTimerCount()]).toEqual([1, 2, 0]);
  });

  it('does not wait for an unresponsive member once a quorum has confirmed the epoch', async () => {
    link.surveyConduct[0] = ({ silence }) => silence();
    const startMs = performance.now();
    expect(await settled(client.confirmedEpoch())).toEqual({ epoch: 0, tableHash: HISTORY.committee(0).hash });
    expect(performance.now() - startMs).toBeLessThan(500);
  });

  it('adopts a newer epoch that a single member proves, even if a quorum has confirmed the old one', async () => {
    link.epoch = 2;
    surveyAll(hiding(({ question }) => link.confirm(question['nonce'], 0)));
    link.surveyConduct[3] = undefined;
    expect(await settled(client.confirmedEpoch())).toMatchObject({ epoch: 2 });
  });

  it("uses the quorum's signatures on a read result instead, if the members' software is too old to support the check", async () => {
    surveyAll(oldMember);
    expect(await read()).toBe('true');
    expect(link.executed).toHaveLength(1);
    const changes = link.client().state.watch('', { after: 0 });
    expect(await settled(changes.next())).toMatchObject({ value: { key: 'a' } });
    expect(link.executed).toHaveLength(2);
  });

  it("does not block lease renewals, even if the check takes longer than the lease's TTL", async () => {
    const lease = await settled(client.state.lease(3_000));
    surveyAll(({ honest }) => new Promise((resolve) => setTimeout(resolve, 5_000)).then(() => honest()));
    await jest.advanceTimersByTimeAsync(CONFIRMATION_MS + 10_000);
    expect(lease.signal.aborted).toBe(false);
  });

  it("keeps the client's first writes in call order, even if members answer the check slowly", async () => {
    surveyAll(async ({ question, honest }) => {
      await new Promise((resolve) => setTimeout(resolve, question['nonce'] === undefined ? 10 : 500));
      return honest();
    });
    const first = client.state.put('a', 'first');
    await jest.advanceTimersByTimeAsync(20);
    await settled(Promise.all([first, client.state.put('a', 'second')]));
    expect(await read()).toBe('second');
  });

  it("fails with 401 before any write is sent if members reject the client's API token", async () => {
    surveyAll(() => refuse(401));
    await expect(settled(client.state.put('a', '2'))).rejects.toMatchObject({ name: 'RefusedRequest', status: 401 });
    expect(link.asked).toEqual([]);
  });
});

describe('a read with a Merkle proof', () => {
  const proven = { read: 'proven', ...BRIEFLY } as const;

  it('rejects a proof from an epoch that has ended', async () => {
    const proof = link.prove('a');
    link.run({ op: 'put', key: 'a', value: 'newer' });
    link.epoch = 1;
    link.conduct[0] = () => Promise.resolve({ proof });
    expect(await read(proven)).toBe('newer');
    link.all(link.conduct[0]);
    await expect(read(proven)).rejects.toThrow('is from epoch 0, which has ended');
  });

  it("accepts a proof signed in the previous membership epoch only if it refers to that epoch's final checkpoint", () => {
    const at = (boundary: number, state: string): KeyProof =>
      ({ epoch: 2, checkpoint: { sequence: sequence(boundary), state_digest: digest(state.repeat(64)) } }) as never;
    const proofs = [at(96, '5'), at(96, '6'), at(88, '5')];
    expect(proofs.map((proof) => isOfNewestEpoch(proof, HISTORY.epochs))).toEqual([true, false, false]);
  });

  it('succeeds even if no quorum is available to confirm the current membership epoch', async () => {
    surveyAll(hiding(() => refuse(503)));
    expect(await read(proven)).toBe('true');
  });
});

describe('a configured (pinned) minimum membership epoch', () => {
  it('stops a client from sending requests until that epoch is verified', async () => {
    client = link.client(undefined, { epoch: 1 });
    await expect(read(BRIEFLY)).rejects.toThrow('the pinned epoch 1 cannot be verified');
    expect(link.asked).toEqual([]);
    link.epoch = 2;
    expect(await read()).toBe('true');
  });

  it('makes a client reject a member table that does not match the pinned hash', async () => {
    link.epoch = 1;
    client = link.client(undefined, { epoch: 1, tableHash: HISTORY.committee(2).hash });
    await expect(read()).rejects.toThrow(UnprovenError);
    client = link.client(undefined, { epoch: 1, tableHash: HISTORY.committee(1).hash });
    expect(await read()).toBe('true');
  });

  it('makes a client reject decisions of earlier epochs', async () => {
    link.epoch = 1;
    jest.spyOn(VerifiedLog.prototype, 'checkOutcome').mockResolvedValue();
    const certificate = HISTORY.decision(0);
    link.all(() => Promise.resolve({ status: 'decided', proposal_id: certificate.proposal_id, certificate }));
    expect(await settled(client.decision(certificate.proposal_id))).toMatchObject({ certificate });
    const pinned = link.client(undefined, { epoch: 1 });
    await settled(pinned.confirmedEpoch());
    await expect(settled(pinned.decision(certificate.proposal_id))).rejects.toThrow('before the pinned one');
  });

  it('makes verifyDecision reject certificates of earlier epochs', () => {
    const verify = (epoch: number, chain: unknown): unknown =>
      verifyDecision(HISTORY.decision(epoch), HISTORY.genesis, verifierPrimitives('ed25519'), {
        chain,
        pin: { epoch: 2 },
      });
    expect(verify(1, HISTORY.chain())).toEqual({ holds: false, reason: 'epoch 1 is before the trusted epoch 2' });
    expect(verify(1, HISTORY.chain(0, 1))).toMatchObject({ holds: false, missing: 'epochs' });
    expect([verify(2, HISTORY.chain()), verify(3, HISTORY.chain())]).toMatchObject([{ holds: true }, { holds: true }]);
  });
});

it('a client rejects a certificate from an epoch that had ended before its request', async () => {
  link.epoch = 1;
  await settled(client.confirmedEpoch());
  link.all(({ question }) => {
    const envelope = envelopeIn({ envelope: Buffer.from(question['envelope'] as Uint8Array).toString('base64url') });
    return Promise.resolve({ status: 'decided', certified: [0], certificate: HISTORY.decision(0, { envelope }) });
  });
  await expect(settled(client.decide(1))).rejects.toThrow('had ended before the request');
});
