/** Splits a JSON pointer into names. RFC 6901, section 4: in this order, `~01` becomes `~1` and not `/`. */
export const pointerTokens = (pointer: string): string[] =>
  pointer
    .split('/')
    .slice(1)
    .map((token) => token.replaceAll('~1', '/').replaceAll('~0', '~'));
