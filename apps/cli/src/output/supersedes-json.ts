import { readJson } from '@concordat/tooling';
import { type Supersedes } from './earlier-file';

/** A larger file is kept without being read. */
const BYTES_MAX = 256 * 1024 * 1024;

/** Returns a rule for JSON files: the new file supersedes one of its format and swarm for which `contains` holds. */
export const supersedesJson =
  <T extends { readonly format: string; readonly swarm_id: string }>(
    next: T,
    contains: (earlier: T) => boolean,
  ): Supersedes =>
  (file) => {
    const earlier = readJson(file, 'earlier file', BYTES_MAX) as T;
    return earlier.format === next.format && earlier.swarm_id === next.swarm_id && contains(earlier);
  };
