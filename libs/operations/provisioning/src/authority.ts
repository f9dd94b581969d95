// The certificate library requires this polyfill to be loaded first.
import 'reflect-metadata';
import {
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  randomBytes,
  webcrypto,
  X509Certificate,
} from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { DAY_MS } from '@concordat/protocol';
import { usageError } from '@concordat/tooling';
import {
  AuthorityKeyIdentifierExtension,
  BasicConstraintsExtension,
  ExtendedKeyUsage,
  ExtendedKeyUsageExtension,
  type Extension,
  KeyUsageFlags,
  KeyUsagesExtension,
  SubjectAlternativeNameExtension,
  SubjectKeyIdentifierExtension,
  X509CertificateGenerator,
} from '@peculiar/x509';
import { type Files } from './files';

const AUTHORITY_DAYS = 3_650;
/** The lifetime of a server's TLS certificate. Browsers reject much longer lifetimes. */
const CERTIFICATE_DAYS = 730;
/** A TLS certificate that expires within this many days is reissued. */
const LEFT_MIN_DAYS = 90;
/** TLS certificates are backdated by this much to tolerate clock skew. */
const BACKDATED_MS = 60 * 60 * 1_000;

const P256 = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' } as const;

/** The subject of a TLS certificate. */
export interface Subject {
  /** The common name, which is also the first subject alternative name. */
  readonly name: string;
  /** Additional host names and IP addresses. */
  readonly hosts: readonly string[];
  /**
   * `peer` is for the broker's servers, which also connect to each other as TLS clients. Only these certificates allow
   * client authentication, so no other server can join the broker's cluster.
   */
  readonly use: 'server' | 'peer';
}

/** Imports a PEM private key as the WebCrypto key pair that the certificate library requires. */
async function keysOf(pem: string): Promise<webcrypto.CryptoKeyPair> {
  const { subtle } = webcrypto;
  const privateKey = createPrivateKey(pem);
  const pkcs8 = privateKey.export({ type: 'pkcs8', format: 'der' });
  const spki = createPublicKey(privateKey).export({ type: 'spki', format: 'der' });
  return {
    privateKey: await subtle.importKey('pkcs8', pkcs8, P256, false, ['sign']),
    publicKey: await subtle.importKey('spki', spki, P256, true, ['verify']),
  };
}

/**
 * Returns the private key in a file, and generates the file if it does not exist. Never replaces a key. Throws a
 * CliError if the file does not contain a P-256 key.
 */
function keyIn(files: Files, path: string): string {
  files.make(path, () => {
    const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
    return privateKey.export({ type: 'pkcs8', format: 'pem' });
  });
  const pem = readFileSync(path, 'utf8');
  try {
    if (createPrivateKey(pem).asymmetricKeyDetails?.namedCurve === 'prime256v1') return pem;
  } catch {
    // The error below reports this without quoting the file's content.
  }
  throw usageError(
    `${path} does not contain a P-256 private key: restore the file, or move it away to generate a new key.`,
  );
}

const certificateIn = (path: string): X509Certificate | undefined => {
  try {
    return new X509Certificate(readFileSync(path));
  } catch {
    // A missing or damaged certificate is simply reissued.
    return undefined;
  }
};

const term = (days: number): { readonly notBefore: Date; readonly notAfter: Date } => ({
  notBefore: new Date(Date.now() - BACKDATED_MS),
  notAfter: new Date(Date.now() + days * DAY_MS),
});

const lasts = (certificate: X509Certificate): boolean =>
  Date.parse(certificate.validTo) > Date.now() + LEFT_MIN_DAYS * DAY_MS;

const serialNumber = (): string => `01${randomBytes(15).toString('hex')}`;

/**
 * Returns true if the server's directory contains a TLS certificate that matches its key, is signed by this authority,
 * covers all its names, and does not expire soon.
 */
export function isCertified(folder: string, { name, hosts, use }: Subject, authority: string): boolean {
  const own = certificateIn(join(folder, 'tls.pem'));
  const [key, by] = [join(folder, 'tls-key.pem'), new X509Certificate(authority)];
  if (own === undefined || !existsSync(key) || !lasts(own) || !lasts(by)) return false;
  const names = own.subjectAltName?.split(', ') ?? [];
  const isNamed = [name, ...hosts].every((host) =>
    isIP(host) === 0 ? names.includes(`DNS:${host}`) : own.checkIP(host) !== undefined,
  );
  const isForPeers = own.keyUsage.includes(ExtendedKeyUsage.clientAuth);
  return (
    isNamed &&
    isForPeers === (use === 'peer') &&
    own.verify(by.publicKey) &&
    own.checkPrivateKey(createPrivateKey(readFileSync(key)))
  );
}

/** The certificate authority that issues a swarm's TLS certificates. Only provisioning needs its directory. */
export class Authority {
  private constructor(
    private readonly files: Files,
    private readonly keys: webcrypto.CryptoKeyPair,
    private readonly name: string,
    /** The authority's own certificate, in PEM format. */
    readonly pem: string,
  ) {}

  /** Opens the authority, or creates it. If its certificate expires soon, issues a new one for the same key. */
  static async open(files: Files, folder: string, swarm: string): Promise<Authority> {
    const keys = await keysOf(keyIn(files, join(folder, 'ca-key.pem')));
    const path = join(folder, 'ca.pem');
    const own = certificateIn(path);
    const spki = Buffer.from(await webcrypto.subtle.exportKey('spki', keys.publicKey));
    const isGood = own?.publicKey.export({ type: 'spki', format: 'der' }).equals(spki) === true && lasts(own);
    if (!isGood) {
      const certificate = await X509CertificateGenerator.createSelfSigned({
        ...{ name: `CN=Concordat ${swarm}`, keys, signingAlgorithm: P256, serialNumber: serialNumber() },
        ...term(AUTHORITY_DAYS),
        extensions: [
          new BasicConstraintsExtension(true, 0, true),
          new KeyUsagesExtension(KeyUsageFlags.keyCertSign | KeyUsageFlags.cRLSign, true),
          await SubjectKeyIdentifierExtension.create(keys.publicKey),
        ],
      });
      files.write(path, `${certificate.toString('pem')}\n`);
    }
    return new Authority(files, keys, `CN=Concordat ${swarm}`, readFileSync(path, 'utf8'));
  }

  /**
   * Writes a server's `tls-key.pem` and `tls.pem`. Generates the key if it is missing, and issues a certificate unless
   * the existing one is still suitable.
   */
  async certify(folder: string, subject: Subject): Promise<void> {
    const { publicKey } = await keysOf(keyIn(this.files, join(folder, 'tls-key.pem')));
    if (isCertified(folder, subject, this.pem)) return;
    const certificate = await X509CertificateGenerator.create({
      ...{ subject: `CN=${subject.name}`, issuer: this.name, serialNumber: serialNumber() },
      ...{ publicKey, signingKey: this.keys.privateKey, signingAlgorithm: P256 },
      ...term(CERTIFICATE_DAYS),
      extensions: await this.extensionsFor(subject, publicKey),
    });
    this.files.write(join(folder, 'tls.pem'), `${certificate.toString('pem')}\n`);
  }

  private async extensionsFor({ name, hosts, use }: Subject, publicKey: webcrypto.CryptoKey): Promise<Extension[]> {
    const uses =
      use === 'peer' ? [ExtendedKeyUsage.serverAuth, ExtendedKeyUsage.clientAuth] : [ExtendedKeyUsage.serverAuth];
    return [
      new BasicConstraintsExtension(false, undefined, true),
      new KeyUsagesExtension(KeyUsageFlags.digitalSignature, true),
      new ExtendedKeyUsageExtension(uses),
      new SubjectAlternativeNameExtension(
        [...new Set([name, ...hosts])].map((host) => ({ type: isIP(host) === 0 ? 'dns' : 'ip', value: host })),
      ),
      await SubjectKeyIdentifierExtension.create(publicKey),
      await AuthorityKeyIdentifierExtension.create(this.keys.publicKey),
    ];
  }
}
