import { connect } from '@concordat/client';
import type { verifyDecision } from '@concordat/client/verify';
import { nativeHash, signatureSuite, verifierPrimitives } from '@concordat/crypto';
import { clientId, genesisToJson } from '@concordat/protocol';
import { Swarm } from '../src/testing/swarm';
import { clientOf, RELEASES } from './builds';

const { privateKey, publicKey } = signatureSuite('ed25519').generate();

let swarm: Swarm;
beforeAll(async () => (swarm = await Swarm.start()));
afterAll(() => swarm.stop());

// A release refuses to parse a member table of a newer protocol (Spec §7.10), so it gets the parsed genesis.
it.each(RELEASES.slice(-2))('the verifier of $version accepts the certificate of a session key', async (release) => {
  const released = clientOf(release) as unknown as { readonly verifyDecision: typeof verifyDecision };
  const client = await connect({ servers: swarm.member(0).url, genesis: genesisToJson(swarm.genesis), privateKey });
  const { certificate, proposalId } = await client
    .decide('pay', { metadata: { invoice: 7 } })
    .finally(() => client.close());
  const proposer = clientId(nativeHash, publicKey);
  expect(proposalId).not.toContain(proposer);
  expect(released.verifyDecision(certificate, swarm.genesis, verifierPrimitives('ed25519'))).toMatchObject({
    holds: true,
    decided_value: 'pay',
    proposer,
    metadata: { invoice: 7 },
  });
});
