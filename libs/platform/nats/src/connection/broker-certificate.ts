import { X509Certificate } from 'node:crypto';
import { type DetailedPeerCertificate, TLSSocket } from 'node:tls';
import { type NatsConnection } from 'nats';
import { socketOf } from './client-internals';

/** Returns the verified TLS certificate of the connected server, followed by its issuers. Empty without TLS. */
export function certificateChainOf(connection: NatsConnection): readonly X509Certificate[] {
  const socket = socketOf(connection);
  if (!(socket instanceof TLSSocket)) return [];
  const chain = new Set<Buffer>();
  let link = socket.getPeerCertificate(true) as Partial<DetailedPeerCertificate> | null | undefined;
  // A root certificate is its own issuer.
  while (link?.raw !== undefined && !chain.has(link.raw)) {
    chain.add(link.raw);
    link = link.issuerCertificate;
  }
  return [...chain].map((raw) => new X509Certificate(raw));
}
