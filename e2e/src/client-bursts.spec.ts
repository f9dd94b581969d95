import { connect } from '@concordat/client';
import { verifyDecision } from '@concordat/client/verify';
import { verifierPrimitives } from '@concordat/crypto';
import { genesisToJson } from '@concordat/protocol';
import { Swarm } from './testing/swarm';

describe.each(['pbft', 'hotstuff'] as const)(
  'a client that submits more proposals at once than its in-flight limit, with %s',
  (engine) => {
    let swarm: Swarm;
    beforeAll(async () => {
      swarm = await Swarm.start({ engine });
    });
    afterAll(() => swarm.stop());

    it.each([
      { way: 'HTTP', signed: true, count: 5_000 },
      { way: 'NATS', signed: true, count: 5_000 },
      { way: 'HTTP', signed: false, count: 400 },
      { way: 'NATS', signed: false, count: 400 },
    ])(
      'gets all $count proposals decided over $way (signed by the client: $signed)',
      async ({ way, signed, count }) => {
        const { genesis } = swarm;
        const servers = way === 'HTTP' ? swarm.members.map(({ url }) => url) : swarm.nats.url;
        const agent = await connect({
          servers,
          swarm: genesis.swarm,
          ...(signed ? { genesis: genesisToJson(genesis) } : { unverified: true }),
        });
        const asked = jest.spyOn(agent, 'call');
        const values = Array.from({ length: count }, (_, n) => n);
        const decisions = await Promise.all(values.map((n) => agent.decide(n, { timeoutMs: 60_000 }))).finally(() =>
          agent.close(),
        );
        expect(decisions.map(({ value }) => value)).toEqual(values);
        expect(new Set(decisions.map(({ proposalId }) => proposalId)).size).toBe(count);
        // Each response included its certificate, so the client made no additional request.
        expect(asked).not.toHaveBeenCalled();
        for (const { certificate, value } of decisions.filter((_, n) => n % 97 === 0))
          expect(verifyDecision(certificate, genesis, verifierPrimitives('ed25519'))).toMatchObject({
            holds: true,
            decided_value: value,
          });
      },
    );
  },
);
