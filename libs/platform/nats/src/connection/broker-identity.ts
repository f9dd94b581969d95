import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { checkServerIdentity, type PeerCertificate } from 'node:tls';

const CLIENT_AUTHENTICATION = '1.3.6.1.5.5.7.3.2';

/**
 * Returns the host names and addresses that are accepted in the TLS certificate of the server at `host`. `namedHosts`
 * are the hosts that the user configured.
 *
 * A NATS cluster advertises its servers by IP address, but their certificates usually list host names. So, as in other
 * NATS clients, a server at an advertised address may present a certificate for any configured host name.
 */
export function acceptedHosts(host: string, namedHosts: readonly string[]): readonly string[] {
  if (isIP(host) === 0 || namedHosts.includes(host)) return [host];
  return [host, ...namedHosts.filter((named) => isIP(named) === 0)];
}

function isValidFor(host: string, certificate: PeerCertificate): boolean {
  if (isIP(host) === 0) return checkServerIdentity(host, certificate) === undefined;
  return new X509Certificate(certificate.raw).checkIP(host) !== undefined;
}

/**
 * Returns whether `concordat setup provision` issued this TLS certificate to a member or a guard, not to the broker.
 * The host names cannot show this, because all provisioned certificates list `localhost`, 127.0.0.1 and every `--host`.
 * The key usage does: only the broker's certificates also allow client authentication.
 */
function isOfMemberOrGuard(certificate: PeerCertificate): boolean {
  const { issuer, serialNumber } = new X509Certificate(certificate.raw);
  const isProvisioned =
    /^CN=Concordat [\w-]+$/.test(issuer) &&
    /^01[0-9A-F]{30}$/.test(serialNumber) &&
    isValidFor('localhost', certificate);
  return isProvisioned && certificate.ext_key_usage?.includes(CLIENT_AUTHENTICATION) !== true;
}

/** Returns an error unless the certificate, whose chain is already verified, identifies a broker at one of `hosts`. */
export function checkBrokerIdentity(hosts: readonly string[], certificate: PeerCertificate): Error | undefined {
  const listed = certificate.subjectaltname ?? 'no host';
  if (!hosts.some((host) => isValidFor(host, certificate)))
    return new Error(
      `the server's certificate is not valid for ${hosts.join(' or ')}: it lists ${listed}. ` +
        'Connect by one of these, or add the address to the certificate (concordat setup provision --host)',
    );
  if (isOfMemberOrGuard(certificate))
    return new Error(`the server's certificate belongs to a member or guard, not to the broker: it lists ${listed}`);
  return undefined;
}
