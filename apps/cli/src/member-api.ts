import { HttpApi } from '@concordat/tooling';
import { memberUrlOf, type ServerOptions, type Session, tokenOf } from './session';

/** Returns a client for a member or guard, with the token and the certificate authorities that apply to its address. */
export function apiAt(url: string, session: Session, Api = HttpApi): HttpApi {
  const { token, ca } = session.target.credentialsFor([url], tokenOf(session));
  return new Api(url, token, { ca, context: session.target.context?.name });
}

/** Returns a client for the member that `memberUrlOf` selects. Throws a CliError if the address or token is invalid. */
export const apiOf = (options: ServerOptions, session: Session): HttpApi =>
  apiAt(memberUrlOf(options, session), session);
