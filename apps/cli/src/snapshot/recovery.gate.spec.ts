import { existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { draftSuccession, type JointSuccession, SUCCESSION_FORMAT } from '@concordat/client/internal';
import { verifySuccession } from '@concordat/client/verify';
import { nativeHash, signatureSuite } from '@concordat/crypto';
import { signValue } from '@concordat/guards';
import { genesisToJson, swarmId, toBase64Url, ZERO_DIGEST } from '@concordat/protocol';
import { RecordedSwarm, writeSnapshot } from '@concordat/recovery/testing';
import {
  genesisText,
  HttpApi,
  makeKey,
  primitivesOf,
  readContextFile,
  readGenesisFile,
  writeContextFile,
} from '@concordat/tooling';
import { FakeServer, temporaryFolder } from '@concordat/tooling/testing';
import { Output } from '../output/output';
import { type Captured, CapturedSurroundings, overriding, run } from '../testing/captured';
import { fetchSnapshot } from './fetch-snapshot';

const folder = temporaryFolder();
afterAll(folder.remove);
let files = 0;
const fresh = (): string => join(folder.path, String(files++));
function fileWith(text: string): string {
  const file = fresh();
  writeFileSync(file, text);
  return file;
}
const keyFiles = [fresh(), fresh(), fresh()];
const keys = keyFiles.map((file) => makeKey(file, 'ed25519'));
const text = (part: string): string => expect.stringContaining(part) as string;

/** Creates the files of a lost swarm and of its successor. The first two keys belong to operators. */
async function disaster(operatorThreshold: number) {
  const swarm = new RecordedSwarm({
    operators: keys.slice(0, 2).map(({ publicKey }) => publicKey),
    operatorThreshold,
  }).put(6);
  const old = ['--genesis', fileWith(genesisText(swarm.genesis))];
  const snapshot = writeSnapshot(fresh(), swarm.snapshot(4));
  const found = (...more: string[]): Promise<Captured> =>
    run(overriding(['setup', 'genesis', '--nodes', '1', '--keys', fresh(), '--from-snapshot', snapshot], more));
  const successor = fileWith((await found()).out);
  const out = fresh();
  const signing = [
    'operator',
    'sign-succession',
    ...old,
    '--snapshot',
    snapshot,
    '--successor',
    successor,
    '--out',
    out,
  ];
  return {
    ...{ swarm, old, snapshot, found, out, next: readGenesisFile(successor) },
    sign: (key: number, ...more: string[]) => run(overriding([...signing, '--operator-key', keyFiles[key]!], more)),
    verify: (...more: string[]) => run(['verify', out, ...old, ...more]),
    signed: () => JSON.parse(readFileSync(out, 'utf8')) as JointSuccession,
    verdictOn: (succession: object) => verifySuccession(succession, swarm.genesis, primitivesOf(swarm.genesis)),
  };
}

describe('operator approval to replace a lost cluster with a new one', () => {
  it('needs signatures from the threshold number of distinct operators', async () => {
    const { sign, verify, signed, verdictOn } = await disaster(2);
    expect(await sign(0)).toMatchObject({ exitCode: 6, out: text('1 more of operator-2, operator-3') });
    expect(await sign(0)).toMatchObject({ exitCode: 6 });
    expect(await sign(2)).toMatchObject({ exitCode: 1, err: text('does not belong to an operator') });
    expect(await verify()).toMatchObject({ exitCode: 1, out: text('1 of 2') });
    const [own] = signed().signatures;
    expect(verdictOn({ ...signed(), signatures: [own, own] })).toMatchObject({ reason: text('1 of 2') });
    expect(
      verdictOn({ ...signed(), signatures: [own, { ...own, key: toBase64Url(keys[1]!.publicKey) }] }),
    ).toMatchObject({ reason: 'signature: is invalid' });
    expect(await sign(1)).toMatchObject({ exitCode: 0 });
    expect(await verify('--pin-epoch', '0')).toMatchObject({ exitCode: 0, err: '' });
  });

  it.each([1, 2])(
    "is valid in the format with a single signature only if the lost cluster required just one operator's approval (approvals required: %i)",
    async (threshold) => {
      const { swarm, sign, signed, next, verdictOn } = await disaster(threshold);
      await sign(0);
      const { epochs, certified } = signed();
      const signer = {
        publicKey: keys[0]!.publicKey,
        sign: signatureSuite('ed25519').prepareSigner(keys[0]!.privateKey),
      };
      const { sequence, state_digest } = certified!.checkpoint;
      const claim = { format: SUCCESSION_FORMAT, sequence, state_digest, successor: swarmId(nativeHash, next) };
      const { key, signature } = signValue('succession', swarm.id, claim, signer);
      const single = {
        format: SUCCESSION_FORMAT,
        epochs,
        ...certified!,
        successor: genesisToJson(next),
        key,
        signature,
      };
      expect(verdictOn(single).holds).toBe(threshold === 1);
    },
  );

  it("is rejected if it is based on a membership epoch known not to be the lost cluster's last", async () => {
    const { swarm, sign, verify } = await disaster(1);
    await sign(0);
    const epochs = ['--epochs', fileWith(JSON.stringify(swarm.endEpoch().beginEpoch().snapshot().header['epochs']))];
    expect(await verify()).toMatchObject({ exitCode: 0, err: text('only if epoch 0') });
    for (const known of [epochs, ['--pin-epoch', '1']]) {
      expect(await verify(...known)).toMatchObject({ exitCode: 1, out: text('last epoch') });
      expect(await sign(1, ...known)).toMatchObject({ exitCode: 1, err: text('last epoch') });
    }
    expect(await sign(1, ...epochs, '--out', fresh())).toMatchObject({
      exitCode: 0,
      out: text(`1:${swarm.epochs.newest.hash}`),
    });
  });

  it('cannot be signed if the new cluster starts from a snapshot forged with member keys of a past epoch', async () => {
    const { swarm, sign, found, out } = await disaster(1);
    const [bytes, pages] = [swarm.ledger.encode(), swarm.ledger.pages()];
    const forged = writeSnapshot(fresh(), swarm.put(30, 'forged').snapshot(4));
    swarm.ledger.restore(bytes, pages);
    const epochs = fileWith(JSON.stringify(swarm.endEpoch().beginEpoch().snapshot().header['epochs']));
    const successor = fileWith((await found('--from-snapshot', forged)).out);
    expect(await sign(0, '--snapshot', forged, '--successor', successor, '--epochs', epochs)).toMatchObject({
      exitCode: 1,
      err: text('the snapshot is forged'),
    });
    expect(existsSync(out)).toBe(false);
  });

  it("cannot be signed if the new cluster's initial state mismatches the snapshot, or an earlier signer approved a different cluster", async () => {
    const { sign, next, out, found, signed, verdictOn } = await disaster(2);
    const changed = (change: object) => ({ ...next, predecessor: { ...next.predecessor!, ...change } });
    const forged = fileWith(genesisText(changed({ initialState: ZERO_DIGEST })));
    expect(await sign(0, '--successor', forged)).toMatchObject({ exitCode: 1, err: text('does not follow') });
    expect(existsSync(out)).toBe(false);
    await sign(0);
    expect(await sign(1, '--successor', fileWith((await found()).out))).toMatchObject({
      exitCode: 1,
      err: text('another successor'),
    });
    for (const field of ['swarmId', 'originId'])
      expect(verdictOn(draftSuccession(signed().epochs, null, changed({ [field]: ZERO_DIGEST })))).toMatchObject({
        reason: text('of a different swarm'),
      });
  });
});

describe('creating a swarm from a snapshot', () => {
  it.each([
    ['--stopped-at', '2200-01-01T00:00:00Z', 'in the future'],
    ['--stopped-at', '2020-01-01T00:00:00Z', 'the snapshot is newer'],
    ['--stopped-at', '2025-01-01T00:00:00', 'with a zone'],
    ['--scheme', 'rsa-pss-2048', 'have ed25519 keys'],
    ['--from-snapshot', 'absent', 'ENOENT'],
  ])('fails with a usage error for the unusable option %s %s', async (option, value, reason) => {
    expect(await (await disaster(1)).found(option, value)).toMatchObject({ exitCode: 2, err: text(reason) });
  });

  it('`party found` (joint setup by several organisations) gives each organisation the same genesis and a copy of the snapshot', async () => {
    const { snapshot } = await disaster(1);
    const names = ['north', 'south'];
    const at = (...path: string[]): string => join(folder.path, ...path);
    for (const name of names) await run(['party', 'init', name, '--host', `${name}.example`, '--dir', at(name)]);
    const founding = [
      'party',
      'found',
      ...names.map((name) => at(name, `${name}.party.json`)),
      '--swarm',
      'next',
      '--from-snapshot',
      snapshot,
    ];
    expect(await run([...founding, '--dir', at('north')])).toMatchObject({
      exitCode: 2,
      err: text('requires --stopped-at'),
    });
    for (const name of names) {
      expect(await run([...founding, '--dir', at(name), '--stopped-at', '2025-01-01T00:00:00Z'])).toMatchObject({
        exitCode: 0,
      });
      expect(readFileSync(at(name, 'predecessor.snapshot'))).toEqual(readFileSync(snapshot));
    }
    const [north, south] = names.map((name) => readGenesisFile(at(name, 'genesis.json')));
    expect([north, north?.predecessor?.sequence]).toEqual([south, 6]);
  });

  it('`setup provision` warns that the new cluster may repeat actions that the old cluster executed after the snapshot was taken', async () => {
    const { swarm, snapshot } = await disaster(1);
    const out = fresh();
    const provision = (file: string) =>
      run(['setup', 'provision', '--out', out, '--nodes', '1', '--from-snapshot', file]);
    expect(await provision(snapshot)).toMatchObject({ exitCode: 0, err: text('after the snapshot can repeat') });
    expect(await provision(snapshot)).toMatchObject({ exitCode: 0, out: text('already exist') });
    expect(await provision(writeSnapshot(fresh(), swarm.put(1).snapshot()))).toMatchObject({
      exitCode: 2,
      err: text('did not start from'),
    });
  });
});

it('a snapshot file is verified and exported offline, against the trusted genesis', async () => {
  const { old, snapshot } = await disaster(1);
  const other = await disaster(1);
  for (const command of [['verify'], ['operator', 'snapshot', 'verify'], ['state', 'export', '--snapshot']]) {
    expect(await run([...command, snapshot, ...old])).toMatchObject({ exitCode: 0, out: text('key') });
    expect(await run([...command, other.snapshot, ...old])).toMatchObject({ exitCode: 1 });
  }
  expect(await run(['operator', 'snapshot', 'save', keyFiles[0]!, ...old])).toMatchObject({
    exitCode: 2,
    err: text('not a snapshot'),
  });
});

/** Starts a member that serves the swarm's current snapshot, and claims that it ends with this sequence. */
function memberOf(swarm: RecordedSwarm, claimed: number): Promise<FakeServer> {
  const { header, records } = swarm.snapshot();
  return FakeServer.listen({
    'GET /api/v1/cluster/snapshot': () => ({ body: JSON.stringify({ ...header, base: 0, sequence: claimed }) }),
    'GET /api/v1/cluster/epochs': () => ({ body: header['epochs'] }),
    'GET /api/v1/cluster/snapshot/records': () => ({ body: { records: records.map(toBase64Url) } }),
  });
}

it('`operator snapshot save` does not overwrite a newer snapshot or a snapshot of another swarm', async () => {
  const swarm = new RecordedSwarm().put(2);
  const member = await memberOf(swarm, 2);
  const save = (file: string): Promise<Captured> =>
    run([
      'operator',
      'snapshot',
      'save',
      file,
      '--server',
      member.url,
      '--genesis',
      fileWith(genesisText(swarm.genesis)),
    ]);
  try {
    for (const file of [writeSnapshot(fresh(), swarm.snapshot()), fileWith('concordat.snapshot.v1\ndamaged')])
      expect(await save(file)).toMatchObject({ exitCode: 0 });
    for (const [saved, exitCode, reason] of [
      [swarm.put(1), 1, 'already ends with sequence 3'],
      [new RecordedSwarm(), 2, 'of another swarm'],
    ] as const) {
      const file = writeSnapshot(fresh(), saved.snapshot());
      const before = readFileSync(file);
      expect(await save(file)).toMatchObject({ exitCode, err: text(reason) });
      expect(readFileSync(file)).toEqual(before);
    }
  } finally {
    await member.close();
  }
});

it('a snapshot is downloaded from the member that can prove the most decisions', async () => {
  const swarm = new RecordedSwarm();
  const member = (claimed: number): Promise<FakeServer> => memberOf(swarm, claimed);
  const members = [await member(0), await member(99), await member(swarm.put(2).ledger.executed)];
  const surroundings = new CapturedSurroundings();
  const request = { genesis: swarm.genesis, trust: { swarmId: swarm.id } };
  const { snapshot } = await fetchSnapshot(
    members.map(({ url }) => new HttpApi(url)),
    request,
    { output: new Output(surroundings, false) },
  ).finally(() => Promise.all(members.map((each) => each.close())));
  expect([snapshot.sequence, surroundings.errText]).toEqual([2, text('is truncated')]);
});

describe('`concordat context follow`', () => {
  async function client(fields: object = {}) {
    const lost = await disaster(2);
    const file = `${fresh()}.json`;
    const own = { swarmId: lost.swarm.id, genesis: lost.old[1]!, servers: ['http://old'], key: keyFiles[2] };
    writeContextFile(file, { ...own, pinEpoch: '0', ...fields });
    const follow = (...more: string[]) => run(['context', 'follow', lost.out, '--context', file, ...more]);
    await lost.sign(0);
    return { ...lost, file, follow };
  }

  it('moves a context to the successor only after enough operators have signed, and keeps its key', async () => {
    const { swarm, sign, follow, file, next } = await client();
    expect(await follow()).toMatchObject({ exitCode: 1, err: text('1 of 2') });
    expect(readContextFile(file).swarmId).toBe(swarm.id);
    await sign(1);
    expect(await follow()).toMatchObject({ exitCode: 0 });
    const { genesis, key, pinEpoch } = readContextFile(file);
    expect([readGenesisFile(genesis), key, pinEpoch]).toEqual([next, keyFiles[2], undefined]);
  });

  it('says that a second run changed nothing, and does not call the succession invalid', async () => {
    const { sign, follow } = await client();
    await sign(1);
    await follow();
    for (const more of [[], ['--pin-epoch', '0']])
      expect(await follow(...more)).toMatchObject({ exitCode: 1, err: text('already uses swarm') });
  });

  it("takes the addresses, but not the key, from another context if that is the successor's", async () => {
    const { sign, follow, file, next } = await client();
    await sign(1);
    expect(await follow('--from', file)).toMatchObject({ exitCode: 2, err: text('is not one of swarm') });
    const source = fresh();
    const addresses = { swarmId: swarmId(nativeHash, next), servers: ['https://new'], ca: fresh() };
    writeContextFile(source, { ...addresses, genesis: fresh(), key: fresh() });
    await follow('--from', source);
    expect(readContextFile(file)).toMatchObject({ ...addresses, key: keyFiles[2] });
  });

  it("copies the other context's files into a client's directory, so that the directory stays complete", async () => {
    const { sign, out, swarm, next } = await client();
    await sign(1);
    const dir = fresh();
    const own = { swarmId: swarm.id, genesis: join(dir, 'genesis.json'), servers: ['http://old'], pinEpoch: '0' };
    mkdirSync(dir);
    writeFileSync(own.genesis, genesisText(swarm.genesis));
    writeContextFile(join(dir, 'context.json'), own);
    const source = fresh();
    const token = fresh();
    writeFileSync(token, 'secret', { mode: 0o600 });
    writeContextFile(source, { ...own, swarmId: swarmId(nativeHash, next), tokenFile: token });
    expect(await run(['context', 'follow', out, '--from', source, '--context', dir])).toMatchObject({ exitCode: 0 });
    rmSync(token);
    const { tokenFile = '' } = readContextFile(join(dir, 'context.json'));
    expect([readFileSync(tokenFile, 'utf8'), statSync(tokenFile).mode & 0o777]).toEqual(['secret', 0o600]);
  });

  it("rejects the public file of a party that only has the name of the successor's member", async () => {
    const { sign, follow } = await client({ members: [{ nodeId: 'node-0', url: 'https://old' }] });
    await sign(1);
    const party = fresh();
    await run(['party', 'init', 'node-0', '--host', '127.0.0.1', '--no-guards', '--dir', party]);
    expect(await follow(join(party, 'node-0.party.json'))).toMatchObject({ err: text('does not describe a member') });
  });

  it.each([
    ["the old swarm's last epoch is unknown", { pinEpoch: undefined }, '--pin-epoch or --epochs'],
    ['the succession omits the pinned epoch', { pinEpoch: '1' }, "not those of the swarm's last epoch"],
    ["the successor's authorities are unknown", { ca: 'ca.pem' }, 'its own certificate authorities'],
  ])('changes nothing if %s', async (_, fields, message) => {
    const { swarm, sign, follow, file } = await client(fields);
    await sign(1);
    expect((await follow()).err).toContain(message);
    expect(readContextFile(file).swarmId).toBe(swarm.id);
  });
});
