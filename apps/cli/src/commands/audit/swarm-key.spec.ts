import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { checkpointProof, compactDecision, swarmKeyToJson } from '@concordat/client/internal';
import { createBlsSigner, generateBlsKey, nativeHash, signatureSuite } from '@concordat/crypto';
import { openSwarmState } from '@concordat/local-swarm';
import {
  Committee,
  digest,
  memberIndex,
  sequence,
  swarmCheckpointBytes,
  swarmDecisionBytes,
  swarmId,
  swarmKeyClaimBytes,
  ZERO_DIGEST,
} from '@concordat/protocol';
import { EXIT, readMemberKey } from '@concordat/tooling';
import { FakeServer, temporaryFolder } from '@concordat/tooling/testing';
import { run } from '../../testing/captured';
import { decisionOf } from '../../testing/decision';

describe('concordat audit swarm-key (threshold key)', () => {
  const folder = temporaryFolder();
  const [keyFile, file] = [join(folder.path, 'key.json'), join(folder.path, 'signed.json')];
  const state = openSwarmState({ folder: join(folder.path, 'swarm'), swarm: 'local' });
  const trusted = ['--genesis', state.genesisFile];
  const keys = state.members.map((member) => readMemberKey(member.keyFile));
  const committee = new Committee(state.genesis.table, nativeHash);
  const swarm = swarmId(nativeHash, state.genesis);
  const domain = { swarmId: swarm, tableHash: committee.hash };
  const signer = createBlsSigner(generateBlsKey().privateKey);
  const shared = { publicKey: signer.publicKey, transcript: new Uint8Array(64).fill(1) };
  const claims = keys.map(({ privateKey }, index) => ({
    sender: memberIndex(index),
    signature: signatureSuite('ed25519').sign(privateKey, swarmKeyClaimBytes(domain, shared)),
  }));
  const key = swarmKeyToJson(committee, swarm, { ...shared, claims });
  const full = decisionOf(state.genesis, keys, { action: 'go' });
  const decisionBytes = swarmDecisionBytes(domain, sequence(full.sequence), digest(full.batch_digest));
  const compact = compactDecision(full, 0, signer.sign(decisionBytes));
  const at = {
    sequence: sequence(16),
    content: { stateDigest: digest('b'.repeat(64)), boundary: sequence(0), nextTableHash: ZERO_DIGEST },
  };
  const stable = checkpointProof(
    committee,
    swarm,
    at,
    signer.sign(swarmCheckpointBytes(domain, nativeHash, at.sequence, at.content)),
  );
  let answered: object = key;
  let server: FakeServer;

  beforeAll(async () => {
    const chain = { format: 'concordat.epochs.v1', swarm_id: swarm, changes: [] };
    server = await FakeServer.listen({
      'GET /api/v1/cluster/key': () => ({ body: answered }),
      'GET /api/v1/cluster/epochs': () => ({ body: chain }),
      'GET /api/v1/cluster/checkpoint': () => ({ body: stable }),
      [`GET /api/v1/consensus/${encodeURIComponent(full.proposal_id)}`]: () => ({
        body: { proposal_id: full.proposal_id, status: 'decided', certificate: full },
      }),
      [`GET /api/v1/consensus/${encodeURIComponent(full.proposal_id)}/certificate`]: () => ({ body: compact }),
    });
  });
  afterAll(async () => {
    await server.close();
    folder.remove();
  });

  it('saves the public key only if a quorum of members has signed it', async () => {
    answered = { ...key, claims: key.claims.slice(0, 2) };
    const refused = await run(['audit', 'swarm-key', ...trusted, '--server', server.url, '--out', keyFile]);
    expect([refused.exitCode, existsSync(keyFile)]).toEqual([EXIT.no, false]);
    expect(refused.err).toContain('the signers have a total weight of 2, which is below the quorum of 3');
    answered = key;
    const { exitCode, out } = await run(['audit', 'swarm-key', ...trusted, '--server', server.url, '--out', keyFile]);
    expect(exitCode).toBe(EXIT.done);
    expect(out).toContain('signed by   node-0, node-1, node-2, node-3');
    expect(JSON.parse(readFileSync(keyFile, 'utf8'))).toEqual(key);
  });

  it('exports a threshold-signed decision that verifies offline unless it is modified', async () => {
    writeFileSync(keyFile, JSON.stringify(key));
    const get = ['proposal', 'get', full.proposal_id, '--compact', '--unverified', '--server', server.url];
    expect((await run(get)).exitCode).toBe(EXIT.usage);
    expect((await run([...get, '--cert', file])).exitCode).toBe(EXIT.done);
    const verify = () => run(['verify', file, ...trusted, '--swarm-key', keyFile]);
    const { exitCode, out } = await verify();
    expect(exitCode).toBe(EXIT.done);
    expect(out).toContain("signed with  the swarm's key of epoch 0");
    writeFileSync(file, readFileSync(file, 'utf8').replace('"sequence": 1', '"sequence": 2'));
    expect(await verify()).toMatchObject({ exitCode: EXIT.no });
  });

  it('exports a threshold-signed checkpoint that verifies offline', async () => {
    writeFileSync(keyFile, JSON.stringify(key));
    const asked = await run(['audit', 'swarm-key', ...trusted, '--server', server.url, '--checkpoint', file]);
    expect(asked.exitCode).toBe(EXIT.done);
    const { exitCode, out } = await run(['verify', file, ...trusted, '--swarm-key', keyFile]);
    expect(exitCode).toBe(EXIT.done);
    expect(out).toContain('the state after sequence 16 of epoch 0 is stable');
  });
});
