import 'reflect-metadata';
import { webcrypto, X509Certificate } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DAY_MS } from '@concordat/protocol';
import { X509CertificateGenerator } from '@peculiar/x509';
import { certificateProblems, CertificateWatch } from './certificate-watch';

const P256 = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
const folder = mkdtempSync(join(tmpdir(), 'concordat-expiry-'));
afterAll(() => rmSync(folder, { recursive: true }));
afterEach(() => jest.useRealTimers());

async function issue(days: number, subject = 'CN=server', issuer = 'CN=authority'): Promise<X509Certificate> {
  const { publicKey, privateKey: signingKey } = await webcrypto.subtle.generateKey(P256, true, ['sign', 'verify']);
  const term = { notBefore: new Date(0), notAfter: new Date(Date.now() + days * DAY_MS) };
  const made = await X509CertificateGenerator.create({
    subject,
    issuer,
    publicKey,
    signingKey,
    signingAlgorithm: P256,
    ...term,
  });
  return new X509Certificate(made.toString('pem'));
}

function fileWith(...certificates: readonly X509Certificate[]): string {
  const path = join(folder, 'tls.pem');
  writeFileSync(path, certificates.join('\n'));
  return path;
}

it.each(['HTTP_TLS_CERT_FILE', 'NATS_TLS_CERT_FILE', 'NATS_TLS_CA_FILE'])(
  'the TLS expiry check starts warning two weeks before a configured certificate expires (setting: %s)',
  async (setting) => {
    const problemsAt = async (days: number) => certificateProblems({ [setting]: fileWith(await issue(days)) }, []);
    const message = expect.stringContaining(setting) as string;
    expect(await problemsAt(14.01)).toEqual([]);
    expect(await problemsAt(13.99)).toEqual([{ code: 'certificate_expiring', message }]);
    expect(await problemsAt(-0.01)).toEqual([{ code: 'certificate_expired', message }]);
  },
);

it('warns about an intermediate TLS certificate that expires soon, although the leaf certificate does not', async () => {
  expect(certificateProblems({}, [await issue(99), await issue(1, 'CN=authority', 'CN=root')])).toHaveLength(1);
});

it("the TLS expiry check stops warning about the broker's expiring CA certificate once the CA bundle also contains its renewal", async () => {
  const old = await issue(1, 'CN=authority');
  const broker = [await issue(99), old];
  const others = [await issue(-1, 'CN=a', 'CN=a'), await issue(99, 'CN=b', 'CN=b')];
  const problemsWith = (...own: X509Certificate[]) =>
    certificateProblems({ NATS_TLS_CA_FILE: fileWith(...others, ...own) }, broker);
  expect(problemsWith(old)).toMatchObject([{ code: 'certificate_expiring' }]);
  expect(problemsWith(old, await issue(99, 'CN=authority'))).toEqual([]);
});

it("once expiring TLS certificates are renewed, the expiry check clears its warnings and stops polling the broker's certificate", async () => {
  const renewed = await issue(99);
  let broker = [await issue(1)];
  const refreshBrokerCertificates = jest.fn(() => {
    broker = [renewed];
    return Promise.resolve();
  });
  jest.useFakeTimers();
  const watch = new CertificateWatch(
    { HTTP_TLS_CERT_FILE: fileWith(...broker) },
    { brokerCertificates: () => broker, refreshBrokerCertificates },
  );
  const problemsAfter = (ms: number): number => {
    jest.advanceTimersByTime(ms);
    watch.check();
    return watch.problems.length;
  };
  expect(problemsAfter(0)).toBe(2);
  fileWith(renewed);
  expect([10_000, 50_000, 1_000, 120_000].map(problemsAfter)).toEqual([1, 1, 0, 0]);
  expect(refreshBrokerCertificates).toHaveBeenCalledTimes(1);
});
