import { X509Certificate } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { acceptedHosts, checkBrokerIdentity } from './broker-identity';
import { issueCertificate } from '../testing/certificates';

const folder = mkdtempSync(join(tmpdir(), 'concordat-identity-'));
afterAll(() => rmSync(folder, { recursive: true }));

it.each([
  ['a configured name', 'nats-0', ['nats-0', 'nats-1'], ['nats-0']],
  ['a configured address', '10.0.0.1', ['10.0.0.1', 'nats-1'], ['10.0.0.1']],
  ['an advertised address', '10.0.0.2', ['10.0.0.1', 'nats-1'], ['10.0.0.2', 'nats-1']],
  ['an advertised address, with no configured names', 'fd00::2', ['fd00::1'], ['fd00::2']],
  ['an advertised name', 'nats-2', ['nats-0'], ['nats-2']],
])(
  "the hosts accepted in a broker's TLS certificate are derived from the dialled host and the configured hosts (dialled: %s)",
  (_, host, named, accepted) => {
    expect(acceptedHosts(host, named)).toEqual(accepted);
  },
);

it.each([
  ['fd00::1', ['fd00:0:0:0:0:0:0:1'], true],
  ['fd00::2', ['fd00::1', 'localhost'], false],
  ['::1', ['localhost', '127.0.0.1'], false],
  ['a.example.org', ['*.example.org'], true],
])(
  "a broker's TLS certificate is accepted only if it covers the broker's host (host: %s, certificate lists: %j)",
  async (host, listed, isValid) => {
    const { cert } = await issueCertificate(folder, listed);
    expect(checkBrokerIdentity([host], new X509Certificate(cert).toLegacyObject()) === undefined).toBe(isValid);
  },
);
