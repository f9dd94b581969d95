/** Formats a figure with the result of its criterion, and sets the exit code to 1 after a miss. */
export function verdict(figure: string | number, isMet: boolean): string {
  if (!isMet) process.exitCode = 1;
  return `${figure} ${isMet ? 'ok' : 'MISSED'}`;
}
