import { createPrivateKey, X509Certificate } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { unlessThrown } from '@concordat/protocol';
import { usageError } from '@concordat/tooling';

/** Returns the certificates in a PEM file. A missing or damaged one trusts no authority, and is left out. */
function certificatesIn(path: string): readonly X509Certificate[] {
  const blocks = existsSync(path) ? readFileSync(path, 'utf8').split(/(?=-----BEGIN )/) : [];
  return blocks.flatMap((pem) => unlessThrown(() => [new X509Certificate(pem)]) ?? []);
}

function hasKeyIn(certificate: X509Certificate, keyFile: string): boolean {
  try {
    return certificate.checkPrivateKey(createPrivateKey(readFileSync(keyFile)));
  } catch {
    // The key is missing or damaged.
    return false;
  }
}

/**
 * Returns true if issuing certificates with `keyFile` would replace an authority in one of `caFiles`. Running processes
 * would reject the new certificates, so this function throws a CliError instead, unless `isAllowed`.
 */
export function checkAuthorityReplacement(keyFile: string, caFiles: readonly string[], isAllowed: boolean): boolean {
  const replaced = caFiles.find((path) => certificatesIn(path).some((each) => !hasKeyIn(each, keyFile)));
  if (replaced === undefined || isAllowed) return replaced !== undefined;
  const cause = existsSync(keyFile)
    ? `${replaced} contains a certificate authority whose key is not ${keyFile}`
    : `the certificate authority's key ${keyFile} is missing`;
  throw usageError(
    `cannot issue TLS certificates: ${cause}. Restore that authority's key, and run the command again. ` +
      'To replace the authority and all certificates instead, pass --new-authority; every process then needs the new files.',
  );
}
