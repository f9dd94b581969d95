import { spawnSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DAY_MS, digest, genesisToJson } from '@concordat/protocol';
import { until } from '@concordat/until';
import { CLI } from './testing/command-line';
import { freePort } from './testing/free-port';
import { metric } from './testing/metrics';
import { Provisioned } from './testing/provisioned';
import { MemberProcess, Swarm } from './testing/swarm';

const logged = (member: MemberProcess, pattern: RegExp): Promise<unknown> =>
  until(`${String(pattern)} in the log of ${member.name}`, () => pattern.test(member.log()));

/** Expects a problem in the member's log, in its health response and in `concordat status`. */
async function expectProblem(member: MemberProcess, code: string, pattern: RegExp): Promise<void> {
  await logged(member, pattern);
  const { body } = await member.get('/api/v1/health');
  expect(body['problems']).toContainEqual({ code, message: expect.stringMatching(pattern) as string });
  expect(spawnSync(process.execPath, [CLI, 'status', '--server', member.url], { encoding: 'utf8' }).stdout).toMatch(
    pattern,
  );
}

describe('a member started with a different genesis file than its peers', () => {
  let swarm: Swarm;
  beforeAll(async () => {
    swarm = await Swarm.start();
  });
  afterAll(() => swarm.stop());

  it('reports the mismatch, as does a peer, which stays ready and clears its report once the file is corrected', async () => {
    const peer = swarm.member(0);
    const member = swarm.member(3);
    const file = (name: string): string => join(swarm.folder, name);
    await member.end('SIGTERM');
    writeFileSync(
      file('other.json'),
      JSON.stringify(genesisToJson({ ...swarm.genesis, random: digest('ab'.repeat(32)) })),
    );
    copyFileSync(file('node-3/key.json'), file('other-key.json'));
    member.start({ GENESIS_FILE: file('other.json'), KEY_FILE: file('other-key.json'), DATA_DIR: file('other') });

    await expectProblem(member, 'genesis_mismatch', /genesis reported by node-0, node-1, node-2, .* first on node-3/);
    await expectProblem(peer, 'genesis_mismatch', /genesis reported by node-3, .* first on node-3/);
    expect((await member.get('/readyz')).body['reasons']).toContainEqual(expect.stringContaining('GENESIS_FILE'));
    expect((await peer.get('/readyz')).status).toBe(200);
    await peer.decide('without node-3');

    await member.end('SIGTERM');
    member.start({
      GENESIS_FILE: file('genesis.json'),
      KEY_FILE: file('node-3/key.json'),
      DATA_DIR: file('node-3/data'),
    });
    await logged(peer, /genesis_mismatch.*a problem ended/);
    expect(JSON.stringify(await peer.healthy())).not.toContain('genesis_mismatch');
  });
});

describe('a member that connects to its NATS broker over TLS', () => {
  let provisioned: Provisioned;
  let member: MemberProcess;
  const expiryMs = (name: string): number =>
    Date.parse(new X509Certificate(readFileSync(provisioned.file('broker', name))).validTo);

  beforeAll(async () => {
    provisioned = await Provisioned.start(1);
    const port = String(await freePort());
    // The member's clock is a week before the authority expires. OpenSSL has its own clock, so TLS still works.
    const aheadMs = expiryMs('ca.pem') - 7 * DAY_MS - Date.now();
    const clock = join(provisioned.folder, 'clock.cjs');
    writeFileSync(clock, `const { now } = Date; Date.now = () => now() + ${aheadMs};`);
    member = new MemberProcess('node-0', `http://127.0.0.1:${port}`, provisioned.folder, {
      ...provisioned.settings('node-0'),
      ...{ NODE_ID: 'node-0', HTTP_PORT: port, HTTP_TLS_CERT_FILE: '', HTTP_TLS_KEY_FILE: '' },
      NODE_OPTIONS: `--require ${JSON.stringify(clock)}`,
    });
    member.start();
    await member.healthy();
  });
  afterAll(async () => {
    await member.end('SIGKILL');
    await provisioned.stop();
  });

  it("reports that the broker's certificate has expired and that the CA certificate expires soon", async () => {
    await expectProblem(member, 'certificate_expired', /the NATS server's TLS certificate expired at 2/);
    await expectProblem(member, 'certificate_expiring', /NATS_TLS_CA_FILE expires at 2/);
    expect(await metric(member, 'tls_certificate_end_timestamp_seconds{use="broker"}')).toBe(
      expiryMs('tls.pem') / 1_000,
    );
    expect(await metric(member, 'tls_certificate_end_timestamp_seconds{use="nats_ca"}')).toBe(
      expiryMs('ca.pem') / 1_000,
    );
    expect(member.log().match(/certificate_expiring/g)).toHaveLength(1);
  });

  it('reports why it cannot reconnect to the broker', async () => {
    await provisioned.stopBroker();
    await expectProblem(member, 'reconnect_failed', /cannot reconnect to the NATS server .*CONNECTION_REFUSED/);
  });

  it('names its own expired TLS certificate in the log when the connection fails at startup', async () => {
    await member.end('SIGKILL');
    member.start({
      NATS_WAIT_MS: '0',
      NATS_TLS_CERT_FILE: provisioned.file('node-0', 'tls.pem'),
      NATS_TLS_KEY_FILE: provisioned.file('node-0', 'tls-key.pem'),
    });
    await logged(member, /no connection to NATS .* NATS_TLS_CERT_FILE expired at/);
  });
});
