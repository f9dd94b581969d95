/** A setup problem that the user can fix. The message is one sentence that explains how. */
export class SetupError extends Error {
  /** @override */
  name = 'SetupError';
}
