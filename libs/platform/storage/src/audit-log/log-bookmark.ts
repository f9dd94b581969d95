import { createHmac } from 'node:crypto';

const macOf = (key: Uint8Array, text: string): string =>
  createHmac('sha256', key).update('concordat/1 log-bookmark\n').update(text).digest('hex');
/** The length of the MAC that precedes a bookmark's text. */
export const MAC_LENGTH = 64;

/**
 * Prefixes a bookmark with its MAC. Without the MAC, an attacker could move the bookmark forward and make the logger
 * skip events.
 */
export const encodeBookmark = (key: Uint8Array, text: string): string => `${macOf(key, text)}${text}`;

/** Verifies a bookmark's MAC. Returns the bookmark's text, or undefined if the MAC is invalid. */
export function verifyBookmark(key: Uint8Array, stored: string): string | undefined {
  const text = stored.slice(MAC_LENGTH);
  return stored.slice(0, MAC_LENGTH) === macOf(key, text) ? text : undefined;
}
