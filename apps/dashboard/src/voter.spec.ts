import { actionDigest, StateError } from '@concordat/client/browser-client';
import {
  asciiBytes,
  createEpochTable,
  decodeEnvelope,
  fromBase64Url,
  genesisToJson,
  nodeId,
  portableHash,
  wireLimits,
  ZERO_DIGEST,
} from '@concordat/protocol';
import { readStateRequest } from '@concordat/shared-state';
import { type ask, Refused } from './feed/requests';
import { shownAction } from './model/shown-action';
import { askedTicket, PAYMENT } from './testing/tickets';
import { failureText, problemWith, openVoter } from './voter';

const SALT = 'sixteen letters or more';
const SEED = new Uint8Array(32).fill(7);
const members = ['n0', 'n1', 'n2', 'n3'].map((name) => ({
  nodeId: nodeId(name),
  publicKey: portableHash(asciiBytes(name)),
}));
const table = createEpochTable({ members });
const hidden = askedTicket({ arguments: null, digest: actionDigest({ ...PAYMENT, salt: SALT }) });

/** Returns a fake server that records the votes that it receives, and requires a proposer's token for them. */
function server() {
  const sent: unknown[] = [];
  const askServer = (name: string, { envelope = '' }: { readonly envelope?: string }): Promise<unknown> => {
    if (name === 'get_page_trust')
      return Promise.resolve({ genesis: genesisToJson({ swarm: 'test', random: ZERO_DIGEST, table }) });
    const { requests } = decodeEnvelope(portableHash, fromBase64Url(envelope), wireLimits(table));
    sent.push(...requests.map(({ value }) => readStateRequest(value)));
    return Promise.reject(new Refused(403, 'it takes a proposer', 'FORBIDDEN'));
  };
  return { sent, askServer: askServer as typeof ask };
}

describe('a vote on a ticket from the browser', () => {
  it.each([
    ['arguments', { arguments: '{"amount":9,"invoice":17}' }, { arguments: { amount: 9, invoice: 17 } }],
    ['kind', { kind: 'look' }, { kind: 'look' }],
    ['resource', { resource: 'sandbox' }, { resource: 'sandbox' }],
  ])(
    'is signed over the action shown to the user, so a lying server cannot get another action approved (falsified field: %s)',
    async (_, told, shown) => {
      const { sent, askServer } = server();
      const voter = await openVoter(askServer, SEED);
      const failure = await voter
        .vote(shownAction(askedTicket({ ...told, cost_max: 9 })), true, 'it is due')
        .catch(failureText);
      expect(sent[0]).toEqual({
        ...{ op: 'vote', ticket: 5, digest: actionDigest({ ...PAYMENT, ...shown }), cost_max: 9 },
        ...{ approve: true, reason: 'it is due', as: expect.any(Object) as object },
      });
      expect(failure).toContain('not counted: it needs an access token with the proposer role');
    },
  );

  it('uses the same client id for the same key, and a different id for another key', async () => {
    const seeds = [SEED, SEED, new Uint8Array(32)];
    const [first, again, other] = await Promise.all(seeds.map((seed) => openVoter(server().askServer, seed)));
    expect([again?.id === first?.id, other?.id === first?.id]).toEqual([true, false]);
  });

  it('is not sent with a reason that is too long', async () => {
    const { sent, askServer } = server();
    const voter = await openVoter(askServer, SEED);
    const failure = await voter.vote(shownAction(askedTicket()), false, 'x'.repeat(513)).catch(failureText);
    expect([failure, sent]).toEqual([expect.stringMatching(/not counted: reason.* 512 /), []]);
  });

  it('is reported as unconfirmed and safe to resend if its outcome is unknown', () => {
    const doubt = new StateError('UNKNOWN_OUTCOME', '', { cause: new Error('no answer') });
    expect(failureText(doubt)).toBe(
      'Members have not confirmed your vote. You can safely send it again: it counts only once. (no answer)',
    );
  });
});

describe("the dashboard's check of an action before the user votes on its ticket", () => {
  const DIFFERS = expect.stringContaining('not the requested action') as string;

  it.each([
    ['reordered fields', '{ "invoice": 17,\n"amount": 90.0 }', SALT, undefined],
    ['another amount', '{"amount":9000,"invoice":17}', SALT, DIFFERS],
    ['another salt', '{"amount":90,"invoice":17}', `${SALT}!`, DIFFERS],
    ['no salt', '{"amount":90,"invoice":17}', '', DIFFERS],
    ['a short salt', '{"amount":90,"invoice":17}', 'x', 'salt: must be text of 16 characters or more.'],
    ['a number out of range', '{"amount":1e400}', SALT, expect.stringContaining('arguments.amount') as string],
    ['invalid JSON', '{amount', SALT, 'The arguments are not valid JSON.'],
  ])(
    'accepts pasted arguments only if they are well-formed and match the hash in the ticket (input has %s)',
    (_, text, salt, fault) => {
      expect(problemWith(shownAction(hidden, { text, salt }), hidden.digest)).toEqual(fault);
    },
  );

  it("compares the arguments stored in the ticket with the ticket's hash of the action", () => {
    const { digest } = askedTicket();
    expect(problemWith(shownAction(askedTicket()), digest)).toBeUndefined();
    expect(problemWith(shownAction(askedTicket({ arguments: '{}' })), digest)).toEqual(DIFFERS);
  });
});
