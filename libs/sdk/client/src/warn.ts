/** Emits a `ConcordatWarning` in Node.js, and writes to the console elsewhere. */
export function warn(message: string): void {
  try {
    // The build of Next.js warns of each use of the bare name `process`.
    globalThis.process.emitWarning(message, 'ConcordatWarning');
  } catch {
    // A browser has no `process`. The edge runtime of Next.js has one, but its functions throw.
    console.warn(message);
  }
}
