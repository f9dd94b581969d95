import { readFileSync } from 'node:fs';
import { createSecureContext, type SecureContext } from 'node:tls';

/**
 * Returns a TLS context that also trusts the current content of NODE_EXTRA_CA_CERTS. Node.js reads that file only at
 * its start, so it would reject every member once the old certificate of a renewed authority expires.
 */
export function withExtraAuthorities(): SecureContext {
  const secure = createSecureContext();
  const file = process.env['NODE_EXTRA_CA_CERTS'] ?? '';
  try {
    // The option `ca` would replace the default authorities, which may be those of the system.
    if (file !== '') (secure.context as { addCACert(pem: Buffer): void }).addCACert(readFileSync(file));
  } catch {
    // The authorities from the start still apply while the file cannot be read.
  }
  return secure;
}
