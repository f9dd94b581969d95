import type { CommittedDecision, NamedAggregate } from '@concordat/client/internal';
import { verifyDecision } from '@concordat/client/verify';
import { verifierPrimitives } from '@concordat/crypto';
import { Swarm } from './testing/swarm';
import { wholeSwarm } from './testing/swarm-checks';

describe('a PBFT swarm with BLS aggregate certificates', () => {
  let swarm: Swarm;
  afterEach(() => swarm.stop());

  it('certifies each decision with one signature, while a member is down and after it returns', async () => {
    swarm = await Swarm.start({ certificateForm: 'bls-aggregate', checkpointInterval: 4 });
    const primitives = verifierPrimitives('ed25519');
    const signersOf = async (value: unknown): Promise<readonly string[]> => {
      const { certificate } = await swarm.member(1).decide(value);
      const proof = verifyDecision(certificate, swarm.genesis, primitives);
      expect(proof).toMatchObject({ holds: true, decided_value: value });
      const { commits } = certificate as CommittedDecision;
      const { node_ids: signers, signature } = commits as NamedAggregate;
      const another = {
        node_ids: ['node-0', 'node-1', 'node-2', 'node-3'].filter((id) => id !== signers[0]),
        signature,
      };
      expect(verifyDecision({ ...(certificate as object), commits: another }, swarm.genesis, primitives)).toMatchObject(
        {
          holds: false,
          reason: expect.stringContaining('the aggregate signature is invalid') as string,
        },
      );
      return signers;
    };
    await signersOf('all are there');
    await swarm.member(3).end('SIGKILL');
    for (let at = 0; at < 10; at++)
      expect(await signersOf(`without node-3: ${String(at)}`)).toEqual(['node-0', 'node-1', 'node-2']);
    swarm.member(3).start();
    await wholeSwarm(swarm.member(3));
    await swarm.member(2).end('SIGKILL');
    expect(await signersOf('now it is needed')).toEqual(['node-0', 'node-1', 'node-3']);
  });
});
