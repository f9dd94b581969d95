/** A release that `run.mjs` has built. */
export interface Build {
  /** Such as `0.2.0`. */
  readonly version: string;
  /** The newest protocol that it knows. */
  readonly protocol: number;
  /** Its checkout, with `dist` in it. */
  readonly folder: string;
}

export const BUILDS = JSON.parse(process.env['RELEASED_BUILDS'] ?? '[]') as readonly Build[];
