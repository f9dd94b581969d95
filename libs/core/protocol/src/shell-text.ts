const QUOTED = /^(["'])(.*)\1$/s;

/**
 * Removes enclosing quotes and white space, including the carriage return of a Windows file. A shell, Compose and
 * systemd remove these themselves, but `docker run --env-file`, Kubernetes and scripts pass them on.
 */
export function normalizeText(text: string): string {
  const trimmed = text.trim();
  return QUOTED.exec(trimmed)?.[2]?.trim() ?? trimmed;
}

/** Quotes a text, if necessary, so that a POSIX shell reads it as one word. */
export const shellWord = (text: string): string =>
  /^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", String.raw`'\''`)}'`;
