import { usageError } from '@concordat/tooling';

export const STORE_SETTING = 'CONCORDAT_MCP_STORE';

/** Returns true for a PostgreSQL URL, and false for a path. Its errors do not quote the text, which may have a password. */
export function isDatabaseUrl(text: string): boolean {
  const [, authority, rest = ''] = /^postgres(?:ql)?:\/\/([^/?#]*)(.*)$/s.exec(text) ?? [];
  if (authority === undefined) {
    if (text === '' || /^[\w+.-]{2,}:|:\/\/|\b(host|password|dbname)\s*=/i.test(text))
      throw usageError(`--store and ${STORE_SETTING} take a directory, or a URL that starts with postgresql://.`);
    return false;
  }
  // A part of such a password would be read as the host or the database, which the driver's errors quote.
  if (rest.includes('@') || !URL.canParse(text.replace('@/', '@host/')))
    throw usageError("the store's URL is invalid: percent-encode characters such as /, ?, # and @ in its password.");
  return true;
}
