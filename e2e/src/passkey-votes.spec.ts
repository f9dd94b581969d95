import { join } from 'node:path';
import type { SwarmClient } from '@concordat/client';
import { ZERO_DIGEST } from '@concordat/protocol';
import type { PasskeyVote, SignedVote, Ticket } from '@concordat/shared-state';
import { seededSigner, SoftwarePasskey } from '@concordat/shared-state/testing';
import { PartySwarm } from './restricted/party-swarm';

const alice = new SoftwarePasskey('node-0', 'https://approve.example.com', seededSigner('alice'));
let parties: PartySwarm;
let party: SwarmClient;
let operator: SwarmClient;

beforeAll(async () => {
  parties = await PartySwarm.start();
  party = await parties.connect(join(parties.swarm.folder, 'node-0', 'key.json'));
  operator = await parties.connect();
  await party.clients.admit(alice.admission('alice'));
  const terms = { approvers: [{ id: alice.id }], rule: 1, executors: [operator.tickets.id!] };
  await operator.tickets.setPolicy({ name: 'pay', kinds: ['pay'], requesters: 'anybody', ...terms });
});
afterAll(() => parties.stop());

/** No public method relays a vote. The channel signs it as a state request, and accepts only an attested result. */
const relay = (vote: PasskeyVote): Promise<unknown> =>
  party.tickets['channel'].execute(vote, { startMs: performance.now(), timeoutMs: 20_000, signal: undefined });

const request = (key: string): Promise<Ticket> => operator.tickets.request({ kind: 'pay', key, arguments: {} });

function approvalOf({ id, revision, digest, cost_max }: Ticket): Omit<SignedVote, 'voter'> {
  return { ticket: id, revision, digest, cost_max, approve: true };
}

it("members reject each invalid assertion that the passkey's own party relays without a check", async () => {
  const other = await request('other');
  const fields = approvalOf(await request('wanted'));
  const valid = alice.vote(parties.id, fields);
  const invalid: [PasskeyVote, string][] = [
    [{ ...valid, ticket: other.id }, 'assertion_for_other_vote'],
    [alice.vote(ZERO_DIGEST, fields), 'assertion_for_other_vote'],
    [{ ...valid, approve: false }, 'assertion_for_other_vote'],
    [alice.vote(parties.id, fields, { clientData: { origin: 'https://example.com' } }), 'assertion_for_other_origin'],
    [alice.vote(parties.id, fields, { flags: 0x01 }), 'user_not_verified'],
  ];
  for (const [vote, reason] of invalid)
    await expect(relay(vote)).rejects.toMatchObject({ code: 'NOT_PERMITTED', reason });
  expect((await operator.tickets.get(fields.ticket)).votes).toEqual([]);

  expect(await relay(valid)).toMatchObject({ ticket: { state: 'granted', votes: [{ voter: alice.id }] } });
  await expect(relay(valid)).rejects.toMatchObject({ code: 'STALE_APPROVAL', reason: 'assertion_stale' });

  await party.clients.revoke(alice.id);
  const late = await request('late');
  await expect(relay(alice.vote(parties.id, approvalOf(late)))).rejects.toMatchObject({ code: 'NOT_ADMITTED' });
  for (const { id } of [other, late]) expect((await operator.tickets.get(id)).votes).toEqual([]);
});
