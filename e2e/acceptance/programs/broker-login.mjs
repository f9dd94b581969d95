import { readFileSync } from 'node:fs';
import { nkeyAuthenticator, nkeys } from '@nats-io/transport-node';

/** Returns the options of a NATS connection. The files with the broker's credentials are passed as in docs/nestjs.md. */
export function brokerLogin(servers, nkeyFile, caFile) {
  if (!nkeyFile) return { servers };
  const seed = Buffer.from(readFileSync(nkeyFile, 'utf8').trim());
  return {
    servers,
    tls: { caFile },
    authenticator: nkeyAuthenticator(seed),
    inboxPrefix: `_INBOX.${nkeys.fromSeed(seed).getPublicKey()}`,
  };
}
