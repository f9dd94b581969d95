import { randomUUID } from 'node:crypto';
import type { SwarmClient } from '@concordat/client';
import { createClientSigner, nativeHash, signatureSuite } from '@concordat/crypto';
import { clientId, toBase64Url } from '@concordat/protocol';
import { delegationBytes, QUOTA_NAMES } from '@concordat/shared-state';
import { type Agent, envelopeOf, PartySwarm } from './party-swarm';

type Resource = (typeof QUOTA_NAMES)[number];

/** Without quotas, this many attempts would use up the whole swarm's bytes, keys, leases or records. */
const ATTEMPTS_MAX = 1024;
const VALUE = 'x'.repeat(20_000);

let parties: PartySwarm;
let operator: SwarmClient;
let others: readonly Agent[];

/** Sends a request with a new session key, which needs a record in the client table. */
async function openSession({ signer, proofFor }: Agent): Promise<void> {
  const suite = signatureSuite('ed25519');
  const session = createClientSigner({
    suite,
    privateKey: suite.generate().privateKey,
    hash: nativeHash,
    swarmId: parties.id,
  });
  const signature = toBase64Url(signer.sign(delegationBytes(parties.id, clientId(nativeHash, session.publicKey))));
  const request = envelopeOf(session, { op: 'tick', as: { key: toBase64Url(signer.publicKey), signature } });
  const member = parties.swarm.member(0);
  const { status, body } = await member.post('/api/v1/state/submit', request, {
    authorization: `Bearer ${proofFor(member.name)}`,
  });
  if (status !== 200) throw Object.assign(new Error(), body['error']);
}

/** Takes some more of each resource. */
const TAKE: Readonly<Record<Resource, (agent: Agent) => Promise<unknown>>> = {
  bytes: ({ id, client }) => client.state.put(`~${id}/${randomUUID()}`, VALUE),
  keys: ({ id, client }) => client.state.put(`~${id}/${randomUUID()}`, ''),
  leases: ({ client }) => client.state.grant(600_000),
  tickets: ({ client }) => client.tickets.request({ kind: 'pay', key: randomUUID(), arguments: {} }),
  records: openSession,
};

async function exhaust(agent: Agent, resource: Resource): Promise<void> {
  for (let attempts = 0; attempts < ATTEMPTS_MAX; attempts++) await TAKE[resource](agent);
}

beforeAll(async () => {
  parties = await PartySwarm.start({ clientsMax: ATTEMPTS_MAX });
  operator = await parties.connect();
  await operator.state.setLimits({ bytes: 8_000_000, keys: ATTEMPTS_MAX, leases: ATTEMPTS_MAX });
  await operator.tickets.setPolicy({ name: 'pay', kinds: ['pay'], requesters: 'anybody', rule: 0, executors: [] });
  // The swarm's limit on open tickets is fixed, so only a smaller share keeps the test short.
  await operator.clients.setShare('node-1', { tickets: 100 });
  others = [await parties.admit('node-0', 'foreign'), await parties.admit('node-1', 'colleague')];
});
afterAll(() => parties.stop());

it.each(QUOTA_NAMES)(
  'other agents work while a restricted agent exhausts its default quota of %s',
  async (resource) => {
    const greedy = await parties.admit('node-1', `takes-${resource}`);
    const refusal = {
      code: resource === 'records' ? 'POOL_FULL' : 'STATE_FULL',
      message: expect.stringMatching(new RegExp(`^(?=.*node-1/takes-${resource})(?=.* '?${resource})`)) as unknown,
    };
    await expect(exhaust(greedy, resource)).rejects.toMatchObject(refusal);

    for (const other of others)
      for (const take of Object.values(TAKE))
        await Promise.all([expect(TAKE[resource](greedy)).rejects.toMatchObject(refusal), take(other)]);
  },
);
