/** A deliberate change that breaks examples of the newest release's documentation. */
interface Difference {
  /** A part of the changelog's line with the upgrade step. */
  readonly changelog: string;
  /** The examples that fail because of it, as `PAGE:LINE`. */
  readonly examples: readonly string[];
}

export const DIFFERENCES: readonly Difference[] = [];
