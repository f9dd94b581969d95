import type { KeyProgress } from '@concordat/modules';
import 'reflect-metadata';
import { digest, nodeId, sequence } from '@concordat/protocol';
import { type NestFastifyApplication } from '@nestjs/platform-fastify';
import { type SwarmSignature, type SwarmStatement } from '../swarm-key/swarm-keys';
import { FakeMember } from '../testing/fake-member';
import { httpAppOf } from '../testing/http-app-of';
import { SwarmKeyApi } from './swarm-key-api';

type Body = Record<string, unknown> & { readonly error?: { code: string; details?: unknown } };
const SIGNATURE = new Uint8Array(96).fill(5);
const CHECKPOINTS = [8, 16].map((at) => ({
  sequence: sequence(at),
  content: { stateDigest: digest('a'.repeat(64)), boundary: sequence(0), nextTableHash: digest('0'.repeat(64)) },
}));

describe('the threshold key REST API', () => {
  let member: FakeMember;
  let app: NestFastifyApplication;
  let asked: SwarmStatement[];
  let answers: (SwarmSignature | undefined)[];

  /** Gives the member a swarm key. `certified` sets whether the key's certificate is in the log. */
  const share = (certified: boolean): void => {
    const certificate = { publicKey: new Uint8Array(48), transcript: new Uint8Array(64), claims: [] };
    const progress = { dealings: [], certificate: certified ? certificate : undefined } as unknown as KeyProgress;
    member.swarmKeys = {
      progress,
      publicShares: certified ? { publicShares: [SIGNATURE], dealings: [{ dealer: 2, digest: SIGNATURE }] } : undefined,
      checkpoints: CHECKPOINTS,
      partOf: (epoch) => (epoch === 0 && certified ? SIGNATURE : undefined),
      sign(statement) {
        asked.push(statement);
        return Promise.resolve(answers.shift());
      },
    };
  };

  beforeEach(async () => {
    member = new FakeMember();
    asked = [];
    answers = [];
    app = await httpAppOf(member);
  });
  afterEach(() => app.close());

  async function get(path: string): Promise<{ status: number; body: Body }> {
    const response = await app.inject({ method: 'GET', url: `/api/v1/${path}` });
    return { status: response.statusCode, body: response.json<Body>() };
  }
  async function decided(): Promise<string> {
    const payload = JSON.stringify({ value: 1 });
    const headers = { 'content-type': 'application/json' };
    const answer = await app.inject({ method: 'POST', url: '/api/v1/propose?wait=true', payload, headers });
    return answer.json<{ proposal_id: string }>().proposal_id;
  }

  it.each(['cluster/key', 'cluster/shares', 'cluster/checkpoint', 'consensus/n1:2:1/certificate'])(
    '%s returns 404 without a threshold key, and 503 during key generation',
    async (path) => {
      await decided();
      expect(await get(path)).toMatchObject({ status: 404, body: { error: { code: 'NO_SWARM_KEY' } } });
      share(false);
      expect(await get(path)).toMatchObject({
        status: 503,
        body: { error: { code: 'SWARM_KEY_NOT_MADE', details: { epoch: 0, dealings: 0, need: 2 } } },
      });
    },
  );

  it('returns the public key and a threshold-signed decision certificate', async () => {
    share(true);
    const id = await decided();
    expect((await get('cluster/key')).body).toMatchObject({ format: 'concordat.swarm-key.v1', epoch: 0, claims: [] });
    answers = [{ epoch: 3, signature: SIGNATURE }];
    const { status, body } = await get(`consensus/${id}/certificate`);
    expect(status).toBe(200);
    expect(body).toMatchObject({ format: 'concordat.compact-decision.v1', proposal_id: id, epoch: 0, key_epoch: 3 });
    expect(asked).toEqual([{ what: 'decision', sequence: 1, batchDigest: body['batch_digest'] }]);
  });

  it('returns the public shares that verify partial signatures', async () => {
    share(true);
    const bytes = Buffer.from(SIGNATURE).toString('base64url');
    expect((await get('cluster/shares')).body).toMatchObject({
      format: 'concordat.swarm-shares.v1',
      dealings: [{ node_id: 'n1', digest: bytes }],
      public_shares: [bytes],
    });
  });

  it('responds to a certificate request with 503 and the signers so far if too few members signed, or 404 for an unknown proposal', async () => {
    share(true);
    const id = await decided();
    answers = [{ epoch: 0, have: 1, need: 3, from: [nodeId('n1')] }];
    const few = { code: 'TOO_FEW_PARTS', details: { have: 1, need: 3, signed_by: ['n1'] } };
    expect(await get(`consensus/${id}/certificate`)).toMatchObject({ status: 503, body: { error: few } });
    expect(await get('consensus/n1:2:99/certificate')).toMatchObject({ status: 404 });
  });

  it('falls back to the previous checkpoint when too few members sign the latest one', async () => {
    share(true);
    answers = [
      { epoch: 0, have: 1, need: 3, from: [] },
      { epoch: 0, signature: SIGNATURE },
    ];
    expect((await get('cluster/checkpoint')).body).toMatchObject({ sequence: 8, state_digest: 'a'.repeat(64) });
    expect(asked.map((statement) => statement.sequence)).toEqual([16, 8]);
  });

  it("returns the member's signature share only for a decision or stable checkpoint that the member has stored", async () => {
    share(true);
    await decided();
    const api = new SwarmKeyApi(member);
    const part = { node_id: 'n1', signature: Buffer.from(SIGNATURE).toString('base64url') };
    expect(await api.part({ epoch: 0, sequence: 1, what: 'decision' })).toEqual(part);
    expect(await api.part({ epoch: 0, sequence: 8, what: 'checkpoint' })).toEqual(part);
    await expect(api.part({ epoch: 0, sequence: 2, what: 'decision' })).rejects.toThrow('no batch at sequence 2');
    await expect(api.part({ epoch: 0, sequence: 9, what: 'checkpoint' })).rejects.toThrow('no stable checkpoint');
    await expect(api.part({ epoch: 1, sequence: 1, what: 'decision' })).rejects.toThrow('no share of the swarm key');
  });

  it('rejects client proposals in the key generation category', async () => {
    const payload = JSON.stringify({ value: 1, category: 'swarm_key' });
    const headers = { 'content-type': 'application/json' };
    const answer = await app.inject({ method: 'POST', url: '/api/v1/propose', payload, headers });
    expect(answer.statusCode).toBe(400);
    expect(answer.json<Body>()).toMatchObject({ error: { code: 'INVALID_FIELD', details: [{ field: 'category' }] } });
  });
});
