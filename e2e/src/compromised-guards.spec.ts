import { encodeEvidence, type Evidence } from '@concordat/evidence';
import { signatureSuite } from '@concordat/crypto';
import { THREAT_KINDS, type GuardRole, type MemberCommand } from '@concordat/guards';
import { digest, epoch, memberIndex, sequence, toBase64Url, view } from '@concordat/protocol';
import { until } from '@concordat/until';
import { Load } from './testing/load';
import { type MemberProcess, Swarm } from './testing/swarm';
import { settledSequence } from './testing/swarm-checks';
import { CompromisedGuard } from './testing/compromised-guard';

/** The number of decisions for which each attack is observed. */
const DECISIONS = 200;

let thieves = 0;

/**
 * Returns forged evidence against a member. The messages in it are signed with a random key instead of the member's
 * signing key.
 */
function forgedProof(accused: number): Uint8Array {
  const { privateKey } = signatureSuite('ed25519').generate();
  const said = (letter: string) => ({
    statement: {
      ...{ kind: 'commit' as const, epoch: epoch(0), view: view(0), sequence: sequence(1) },
      ...{ sender: memberIndex(accused), digest: digest(letter.repeat(64)) },
    },
    signature: signatureSuite('ed25519').sign(privateKey, new Uint8Array(1)),
  });
  const evidence: Evidence = {
    kind: 'equivocation',
    accused: memberIndex(accused),
    first: said('a'),
    second: said('b'),
  };
  return encodeEvidence(evidence);
}

describe('a compromised guard (a non-voting monitoring service)', () => {
  let swarm: Swarm;
  /** The honest orchestrator. It trusts every guard, and takes every action that it is permitted to take. */
  let orchestrator: MemberProcess;
  let load: Load;

  beforeAll(async () => {
    swarm = await Swarm.start({ timeouts: 'production', checkpointInterval: 8 });
    orchestrator = await swarm.startGuard('orchestrator', { PROTECTION_LEVEL: 'maximum' });
  });
  beforeEach(() => {
    load = new Load(swarm.members, 1);
  });
  afterEach(() => load.stop());
  afterAll(() => swarm.stop());

  const names = (): string[] => swarm.members.map(({ name }) => name);

  /** Waits for more decisions. Fails if the swarm stops deciding, or if the attack had a lasting effect. */
  async function expectUnharmed(): Promise<void> {
    const before = load.acknowledged.length;
    await until('the swarm decides on', () => load.acknowledged.length >= before + DECISIONS);
    await load.stop();
    // All members must have the same history at the same sequence.
    await settledSequence(swarm);
    const states = await Promise.all(swarm.members.map((member) => member.get('/api/v1/cluster/status')));
    for (const { body } of states) {
      expect(body).toMatchObject({ epoch: 0, total_nodes: 4, byzantine_threshold: 1, quorum: 3, byzantine_nodes: 0 });
      expect((body['node_statuses'] as { isolated: boolean }[]).filter(({ isolated }) => isolated)).toEqual([]);
    }
  }

  const thiefOf = async (role: GuardRole): Promise<CompromisedGuard> =>
    CompromisedGuard.of(
      (await swarm.createGuard(role, {}, `stolen-${role}-${String(++thieves)}`)).identity,
      swarm.nats.url,
    );

  it('the incident-response service cannot split or stop the swarm, lower the quorum, or exclude an honest member from voting', async () => {
    const thief = await thiefOf('orchestrator');
    const [victim = '', alone = ''] = names();
    // Send the most harmful commands. Some commands go to only one member, because they do more harm when the other
    // members do not receive them.
    const long = { for_ms: 600_000 };
    const proof = toBase64Url(forgedProof(0));
    for (const node of names()) {
      expect(await thief.command(node, { kind: 'limit-clients', requests_per_second: 1, ...long })).toMatch(
        /at most 100 /,
      );
      expect(await thief.command(node, { kind: 'randomise-timeouts', percent: 100, ...long })).toMatch(/100 %/);
      const isolate: MemberCommand = { kind: 'approve-isolation', node_id: victim, proof };
      expect(await thief.command(node, isolate)).toMatch(/does not prove that .* misbehaved/);
      expect(await thief.command(node, { kind: 'approve-release', node_id: victim })).toMatch(/is not isolated/);
    }
    const leave = await until('a member accepts the command to leave its current view', async () => {
      const current = Number((await swarm.named(alone).get('/api/v1/health')).body['current_view']);
      const command: MemberCommand = { kind: 'view-change', epoch: 0, view: current };
      return (
        (await thief.command(alone, command)).includes(`requests a view change to leave view ${current}`) && command
      );
    });
    expect(await thief.command(alone, leave)).toMatch(/^REQUEST_REFUSED/);
    await expectUnharmed();
    await thief.close();
  });

  it.each<GuardRole>(['security-monitor', 'memory-logger'])(
    'cannot get a member excluded from voting with false threat reports, even at the strictest security setting (guard: %s)',
    async (role) => {
      const thief = await thiefOf(role);
      for (const [index, kind] of THREAT_KINDS.entries()) {
        const threat = {
          id: `t${String(index)}`,
          kind,
          level: 'critical',
          members: names(),
          reasons: ['because'],
        } as const;
        const now = { since: Date.now(), seen: Date.now(), over: false };
        thief.report({ ...threat, ...now, certainty: 'proven', proofs: ['a'.repeat(64)] });
      }
      await until('it was heard', async () => {
        const { body } = await orchestrator.get('/api/v1/protection');
        return (body['security'] as { threat_level: string }).threat_level === 'critical';
      });
      await expectUnharmed();
      await thief.close();
    },
  );

  it('forged evidence excludes no member from voting, and does not stop decisions', async () => {
    // The validator has no signing key. So any broker client can impersonate it by publishing on its subject.
    const thief = await thiefOf('memory-logger');
    for (const index of [0, 1, 2, 3]) thief.accuse(forgedProof(index));
    await expectUnharmed();
    await thief.close();
  });
});
