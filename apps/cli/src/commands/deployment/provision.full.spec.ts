import { createPrivateKey, X509Certificate } from 'node:crypto';
import {
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { checkBrokerIdentity } from '@concordat/nats';
import { COMMON_DEFAULTS, configureGuard, GUARD_SETTINGS, openBroker, type SettingProblem } from '@concordat/service';
import { EXIT, genesisText, makeKey, readGenesisFile } from '@concordat/tooling';
import { temporaryFolder } from '@concordat/tooling/testing';
import { run } from '../../testing/captured';
import { foundWithoutGuards } from '../../testing/guardless-genesis';

/** Returns the contents of all files under a directory, by relative path. */
const contents = (folder: string): Readonly<Record<string, string>> =>
  Object.fromEntries(
    readdirSync(folder, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map(({ parentPath, name }) => join(parentPath, name))
      .map((path) => [path.slice(folder.length + 1), readFileSync(path, 'utf8')]),
  );

const COMMON = ['ca.pem', 'genesis.json', 'nats.nk'];
const SERVER = ['tls-key.pem', 'tls.pem'];

describe("`concordat setup provision` (generates a cluster's credentials)", () => {
  const temporary = temporaryFolder();
  afterAll(temporary.remove);
  const provision = (name: string, ...more: string[]) =>
    run(['setup', 'provision', '--out', join(temporary.path, name), '--nodes', '1', ...more, '--json']);

  it('issues TLS certificates with which no other service on the same host can impersonate the NATS server', async () => {
    await provision('shared-host', '--nats-server', 'broker', '--host', '10.0.0.7');
    const passesAt = (host: string) => (name: string) => {
      const certificate = new X509Certificate(readFileSync(join(temporary.path, 'shared-host', name, 'tls.pem')));
      return checkBrokerIdentity([host], certificate.toLegacyObject()) === undefined;
    };
    for (const host of ['10.0.0.7', '127.0.0.1', 'localhost'])
      expect(['broker', 'node-0', 'validator'].filter(passesAt(host))).toEqual(['broker']);
  });

  it("adds the addresses of the chart's Services to an existing swarm, and keeps them in later runs", async () => {
    await provision('chart');
    await provision('chart', '--kubernetes', 'prod.swarms');
    await provision('chart', '--join', 'node-1');
    const files = contents(join(temporary.path, 'chart'));
    for (const node of ['node-0', 'node-1']) {
      const host = `prod-${node}.swarms.svc`;
      expect(files['client/context.json']).toContain(`https://${host}:8002`);
      expect(new X509Certificate(files[`${node}/tls.pem`]!).checkHost(host)).toBe(host);
    }
  });

  it("issues tokens by default, keeps an added entry, and withdraws a removed client's", async () => {
    const at = (path: string): string => join(temporary.path, 'tokens', path);
    const entriesOf = (node: string) =>
      JSON.parse(readFileSync(at(`${node}/tokens.json`), 'utf8')) as { name: string }[];
    const { out } = await provision('tokens', '--client', 'client', 'gone');
    expect(JSON.parse(out)).toMatchObject({ token_file: at('operator/token') });
    expect(out).not.toContain(readFileSync(at('operator/token'), 'utf8').trim());
    writeFileSync(at('node-0/tokens.json'), JSON.stringify([...entriesOf('node-0'), { name: 'own' }]));
    rmSync(at('gone'), { recursive: true });
    await provision('tokens', '--join', 'node-1');
    expect(entriesOf('node-1').map(({ name }) => name)).toEqual(['provisioned-operator', 'provisioned-client']);
    expect(entriesOf('node-0')).toEqual([...entriesOf('node-1'), { name: 'own' }]);
    expect(readFileSync(at('client/context.json'), 'utf8')).toContain('"token_file": "token"');
  });

  it('rejects a Service without a namespace before it writes a file', async () => {
    expect((await provision('no-namespace', '--kubernetes', 'prod')).err).toContain('NAME.NAMESPACE');
    expect(existsSync(join(temporary.path, 'no-namespace'))).toBe(false);
  });

  it('gives each service a directory with only its own credentials, in owner-only files', async () => {
    const { exitCode, err } = await provision('all', '--nats-server', 'broker', '--host', '10.0.0.7');
    expect([exitCode, err]).toEqual([EXIT.done, '']);
    const folder = join(temporary.path, 'all');
    const guard = [...COMMON, ...SERVER, 'key.json', 'tokens.json'].sort();
    expect(
      Object.fromEntries(
        readdirSync(folder)
          .filter((name) => name !== '.gitignore')
          .map((name) => [name, readdirSync(join(folder, name)).sort()]),
      ),
    ).toEqual({
      'node-0': [...COMMON, ...SERVER, 'key.json', 'tokens.json'].sort(),
      orchestrator: guard,
      'security-monitor': guard,
      'memory-logger': guard,
      validator: [...COMMON, ...SERVER, 'tokens.json'].sort(),
      operator: [...COMMON, 'context.json', 'nats-system.nk', 'operator.json', 'token'].sort(),
      client: [...COMMON, 'context.json', 'token'].sort(),
      broker: ['ca.pem', 'nats-server.conf', ...SERVER],
      authority: ['ca-key.pem', 'ca.pem'],
    });
    for (const path of Object.keys(contents(folder)))
      expect([path, statSync(join(folder, path)).mode & 0o777]).toEqual([path, 0o600]);
    const seeds = Object.entries(contents(folder)).filter(([path]) => path.endsWith('.nk'));
    const config = readFileSync(join(folder, 'broker', 'nats-server.conf'), 'utf8');
    for (const [, seed] of seeds) expect(config).not.toContain(seed.trim());
  });

  it('writes credentials that a monitoring service can load, and TLS certificates for its host names', () => {
    const own = join(temporary.path, 'all', 'orchestrator');
    const addresses = { ...COMMON_DEFAULTS, NATS_URL: 'tls://broker:4222', HTTP_PORT: '0' };
    const env = {
      GENESIS_FILE: join(own, 'genesis.json'),
      KEY_FILE: join(own, 'key.json'),
      APPOINTMENT_FILE: join(own, 'appointment.json'),
      NATS_NKEY_FILE: join(own, 'nats.nk'),
      NATS_TLS_CA_FILE: join(own, 'ca.pem'),
      HTTP_TLS_CERT_FILE: join(own, 'tls.pem'),
    };
    const { identity, settings } = configureGuard(GUARD_SETTINGS, addresses, env, 'orchestrator');
    expect(identity.nodeId).toBe('orchestrator');
    const problems: SettingProblem[] = [];
    expect(openBroker(settings, problems)).toMatchObject({
      credentials: { kind: 'nkey' },
      tls: { caFile: env.NATS_TLS_CA_FILE },
    });
    expect(problems).toEqual([]);
    const authority = new X509Certificate(readFileSync(env.NATS_TLS_CA_FILE));
    const certificate = new X509Certificate(readFileSync(env.HTTP_TLS_CERT_FILE));
    expect(certificate.checkIssued(authority) && certificate.verify(authority.publicKey)).toBe(true);
    expect(certificate.checkPrivateKey(createPrivateKey(readFileSync(join(own, 'tls-key.pem'))))).toBe(true);
    expect([certificate.checkHost('orchestrator'), certificate.checkIP('10.0.0.7')]).toEqual([
      'orchestrator',
      '10.0.0.7',
    ]);
    expect(certificate.checkHost('node-0')).toBeUndefined();
    // A NATS server also connects to its cluster peers as a TLS client, so its certificate needs both key usages.
    const uses = (name: string): number =>
      new X509Certificate(readFileSync(join(temporary.path, 'all', name, 'tls.pem'))).keyUsage.length;
    expect([uses('orchestrator'), uses('node-0'), uses('broker')]).toEqual([1, 1, 2]);
  });

  it('lists the guards in the member table, and never signs an appointment that would outlast a dismissal', async () => {
    await provision('listed');
    const own = (name: string): string => join(temporary.path, 'listed', 'orchestrator', name);
    const { guards } = readGenesisFile(own('genesis.json')).table;
    expect(guards?.map(({ nodeId }) => nodeId).sort()).toEqual(['memory-logger', 'orchestrator', 'security-monitor']);
    rmSync(own('key.json'));
    expect((await provision('listed')).err).toContain('concordat guard appoint');
    makeKey(own('key.json'), 'ed25519');
    expect((await provision('listed')).exitCode).toBe(EXIT.done);
    // The image sets APPOINTMENT_FILE also for a guard whose new key only a later member table lists.
    const env = {
      GENESIS_FILE: own('genesis.json'),
      KEY_FILE: own('key.json'),
      APPOINTMENT_FILE: own('appointment.json'),
    };
    const addresses = { ...COMMON_DEFAULTS, NATS_URL: 'tls://broker:4222', HTTP_PORT: '0' };
    expect(configureGuard(GUARD_SETTINGS, addresses, env, 'orchestrator').identity.appointment).toBeUndefined();
  });

  it('still signs appointments for an existing swarm whose genesis lists no guards', async () => {
    await provision('earlier');
    const folder = join(temporary.path, 'earlier');
    const genesis = readGenesisFile(join(folder, 'operator', 'genesis.json'));
    for (const path of Object.keys(contents(folder)).filter((each) => each.endsWith('genesis.json')))
      writeFileSync(join(folder, path), genesisText({ ...genesis, table: { ...genesis.table, guards: [] } }));
    expect((await provision('earlier')).exitCode).toBe(EXIT.done);
    expect(readdirSync(join(folder, 'orchestrator'))).toContain('appointment.json');
  });

  it("on a rerun, recreates lost files, and does not need the certificate authority's key if no file is lost", async () => {
    const [folder, options] = [join(temporary.path, 'again'), ['--nats-server', 'broker']];
    await provision('again', ...options);
    renameSync(join(folder, 'authority'), join(temporary.path, 'authority-elsewhere'));
    const before = contents(folder);
    expect(JSON.parse((await provision('again', ...options)).out)).toMatchObject({ written: [] });
    expect(contents(folder)).toEqual(before);

    renameSync(join(temporary.path, 'authority-elsewhere'), join(folder, 'authority'));
    for (const lost of ['client', 'validator/tls.pem', 'broker/nats-server.conf'])
      rmSync(join(folder, lost), { recursive: true });
    await provision('again', ...options);
    const after = contents(folder);
    const changed = Object.keys(after).filter((path) => after[path] !== before[path] && !path.startsWith('authority/'));
    // The broker's configuration must list the client's new key, and each service its new token.
    const services = ['node-0', 'orchestrator', 'security-monitor', 'validator', 'memory-logger'];
    const lists = services.map((name) => `${name}/tokens.json`);
    expect(changed.sort()).toEqual(
      ['broker/nats-server.conf', 'client/nats.nk', 'client/token', 'validator/tls.pem', ...lists].sort(),
    );
  });

  it.each([
    ['missing', 'ca-key.pem is missing'],
    ['different', 'whose key is not'],
  ])('requires --new-authority to replace a certificate authority whose private key is %s', async (name, cause) => {
    const folder = join(temporary.path, name);
    await provision(name);
    rmSync(join(folder, 'authority'), { recursive: true });
    if (name === 'different') {
      await provision('foreign');
      renameSync(join(temporary.path, 'foreign', 'authority'), join(folder, 'authority'));
    }
    const before = contents(folder);
    expect(await provision(name, '--join', 'node-1')).toMatchObject({
      exitCode: EXIT.usage,
      err: expect.stringContaining(cause) as string,
    });
    expect(contents(folder)).toEqual(before);

    expect(JSON.parse((await provision(name, '--new-authority')).out)).toMatchObject({ authority_replaced: true });
    expect(JSON.parse((await provision(name, '--join', 'node-1')).out)).toMatchObject({ authority_replaced: false });
    const after = contents(folder);
    expect(after['client/ca.pem']).not.toBe(before['client/ca.pem']);
    const { publicKey } = new X509Certificate(after['client/ca.pem']!);
    for (const server of ['node-0', 'node-1', 'nats-0'])
      expect(new X509Certificate(after[`${server}/tls.pem`]!).verify(publicKey)).toBe(true);
  });

  it.each([
    [['--new-authority'], EXIT.no, 'was not replaced'],
    [['--f', '1'], EXIT.usage, 'created with --f 0, not 1'],
    [['--scheme', 'rsa-pss-2048'], EXIT.usage, 'created with --scheme ed25519'],
  ])('fails if %j asks for something that a finished directory lacks', async (args, exitCode, text) => {
    await provision('finished');
    expect(await provision('finished', ...args)).toMatchObject({
      exitCode,
      err: expect.stringContaining(text) as string,
    });
  });

  it("completes an interrupted run and keeps the key already generated, even if the key's directory contains a lost+found directory", async () => {
    const folder = join(temporary.path, 'half');
    await provision('half');
    const key = readFileSync(join(folder, 'node-0', 'key.json'), 'utf8');
    for (const name of readdirSync(folder)) if (name !== 'node-0') rmSync(join(folder, name), { recursive: true });
    for (const name of readdirSync(join(folder, 'node-0')))
      if (name !== 'key.json') rmSync(join(folder, 'node-0', name));
    mkdirSync(join(folder, 'node-0', 'lost+found'));
    expect((await provision('half')).exitCode).toBe(EXIT.done);
    expect(readFileSync(join(folder, 'node-0', 'key.json'), 'utf8')).toBe(key);
  });

  it('refuses to regenerate a lost member key, or to reuse the directory of another swarm', async () => {
    await provision('lost');
    const file = join(temporary.path, 'lost', 'node-0', 'key.json');
    rmSync(file);
    const lost = await provision('lost');
    expect([lost.exitCode, lost.err]).toEqual([EXIT.usage, expect.stringContaining('node-0/key.json is missing')]);
    expect(existsSync(file)).toBe(false);
    const other = await provision('all', '--swarm', 'other');
    expect([other.exitCode, other.err]).toEqual([
      EXIT.usage,
      expect.stringContaining('contains swarm local, not other'),
    ]);
  });

  it("replaces symlinks in a service's directory instead of overwriting their targets", async () => {
    const folder = join(temporary.path, 'linked');
    await foundWithoutGuards(folder);
    await provision('linked', '--nats-server', 'broker');
    const key = join(folder, 'operator', 'operator.json');
    const before = readFileSync(key, 'utf8');
    const links = ['orchestrator/appointment.json', 'node-0/ca.pem', 'node-0/genesis.json'].map((name) =>
      join(folder, name),
    );
    for (const link of links) {
      rmSync(link);
      symlinkSync(key, link);
    }
    // An invalid genesis file makes the command fail, and is not overwritten.
    expect((await provision('linked', '--nats-server', 'broker')).exitCode).toBe(EXIT.usage);
    rmSync(links.pop()!);
    expect((await provision('linked', '--nats-server', 'broker')).exitCode).toBe(EXIT.done);
    expect(readFileSync(key, 'utf8')).toBe(before);
    expect(links.map((link) => lstatSync(link).isFile())).toEqual([true, true]);
  });

  it('--join adds credentials and broker permissions for a new node', async () => {
    const options = ['--nats-server', 'broker'];
    await provision('joining', ...options);
    await provision('joining', ...options, '--join', 'late');
    const folder = join(temporary.path, 'joining');
    expect(readdirSync(join(folder, 'late')).sort()).toEqual([...COMMON, ...SERVER, 'key.json', 'tokens.json'].sort());
    const config = (): string => readFileSync(join(folder, 'broker', 'nats-server.conf'), 'utf8');
    expect(config()).toContain('bft.local.consensus.late.*');
    // Run `setup provision` again without `--join`. The command must remember the joining node, and so write no files.
    expect(JSON.parse((await provision('joining', ...options)).out)).toMatchObject({ written: [] });
  });
});
