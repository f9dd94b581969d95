import { setImmediate as nextTurn } from 'node:timers/promises';
import { ATTESTED_ENVELOPES_MAX } from '@concordat/api';
import { nodeId } from '@concordat/protocol';
import { ATTEST_WAIT_MS, AttestationGroups } from './attestation-groups';

const PEER = nodeId('n2');
const OPEN = 'open';

function createGroups(isBusy = true) {
  const messages: { envelopes: readonly string[]; resolve: (value: unknown) => void; reject: () => void }[] = [];
  const groups = new AttestationGroups(
    (_, envelopes) => new Promise((resolve, reject) => messages.push({ envelopes, resolve, reject })),
    () => isBusy,
  );
  const outcomes: Record<string, unknown> = {};
  return {
    groups,
    messages,
    outcomes,
    sent: () => messages.map(({ envelopes }) => envelopes.join('')),
    request(envelopes: Iterable<string>, isEarly = true) {
      for (const envelope of envelopes) {
        outcomes[envelope] = OPEN;
        void groups.request(PEER, envelope, isEarly).then((outcome) => (outcomes[envelope] = outcome));
      }
    },
    async respond(index: number, response: unknown) {
      messages[index]?.resolve(response);
      await nextTurn();
    },
  };
}

const signed = (signature: string) => ({ node_id: PEER, signature });

describe("the requests for one member's attestations", () => {
  it('are sent at once if none is open, and otherwise together after the response', async () => {
    const { request, respond, sent, outcomes } = createGroups();
    request('abc');
    await nextTurn();
    expect(sent()).toEqual(['a']);
    await respond(0, { signatures: ['A'] });
    await respond(1, { signatures: ['B', 'C'] });
    request('d');
    expect(sent()).toEqual(['a', 'bc', 'd']);
    expect(outcomes).toEqual({ a: signed('A'), b: signed('B'), c: signed('C'), d: OPEN });
  });

  it('are repeated for the envelopes that the member has not executed yet', async () => {
    const { request, respond, sent, outcomes } = createGroups();
    request('ab', false);
    await nextTurn();
    request('c');
    await respond(0, { signatures: [null, 'B'] });
    expect(sent()).toEqual(['ab', 'ac']);
    expect(outcomes).toEqual({ a: OPEN, b: signed('B'), c: OPEN });
  });

  it('of an idle member do not wait for a response', async () => {
    const { request, sent } = createGroups(false);
    request('abc');
    await nextTurn();
    expect(sent()).toEqual(['a', 'bc']);
  });

  it('are not repeated after their deadline, although the member signs others', async () => {
    const { request, respond, sent, outcomes } = createGroups();
    request('ab', false);
    await nextTurn();
    const now = jest.spyOn(performance, 'now').mockReturnValue(performance.now() + ATTEST_WAIT_MS);
    await respond(0, { signatures: ['', null] });
    now.mockRestore();
    expect(sent()).toEqual(['ab']);
    expect(outcomes).toStrictEqual({ a: signed(''), b: undefined });
  });

  it('do not wait behind an envelope that is never executed, once their own is', async () => {
    const { groups, request, sent } = createGroups();
    request('abc');
    groups.onExecuted(PEER, 'a');
    await nextTurn();
    expect(sent()).toEqual(['a']);
    groups.onExecuted(PEER, 'b');
    await nextTurn();
    expect(sent()).toEqual(['a', 'bc']);
  });

  it.each([null, 'text', {}, { signatures: 'AB' }, { signatures: [] }, { signatures: [null, 7] }])(
    'end without an attestation after the response %j',
    async (response) => {
      const { request, respond, sent, outcomes } = createGroups();
      request('ab', false);
      await nextTurn();
      await respond(0, response);
      expect(sent()).toEqual(['ab']);
      expect(outcomes).toStrictEqual({ a: undefined, b: undefined });
    },
  );

  it('continue after a message has failed', async () => {
    const { request, messages, sent, outcomes } = createGroups();
    request('ab');
    messages[0]?.reject();
    await nextTurn();
    expect(sent()).toEqual(['a', 'b']);
    expect(outcomes).toStrictEqual({ a: undefined, b: OPEN });
  });

  it.each([true, false])('are divided into messages that a member accepts (early: %s)', async (isEarly) => {
    const { request, messages } = createGroups();
    request(
      Array.from({ length: 2 * ATTESTED_ENVELOPES_MAX + 1 }, (_, index) => String(index)),
      isEarly,
    );
    await nextTurn();
    const sizes = messages.map(({ envelopes }) => envelopes.length).sort((a, b) => a - b);
    expect(sizes).toEqual([1, ATTESTED_ENVELOPES_MAX, ATTESTED_ENVELOPES_MAX]);
  });
});
