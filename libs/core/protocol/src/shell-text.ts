const QUOTED = /^(["'])(.*)\1$/s;

/**
 * Removes enclosing quotes and white space, including the carriage return of a Windows file. A shell, Compose and
 * systemd remove these themselves, but `docker run --env-file`, Kubernetes and scripts pass them on.
 */
export function normalizeText(text: string): string {
  const trimmed = text.trim();
  return QUOTED.exec(trimmed)?.[2]?.trim() ?? trimmed;
}

/** A Windows path in which no shell interprets a character between double quotes. */
const WINDOWS_PATH = /^[A-Za-z]:(\\[\p{L}\p{N} _.,'()&@+=~#-]+)+$/u;

/**
 * Quotes a text, if necessary, so that a POSIX shell reads it as one word. A Windows path gets double quotes, because
 * cmd.exe knows no others.
 */
export function shellWord(text: string): string {
  if (WINDOWS_PATH.test(text)) return `"${text}"`;
  return /^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", String.raw`'\''`)}'`;
}
