import { createPrivateKey, X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { type Server as HttpServer } from 'node:http';
import { Server as HttpsServer } from 'node:https';
import { createSecureContext } from 'node:tls';
import { type SettingProblem } from '../settings';
import { reloader } from './reloader';

/** A server's TLS certificate and private key, in PEM. */
export interface Certificate {
  readonly cert: Buffer;
  readonly key: Buffer;
  readonly certFile: string;
  readonly keyFile: string;
}

/** The settings that name the files of the TLS certificate. */
interface CertificateSettings {
  readonly HTTP_TLS_CERT_FILE?: string;
  readonly HTTP_TLS_KEY_FILE?: string;
}

function read(certFile: string, keyFile: string): Certificate {
  const [cert, key] = [readFileSync(certFile), readFileSync(keyFile)];
  createSecureContext({ cert, key });
  // OpenSSL compares a key only with a certificate of the same algorithm.
  if (!new X509Certificate(cert).checkPrivateKey(createPrivateKey(key))) throw new Error('the key does not match');
  return { cert, key, certFile, keyFile };
}

/**
 * Reads the TLS certificate that the settings name. Returns undefined if none is configured. If the files are invalid,
 * appends to `problems` and returns undefined.
 */
export function readCertificate(settings: CertificateSettings, problems: SettingProblem[]): Certificate | undefined {
  const { HTTP_TLS_CERT_FILE: certFile = '', HTTP_TLS_KEY_FILE: keyFile = '' } = settings;
  if (certFile === '' && keyFile === '') return undefined;
  if (certFile === '' || keyFile === '') {
    const key = certFile === '' ? 'HTTP_TLS_CERT_FILE' : 'HTTP_TLS_KEY_FILE';
    problems.push({ key, message: 'is missing: a certificate and its key must be set together' });
    return undefined;
  }
  try {
    return read(certFile, keyFile);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const why =
      code?.startsWith('E') === true && !code.startsWith('ERR_')
        ? message
        : 'they are not a matching PEM certificate and key';
    problems.push({ key: 'HTTP_TLS_CERT_FILE', message: `and HTTP_TLS_KEY_FILE cannot be used: ${why}` });
    return undefined;
  }
}

/**
 * Gives each new connection the certificate that is now in the files, so that a renewal needs no restart. `initial` is
 * the certificate with which the server was created, and may already be outdated.
 */
export function followCertificate(server: HttpServer | HttpsServer, initial: Certificate): void {
  if (!(server instanceof HttpsServer)) return;
  const { certFile, keyFile } = initial;
  let served = initial;
  const load = (): boolean => {
    try {
      const current = read(certFile, keyFile);
      if (!current.cert.equals(served.cert)) server.setSecureContext(current);
      served = current;
      return true;
    } catch {
      // Keep the old certificate, and try again. A renewal may have written only one of the two files so far.
      return false;
    }
  };
  // A new key is usable only with a new certificate. The server's own listener starts the handshake, so it runs last.
  server.prependListener('connection', reloader(certFile, load));
}
