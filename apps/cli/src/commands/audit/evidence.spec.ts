import { encodeEvidence } from '@concordat/evidence';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createSigner, nativeHash, signatureSuite } from '@concordat/crypto';
import {
  Committee,
  digest,
  epoch,
  Epochs,
  memberIndex,
  purposeDigest,
  sequence,
  swarmId,
  toBase64Url,
  view,
  type Genesis,
  type Statement,
} from '@concordat/protocol';
import { epochChainToJson } from '@concordat/client/internal';
import { EXIT, HttpApi, readGenesisFile, readMemberKey } from '@concordat/tooling';
import { FakeServer, temporaryFolder } from '@concordat/tooling/testing';
import { run, type Captured } from '../../testing/captured';
import { proofIn } from './evidence';

const suite = signatureSuite('ed25519');
const PROVEN = { node_id: 'node-3', kind: 'equivocation', message: 'commit', epoch: 0, view: 0, sequence: 7 };

describe("`concordat audit evidence` (proofs of a member's misbehaviour)", () => {
  const folder = temporaryFolder();
  const file = (name: string): string => join(folder.path, name);
  const proofs = new Map<string, { proof: Uint8Array; node: string }>();
  let genesis: Genesis;
  let server: FakeServer;

  /**
   * Builds evidence from two conflicting COMMITs signed with node-3's key. The messages name member `accused` as their
   * sender.
   */
  function equivocation(accused: number): Uint8Array {
    const committee = new Committee(genesis.table, nativeHash);
    const domain = { swarmId: swarmId(nativeHash, genesis), tableHash: committee.hash };
    const { privateKey } = readMemberKey(file('node-3/key.json'));
    const signer = createSigner({ suite, privateKey, hash: nativeHash, domain });
    const said = (text: string) => {
      const place = { kind: 'commit', epoch: epoch(0), view: view(0), sequence: sequence(7) } as const;
      const statement: Statement = { ...place, digest: digest(text.repeat(64)), sender: memberIndex(accused) };
      return { statement, signature: signer.signStatement(statement) };
    };
    return encodeEvidence({
      kind: 'equivocation',
      accused: memberIndex(accused),
      first: said('a'),
      second: said('b'),
    });
  }

  beforeAll(async () => {
    const words = ['setup', 'genesis', '--nodes', '4', '--keys', folder.path, '--out', file('genesis.json')];
    expect((await run(words)).exitCode).toBe(EXIT.done);
    genesis = readGenesisFile(file('genesis.json'));
    for (const accused of [3, 2]) {
      const proof = equivocation(accused);
      proofs.set(purposeDigest(nativeHash, 'evidence', proof), { proof, node: `node-${accused}` });
    }
    const entries = [...proofs].map(([id, { node }]) => ({
      id,
      ...{ node_id: node, kind: 'equivocation', message: 'commit', epoch: 0, view: 0, sequence: 7 },
    }));
    const chain = epochChainToJson(new Epochs(nativeHash, genesis.table), swarmId(nativeHash, genesis), epoch(0), 1);
    server = await FakeServer.listen({
      // Return one entry per page.
      'GET /api/v1/evidence': ({ url }) => {
        const [first, second] = entries;
        const isSecond = url.includes(`after=${String(first?.id)}`);
        return { body: { evidence: [isSecond ? second : first], next: isSecond ? null : first?.id } };
      },
      'GET /api/v1/cluster/epochs': () => ({ body: chain }),
      ...Object.fromEntries(
        [...proofs].map(([id, { proof }]) => [
          `GET /api/v1/evidence/${id}`,
          () => ({ body: { proof: toBase64Url(proof) } }),
        ]),
      ),
    });
    writeFileSync(file('epochs.json'), JSON.stringify(chain));
    writeFileSync(file('none'), Uint8Array.of(1, 2, 3));
  });
  afterAll(async () => {
    await server.close();
    folder.remove();
  });

  const ask = (...args: string[]): Promise<Captured> =>
    run(['audit', 'evidence', ...args, '--genesis', file('genesis.json'), '--server', server.url]);
  const idOf = (node: string): string => [...proofs].find(([, each]) => each.node === node)?.[0] ?? '';

  it('lists all recorded evidence when the server paginates the list', async () => {
    const { exitCode, out } = await ask();
    expect(exitCode).toBe(EXIT.done);
    for (const [id, { node }] of proofs) expect(out).toMatch(new RegExp(`${node} .*commit .*${id}`));
  });

  it('verifies evidence against the trusted genesis, and saves it for offline verification', async () => {
    const said = await ask(idOf('node-3'), '--out', file('proof'));
    expect([said.exitCode, said.err]).toEqual([EXIT.done, '']);
    expect(said.out).toMatch(/^node +node-3$/m);
    expect(new Uint8Array(readFileSync(file('proof')))).toEqual(proofs.get(idOf('node-3'))?.proof);
    const offline = ['audit', 'evidence', '--file', file('proof'), '--genesis', file('genesis.json'), '--json'];
    const again = await run([...offline, '--epochs', file('epochs.json')]);
    expect([again.exitCode, JSON.parse(again.out)]).toMatchObject([
      EXIT.done,
      {
        bytes: proofs.get(idOf('node-3'))?.proof.length,
        holds: true,
        ...PROVEN,
      },
    ]);
  });

  it('converts a file with --out, and keeps the earlier content of that name', async () => {
    await ask(idOf('node-3'), '--out', file('source.json'));
    writeFileSync(file('converted'), 'other evidence');
    const { exitCode, err } = await ask('--file', file('source.json'), '--out', file('converted'));
    expect([exitCode, readFileSync(/kept as (.+)\.\n/.exec(err)![1]!, 'utf8')]).toEqual([EXIT.done, 'other evidence']);
    expect(new Uint8Array(readFileSync(file('converted')))).toEqual(proofs.get(idOf('node-3'))?.proof);
  });

  it('saves a proof as a JSON file that `concordat verify` accepts unless the file is modified', async () => {
    expect((await ask(idOf('node-3'), '--out', file('proof.json'))).exitCode).toBe(EXIT.done);
    const written = readFileSync(file('proof.json'), 'utf8');
    expect(JSON.parse(written)).toMatchObject({ format: 'concordat.evidence.v1', accused: 'node-3' });
    const verify = (...args: string[]): Promise<Captured> =>
      run(['verify', ...args, '--genesis', file('genesis.json')]);
    const verified = await verify(file('proof.json'), '--epochs', file('epochs.json'), '--json');
    expect([verified.exitCode, JSON.parse(verified.out)]).toMatchObject([EXIT.done, { holds: true, ...PROVEN }]);
    expect((await ask('--file', file('proof.json'))).out).toMatch(
      /^messages signed for +sequence 7, view 0, epoch 0$/m,
    );
    expect(await proofIn(file('proof.json'), new HttpApi(server.url), file('genesis.json'))).toEqual(
      proofs.get(idOf('node-3'))?.proof,
    );

    writeFileSync(file('forged.json'), written.replace('"accused": "node-3"', '"accused": "node-1"'));
    const forged = await verify(file('forged.json'));
    expect([forged.exitCode, forged.out]).toEqual([
      EXIT.no,
      'The evidence is invalid: member 1 did not sign this commit.\n',
    ]);
    writeFileSync(file('none.json'), '{}');
    await expect(proofIn(file('none.json'), new HttpApi(server.url), file('genesis.json'))).rejects.toThrow(
      'the evidence is invalid: format is missing',
    );
  });

  it.each([
    [
      'evidence that the accused member did not sign',
      () => [idOf('node-2')],
      EXIT.no,
      'member 2 did not sign this commit',
    ],
    ['malformed evidence', () => ['--file', file('none')], EXIT.no, 'the proof is malformed'],
  ])('reports %s as invalid', async (_, args, exitCode, says) => {
    const said = await ask(...args(), '--json');
    expect(said.exitCode).toBe(exitCode);
    expect((JSON.parse(said.out) as { reason: string }).reason).toContain(says);
  });

  it.each([
    ['a missing file', () => ['--file', file('nowhere')], 'cannot be read (ENOENT)'],
    ['an evidence id together with --file', () => [idOf('node-3'), '--file', file('none')], 'not both'],
    ['--out without an evidence id', () => ['--out', file('x')], 'specify its id'],
  ])('fails with a usage error when given %s', async (_, args, says) => {
    expect(await ask(...args())).toMatchObject({
      exitCode: EXIT.usage,
      err: expect.stringContaining(says) as string,
    });
  });

  it('writes no file for invalid evidence', async () => {
    expect((await ask(idOf('node-2'), '--out', file('bad'))).exitCode).toBe(EXIT.no);
    expect(() => readFileSync(file('bad'))).toThrow('ENOENT');
  });
});
