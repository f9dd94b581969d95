import { memberUrls } from '@concordat/client/internal';
import { HttpApi } from '@concordat/tooling';
import { FailoverApi } from './contexts/member-failover';
import { memberUrlOf, type ServerOptions, type Session, tokenOf } from './session';

/** A suspended member accepts a connection, but never completes the handshake. Another member can then be tried. */
const CONNECT_MS = 5_000;

/** Returns a client for a member or guard, with the credentials and certificate authorities that apply to its address. */
export function apiAt(url: string, session: Session, Api = HttpApi): HttpApi {
  const { token, proof, ca } = session.target.credentialsFor(url, tokenOf(session));
  const members = session.target.urlsOf('member');
  const connectMs = members.length > 1 && members.includes(url) ? CONNECT_MS : undefined;
  return new Api(url, token, { ca, proof, connectMs, context: session.target.context?.name });
}

/** Returns a client for each known member, without failover. If the user has named a member, it returns only that one. */
export function memberApisOf(options: ServerOptions, session: Session): HttpApi[] {
  const isNamed = options.server !== undefined || session.setting('CONCORDAT_URL') !== undefined;
  const urls = new Set([memberUrlOf(options, session), ...(isNamed ? [] : session.target.urlsOf('member'))]);
  return [...urls].map((url) => apiAt(url, session));
}

/**
 * Returns a client for the member that `memberUrlOf` selects. It fails over to the other members of a context, unless
 * the user has named one. Throws a CliError if the address or token is invalid.
 */
export function apiOf(options: ServerOptions, session: Session): HttpApi {
  const { target, output } = session;
  const { context } = target;
  const first = memberUrlOf(options, session);
  const ranked = target.urlsOf('member');
  if (context === undefined || options.server !== undefined || ranked.length === 1) return apiAt(first, session);
  const urls = memberUrls(context);
  const expected = new Set([urls[0], ...context.servers]);
  const onResponse = (url: string): void => {
    if (expected.has(url)) return;
    expected.add(url);
    // Most of these responses are unsigned, so the user must know that another party has sent them.
    const message = `using the member at ${url} in place of ${urls[0] ?? ''}`;
    output.event({ event: 'failed_over', url, message }, `concordat: ${message}.`);
  };
  const tokenServers = (context.tokenFile ?? tokenOf(session)) === undefined ? [] : context.servers;
  return new FailoverApi(
    ranked.map((url) => apiAt(url, session)),
    { urls, tokenServers, onResponse },
  );
}
