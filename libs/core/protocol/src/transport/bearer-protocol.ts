import { fromBase64Url, toBase64Url } from '../bytes';
import { unlessThrown } from '../unless-thrown';
import { utf8Bytes, utf8Text } from '../utf8';

/** The characters allowed in a WebSocket subprotocol name (a `token` in RFC 9110). */
const NAME = /^[\w!#$%&'*+.^`|~-]+$/;
const PLAIN = 'concordat.bearer.';
const ENCODED = 'concordat.bearer64.';

/**
 * Trims a token, for example to remove the final line break of a file. Throws a TypeError if the token contains white
 * space or control characters; the error does not reveal the token.
 */
export function bareToken(text: string): string {
  const token = text.trim();
  if (/[\s\p{Cc}]/u.test(token)) throw new TypeError('a token must not contain white space or control characters');
  return token;
}

/**
 * Returns the WebSocket subprotocol name that carries a bearer token. Browsers need this because they cannot set
 * headers on a WebSocket (Spec §13.3). A token is encoded in base64url if it contains characters that a subprotocol
 * name forbids, as the output of `openssl rand -base64` often does.
 */
export function bearerProtocol(text: string): string {
  const token = text.trim();
  return NAME.test(token) ? PLAIN + token : ENCODED + toBase64Url(utf8Bytes(token));
}

/** Extracts the bearer token from a WebSocket subprotocol. Returns undefined if there is none. */
export function tokenOfProtocol(protocol: string): string | undefined {
  if (protocol.startsWith(PLAIN)) return protocol.slice(PLAIN.length);
  if (!protocol.startsWith(ENCODED)) return undefined;
  return unlessThrown(() => utf8Text(fromBase64Url(protocol.slice(ENCODED.length))));
}
