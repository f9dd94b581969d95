import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connectBus } from '@concordat/nats';
import { subjectsOf } from '@concordat/protocol';
import { until } from '@concordat/until';
import { Changes } from './testing/changes';
import { concordat } from './testing/command-line';
import { Swarm, type MemberProcess } from './testing/swarm';
import { REQUEST_TIMEOUT_MS } from './testing/timeouts';

/** The timeout for key generation. Each member needs seconds of computation, and longer on a busy machine. */
const KEY_DEADLINE_MS = 120_000;
/**
 * Enough time for three key operations: generating a key, recovering a share of it, and generating the next epoch's
 * key.
 */
const TEST_TIMEOUT_MS = 4 * KEY_DEADLINE_MS;

describe('a swarm with a threshold signing key from distributed key generation', () => {
  let swarm: Swarm;
  const file = (name: string): string => join(swarm.folder, name);

  beforeAll(async () => {
    swarm = await Swarm.start({ thresholdKey: true, checkpointInterval: 8 });
  });

  afterAll(() => swarm.stop());

  const keyOf = (member: MemberProcess, epoch: number): Promise<Record<string, unknown>> =>
    until(
      `${member.name} knows the key of epoch ${String(epoch)}`,
      async () => {
        const { status, body } = await member.get('/api/v1/cluster/key');
        return status === 200 && body['epoch'] === epoch ? body : undefined;
      },
      KEY_DEADLINE_MS,
    );

  /**
   * Polls a member for a decision's compact certificate. The certificate is available once this member and enough other
   * members have their shares of the swarm key.
   */
  const compactOf = (member: MemberProcess, id: unknown): Promise<Record<string, unknown>> =>
    until(
      `a certificate from ${member.name}`,
      async () => {
        const { status, body } = await member.get(`/api/v1/consensus/${encodeURIComponent(String(id))}/certificate`);
        return status === 200 ? body : undefined;
      },
      KEY_DEADLINE_MS,
    );

  async function verify(certificate: unknown, key: unknown, epochs: readonly string[] = []): Promise<number> {
    writeFileSync(
      file('certificate.json'),
      typeof certificate === 'string' ? certificate : JSON.stringify(certificate),
    );
    writeFileSync(file('key.json'), JSON.stringify(key));
    const trusted = ['--genesis', file('genesis.json'), '--swarm-key', file('key.json'), ...epochs];
    return (await concordat('verify', file('certificate.json'), ...trusted)).exitCode;
  }

  /**
   * Asserts that a validator can verify which member made a partial signature, although the validator has no share of
   * the swarm key.
   */
  async function judgesParts(member: MemberProcess, certificate: Record<string, unknown>): Promise<void> {
    const validator = await swarm.startValidator();
    const bus = await connectBus({ url: swarm.nats.url, name: 'asking' });
    const { sequence, batch_digest } = certificate;
    const question = { epoch: 0, sequence, what: 'decision' };
    const payload = new TextEncoder().encode(JSON.stringify(question));
    const subject = subjectsOf('e2e').api('cluster.sign', member.name);
    const reply = await until(`${member.name} has the decision and its share`, async () => {
      const response = await bus.request(subject, payload, { timeoutMs: REQUEST_TIMEOUT_MS });
      return !('error' in (JSON.parse(Buffer.from(response.bytes).toString()) as object)) && response;
    }).finally(() => bus.close());
    const part = { ...(JSON.parse(Buffer.from(reply.bytes).toString()) as object), ...question, batch_digest };
    for (const at of [validator, member]) {
      const path = '/api/v1/validate/threshold-share';
      expect((await at.post(path, part)).body).toMatchObject({ verdict: 'valid', details: { node_id: member.name } });
      expect((await at.post(path, { ...part, node_id: 'node-0' })).body).toMatchObject({ verdict: 'invalid' });
    }
    await validator.end('SIGTERM');
  }

  it(
    'generates the key and signs with it despite member crashes, and generates a new key after a member joins',
    async () => {
      const [first, second, third] = [0, 1, 2].map((index) => swarm.member(index)) as [
        MemberProcess,
        MemberProcess,
        MemberProcess,
      ];
      // Restart one of the two members that contribute (deal) first to key generation. Key generation must still
      // finish: either that member resends the same dealing, or another member deals instead.
      await second.end('SIGKILL');
      second.start();
      const key = await keyOf(first, 0);
      // Wait until the restarted member is healthy before proposing. Otherwise the member might skip the decision by
      // state transfer, and could then not sign the decision.
      await second.healthy();
      const { proposal_id: id } = await first.decide({ action: 'export' });
      await third.end('SIGKILL');
      const certificate = await compactOf(first, id);
      expect(await verify(certificate, key)).toBe(0);
      await judgesParts(second, certificate);
      const text = JSON.stringify(certificate);
      const at = text.indexOf('"signature":"') + 60;
      const changed = text.slice(0, at) + (text[at] === 'A' ? 'B' : 'A') + text.slice(at + 1);
      expect(await verify(changed, key)).toBe(1);
      const stable = await until(
        'a checkpoint under the key',
        async () => {
          await first.decide('one more');
          const { status, body } = await first.get('/api/v1/cluster/checkpoint');
          return status === 200 ? body : undefined;
        },
        KEY_DEADLINE_MS,
      );
      expect(await verify(stable, key)).toBe(0);
      // The member does not store its share on disk. It recovers the share from the dealings in the log.
      third.start();
      await third.healthy();
      expect((await compactOf(third, id))['signature']).toBe(certificate['signature']);

      const joining = await swarm.add('node-4');
      joining.start();
      await until('node-4 follows', async () => {
        const { body } = await joining.get('/api/v1/health');
        return body['status'] === 'partitioned' ? undefined : true;
      });
      expect((await new Changes(swarm).join(first, joining)).body).toMatchObject({ status: 'effective' });
      const next = await keyOf(joining, 1);
      expect(next['public_key']).not.toBe(key['public_key']);
      const epochs = ['--epochs', file('epochs.json')];
      const trusted = ['--genesis', file('genesis.json'), '--server', joining.url];
      expect(await concordat('audit', 'epochs', ...trusted, '--out', file('epochs.json'))).toMatchObject({
        exitCode: 0,
      });
      // Request a certificate for an old decision under the new key, from a member that joined after that decision.
      const later = await compactOf(joining, id);
      expect(later).toMatchObject({ epoch: 0, key_epoch: 1, sequence: certificate['sequence'] });
      expect(await verify(later, next, epochs)).toBe(0);
      expect(await verify(later, key, epochs)).toBe(4);
      expect(await verify(later, next)).toBe(4);
      expect(swarm.members.flatMap(({ unexpectedExits }) => unexpectedExits)).toEqual([]);
    },
    TEST_TIMEOUT_MS,
  );
});
