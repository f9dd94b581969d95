import {
  EffectError,
  JsonText,
  RefusedRequest,
  requireApproval,
  StateError,
  type SwarmClient,
  type Ticket,
  withTicket,
} from '@concordat/client';
import type { TestSwarm } from '@concordat/client/testing';
import { genesisFromJson, portablePrimitives, verifyDecision, verifyReceipt } from '@concordat/client/verify';
import { until } from '@concordat/until';

/** A swarm under test. For real members, `advance` does nothing, because each test then waits for a condition. */
export type ConformingSwarm = Pick<TestSwarm, 'operator' | 'genesis' | 'store' | 'connect' | 'advance' | 'close'>;

const idOf = (client: SwarmClient): string => String(client.state.id);

async function take<T>(count: number, items: AsyncIterable<T>): Promise<T[]> {
  const taken: T[] = [];
  for await (const item of items) if (taken.push(item) === count) break;
  return taken;
}

async function expectCode(call: Promise<unknown>, code: string): Promise<void> {
  await expect(call).rejects.toBeInstanceOf(StateError);
  await expect(call).rejects.toMatchObject({ code });
}

/** Defines the tests that the client must pass with every swarm. */
export function describeClient(start: () => Promise<ConformingSwarm>): void {
  let swarm: ConformingSwarm;
  let alice: SwarmClient;
  let bob: SwarmClient;
  const trust = () => [genesisFromJson(swarm.genesis), portablePrimitives('ed25519')] as const;
  const untilGone = (key: string) => until(`${key} is deleted`, async () => (await bob.state.get(key)).entry === null);

  beforeAll(async () => {
    swarm = await start();
    alice = await swarm.connect();
    bob = await swarm.connect();
  });
  afterAll(() => swarm.close());

  describe('keys', () => {
    it.each(['latest', 'any', 'proven'] as const)("a read in the mode %s sees another client's write", async (read) => {
      const revision = await alice.state.put(`read/${read}`, 'grün');
      const { entry } = await bob.state.get(`read/${read}`, { read, atLeast: revision });
      expect(entry).toMatchObject({ value: 'grün', revision });
    });

    it('a write with an outdated revision fails', async () => {
      const first = await alice.state.create('cas', 'a');
      await bob.state.update('cas', 'b', first);
      await expectCode(alice.state.update('cas', 'c', first), 'CONFLICT');
      await expectCode(alice.state.create('cas', 'c'), 'CONFLICT');
      expect((await alice.state.get('cas')).entry?.value).toBe('b');
    });

    it('parallel writes are listed in order, and deleted by prefix', async () => {
      const keys = Array.from({ length: 150 }, (_, index) => `many/${String(index).padStart(3, '0')}`);
      await Promise.all(keys.map((key) => alice.state.put(key, '')));
      expect((await bob.state.list('many/')).entries.map(({ key }) => key)).toEqual(keys);
      expect(await bob.state.deletePrefix('many/')).toMatchObject({ deleted: 150 });
    });

    it('a watch yields earlier and later changes under its prefix', async () => {
      const after = await alice.state.put('watched', '');
      await alice.state.put('watched/a', '1');
      const changes = take(2, bob.state.watch('watched/', { after }));
      await alice.state.put('unwatched', '');
      await alice.state.delete('watched/a');
      expect(await changes).toMatchObject([
        { key: 'watched/a', kind: 'put', value: '1' },
        { key: 'watched/a', kind: 'delete' },
      ]);
    });
  });

  describe('leases and locks', () => {
    it('a lease expires with its keys, unless its client renews it', async () => {
      const renewed = await alice.state.lease(3_000);
      await alice.state.put('renewed', '', { lease: renewed });
      await alice.state.put('abandoned', '', { lease: await alice.state.grant(4_000) });
      await swarm.advance(4_000);
      await untilGone('abandoned');
      expect((await bob.state.get('renewed')).entry).not.toBeNull();
      expect(renewed.signal.aborted).toBe(false);
      await renewed.revoke();
      expect((await bob.state.get('renewed')).entry).toBeNull();
    });

    it('a lock passes to the waiting client with a higher fence', async () => {
      const first = await alice.state.lock('deploy');
      const waiting = bob.state.lock('deploy');
      await until('a waiter', async () => (await alice.state.holders('deploy')).waiting === 1);
      await first.release();
      await using second = await waiting;
      expect(second.fence).toBeGreaterThan(first.fence);
    });

    it('a semaphore admits as many holders as it has permits', async () => {
      const permits = await Promise.all([alice.state.semaphore('pool', 2), bob.state.semaphore('pool', 2)]);
      await expectCode(alice.state.semaphore('pool', 2, { waitMs: 0 }), 'LOCK_TIMEOUT');
      await Promise.all(permits.map((permit) => permit.release()));
    });

    it('the next candidate is elected when a closing leader releases its lock', async () => {
      const leader = await swarm.connect();
      const elected = await leader.state.elect('leader', 'first');
      const next = bob.state.elect('leader', 'second');
      const closing = leader.close();
      expect(elected.signal.aborted).toBe(true);
      expect((await alice.state.holders('leader')).holders).toMatchObject([{ value: 'first' }]);
      await Promise.all([elected.release(), closing]);
      await using second = await next;
      expect((await alice.state.holders('leader')).holders).toMatchObject([{ value: 'second', fence: second.fence }]);
    });
  });

  describe('tickets', () => {
    const setPolicy = (kind: string, terms = {}) =>
      swarm.operator.tickets.setPolicy({
        ...{ name: kind, kinds: [kind], requesters: [idOf(alice)], executors: [idOf(alice)] },
        ...{ approvers: [{ id: idOf(bob) }], rule: 1, ...terms },
      });
    const protect = (kind: string, effect: (cents: number) => string, approve: boolean) =>
      requireApproval(effect, {
        ...{ kind, key: 'invoice-17', cost: 0, swarm: alice, store: swarm.store },
        onWaiting: (ticket: Ticket) => bob.tickets.vote(ticket, approve, { reason: 'checked' }),
      });

    it('an approved function runs once, and its receipt verifies', async () => {
      await setPolicy('pay');
      const effect = jest.fn((cents: number) => `paid ${cents}`);
      const pay = protect('pay', effect, true);
      const { ticket, result } = await pay.run(1999);
      expect([result, await pay(1999)]).toEqual(['paid 1999', 'paid 1999']);
      expect(effect).toHaveBeenCalledTimes(1);
      const verdict = verifyReceipt(await alice.tickets.receipt(ticket.id), ...trust());
      expect(verdict).toMatchObject({ holds: true, ticket: { state: 'done' } });
    });

    it('a rejected function does not run', async () => {
      await setPolicy('refund');
      const effect = jest.fn(() => 'refunded');
      await expectCode(protect('refund', effect, false)(5), 'REJECTED');
      expect(effect).not.toHaveBeenCalled();
    });

    it.each([
      ['unsure', new Error('timeout')],
      ['no_effect', new EffectError('no_effect', 'account closed')],
    ])('an effect that throws leaves its ticket %s', async (state, error) => {
      await setPolicy(state, { rule: 0 });
      const ticket = await alice.tickets.request({ kind: state, key: 'k', arguments: 1 });
      const effect = jest.fn(() => Promise.reject(error));
      const run = withTicket(alice, { kind: state, store: swarm.store }, effect);
      await Promise.allSettled([run(ticket.id, 1), run(ticket.id, 1)]);
      expect(effect).toHaveBeenCalledTimes(1);
      expect(await alice.tickets.get(ticket.id)).toMatchObject({ state });
    });

    it('a ticket without votes lapses after its life', async () => {
      await setPolicy('brief', { life_ms: 1_000 });
      const waiting = alice.tickets.wait(await alice.tickets.request({ kind: 'brief', key: 'k', arguments: 1 }));
      await swarm.advance(1_000);
      expect(await waiting).toMatchObject({ state: 'lapsed' });
    });

    it('only an operator sets a policy, and only an approver votes', async () => {
      const terms = { name: 'own', kinds: ['own'], requesters: 'anybody', executors: [idOf(alice)], rule: 0 } as const;
      await expectCode(alice.tickets.setPolicy(terms), 'NOT_PERMITTED');
      await expectCode(alice.tickets.request({ kind: 'own', key: 'k', arguments: 1 }), 'NO_POLICY');
      await setPolicy('guarded');
      const ticket = await alice.tickets.request({ kind: 'guarded', key: 'k', arguments: 1 });
      await expectCode(alice.tickets.vote(ticket, true), 'NOT_PERMITTED');
    });
  });

  describe('decisions', () => {
    it('a certificate verifies, and keeps the exact text', async () => {
      const text = '{"id":12345678901234567890}';
      const { certificate, proposalId } = await alice.decide(new JsonText(text));
      expect(verifyDecision(certificate, ...trust())).toMatchObject({ holds: true, value_text: text });
      expect(verifyDecision({ ...certificate, sequence: certificate.sequence + 1 }, ...trust()).holds).toBe(false);
      expect(await until('the decision', () => bob.decision(proposalId))).toMatchObject({ valueText: text });
    });

    it("an admitted client's certificate names that client", async () => {
      const client = await swarm.connect({ name: 'planner', role: 'proposer' });
      const { certificate } = await client.decide('plan');
      expect(verifyDecision(certificate, ...trust())).toMatchObject({ holds: true, proposer: idOf(client) });
    });

    it('a watch yields a later decision', async () => {
      const { sequence } = await alice.decide('before');
      const proposalId = await alice.propose('after');
      const ids: string[] = [];
      for await (const { decisions } of bob.watch({ after: sequence })) {
        ids.push(...decisions.map((decision) => decision.proposal_id));
        if (ids.includes(proposalId)) break;
      }
      expect(ids).toContain(proposalId);
    });
  });

  describe('a restricted client', () => {
    it('uses its own keys, and learns nothing else', async () => {
      const client = await swarm.connect({ name: 'tenant', role: 'restricted' });
      const own = `~${idOf(client)}/note`;
      const after = await alice.state.put('secret', '');
      await client.state.put(own, 'mine');
      expect((await client.state.list('')).entries).toMatchObject([{ key: own }]);
      expect(await take(1, client.state.watch('', { after: after - 1 }))).toMatchObject([{ key: own }]);
      await expectCode(client.state.get('secret'), 'NOT_PERMITTED');
      await expectCode(client.state.get('secret', { read: 'any' }), 'NOT_PERMITTED');
      await expectCode(client.state.put('secret', ''), 'NOT_PERMITTED');
      await expect(client.call('get_history')).rejects.toMatchObject({ code: 'FORBIDDEN' });
    });
  });

  describe('errors', () => {
    it('an invalid field and an unknown proposal are refused', async () => {
      const { proposalId } = await alice.decide(null);
      const unknown = alice.decision(proposalId.replace(/\d+$/, '1'));
      await expect(unknown).rejects.toBeInstanceOf(RefusedRequest);
      await expect(unknown).rejects.toMatchObject({ status: 404, code: 'UNKNOWN_PROPOSAL' });
      await expect(alice.call('list_keys', { prefix: '', limit: -1 })).rejects.toMatchObject({ code: 'INVALID_FIELD' });
    });

    it('an aborted call rejects with the reason, and a closed client rejects calls', async () => {
      const client = await swarm.connect();
      const reason = new Error('stop');
      await expect(client.state.put('aborted', '', { signal: AbortSignal.abort(reason) })).rejects.toBe(reason);
      await client.close();
      await expect(client.state.get('aborted')).rejects.toThrow('the client is closed');
    });
  });
}
