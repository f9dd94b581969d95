import { readdirSync, statSync, writeFileSync } from 'node:fs';
import { readKeyFile } from '@concordat/crypto';
import { until } from '@concordat/until';
import { fromSeed, Prefix } from 'nkeys.js';
import { Codec } from 'nkeys.js/lib/codec';
import { EmptyFolder } from '../../installed/empty-folder';
import { Party } from '../../installed/party';
import { useBuiltCommand } from '../testing/built-command';

let party: Party;

/** Returns the files in a client's directory that contain an nkey's seed, a NATS JWT or a token. */
const credentialsOf = (client: string): string[] =>
  readdirSync(party.file(client), { recursive: true, encoding: 'utf8' })
    .filter((name) => statSync(party.file(`${client}/${name}`)).isFile())
    .filter((name) => /SU[A-Z2-7]{56}|NATS USER JWT|^[0-9a-f]{64}$/m.test(party.read(`${client}/${name}`)));

/** Connects with a raw Ed25519 seed as the nkey. */
async function connectWith(seed: Uint8Array): Promise<void> {
  writeFileSync(party.file('converted.nk'), Codec.encodeSeed(Prefix.User, seed));
  await (await party.connect(party.file('converted.nk'))).close();
}

beforeAll(async () => {
  const shell = new EmptyFolder();
  useBuiltCommand(shell);
  party = await Party.create(shell, 'alpha');
  await party.init('concordat party init name --host host --no-guards');
  await party.run('concordat party found --swarm prod *.party.json');
  party.start('concordat run');
  await until('the member is healthy', async () => (await party.call('health'))['status'] === 'healthy');
  await party.run(
    'concordat client grant agent --role restricted',
    'concordat client grant control --with-token --with-nkey',
  );
  await party.run('concordat client show --context agent/context.json');
});
afterAll(async () => {
  await party.stop();
  EmptyFolder.removeAll();
});

describe("a restricted client cannot use its party's NATS server", () => {
  it('with a file of its directory, which lacks the credentials of a plain grant', () => {
    expect(credentialsOf('control')).toEqual(['nats.nk', 'token']);
    expect(credentialsOf('agent')).toEqual([]);
  });

  it('without credentials', async () => {
    await expect(party.connect()).rejects.toThrow('Authorization Violation');
  });

  it('with its own Ed25519 seed as an nkey, although the seed of a granted nkey works', async () => {
    await connectWith(Codec.decodeSeed(Buffer.from(party.read('control/nats.nk').trim())).buf);
    const { privateKey, publicKey } = readKeyFile(party.file('agent/key.json'));
    const nkey = fromSeed(Codec.encodeSeed(Prefix.User, privateKey)).getPublicKey();
    expect([...Codec.decode(Prefix.User, Buffer.from(nkey))]).toEqual([...publicKey]);
    await expect(connectWith(privateKey)).rejects.toThrow('Authorization Violation');
  });
});
