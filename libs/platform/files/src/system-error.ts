/** Returns the error code of a failed system call, such as `ENOENT`, or undefined. */
export const systemCode = (thrown: unknown): string | undefined => {
  const code = (thrown as { code?: unknown } | null)?.code;
  return typeof code === 'string' ? code : undefined;
};

export const hasSystemCode = (thrown: unknown, ...codes: readonly string[]): boolean =>
  codes.includes(systemCode(thrown) ?? '');

export const isMissing = (thrown: unknown): boolean => systemCode(thrown) === 'ENOENT';
