import dns from 'node:dns';
import { once } from 'node:events';
import { mkdtempSync, renameSync, rmSync } from 'node:fs';
import { type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { issueCertificate } from '@concordat/nats/testing';
import { Module } from '@nestjs/common';
import { createHttpApp, HTTP_OPTIONS } from '../http-app';
import { OPEN_ACCESS } from './access-policy';
import { readCertificate } from './certificate';

/** The second address takes the place of ::1, which many containers lack. */
const ADDRESSES = ['127.0.0.1', '127.0.0.2'];

@Module({ providers: [{ provide: HTTP_OPTIONS, useValue: { bodyBytesMax: 1 } }] })
class EmptyModule {}

const folder = mkdtempSync(join(tmpdir(), 'concordat-certificate-'));
afterAll(() => {
  jest.restoreAllMocks();
  rmSync(folder, { recursive: true });
});

function lookup(host: string, { all }: dns.LookupOptions, done: (...result: unknown[]) => void): void {
  const found = (host === 'localhost' ? ADDRESSES : [host]).map((address) => ({ address, family: 4 }));
  process.nextTick(done, null, all === true ? found : found[0]?.address, 4);
}

it('a service serves a renewed certificate on every address of localhost', async () => {
  jest
    .spyOn(dns, 'lookup')
    .mockImplementation(((host: string, options: never, done = options) => lookup(host, options, done)) as never);
  const { certFile, keyFile } = await issueCertificate(folder, ADDRESSES);
  const certificate = readCertificate({ HTTP_TLS_CERT_FILE: certFile, HTTP_TLS_KEY_FILE: keyFile }, [])!;
  const app = await createHttpApp({ module: EmptyModule }, { ...OPEN_ACCESS, certificate });
  try {
    const { port } = (await app.listen(0, 'localhost')).address() as AddressInfo;
    const renewed = await issueCertificate(folder, ADDRESSES);
    renameSync(renewed.certFile, certFile);
    renameSync(renewed.keyFile, keyFile);
    for (const host of ADDRESSES) {
      const socket = connect({ host, port, ca: renewed.cert });
      await expect(once(socket, 'secureConnect')).resolves.toEqual([]);
      await once(socket.end().resume(), 'close');
    }
  } finally {
    await app.close();
  }
});
