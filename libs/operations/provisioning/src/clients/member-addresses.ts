import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type ContextMember } from '@concordat/tooling';
import { type Files } from '../files';

/** Where clients reach a member. */
export interface MemberAddress {
  readonly nodeId: string;
  readonly url: string;
  /** The only certificate authority that is trusted for `url`, as PEM text. */
  readonly ca?: string | undefined;
}

/** Writes each member's certificate authority into a file of its own, and returns the members for a context in `dir`. */
export const writeMembers = (files: Files, dir: string, members: readonly MemberAddress[]): ContextMember[] =>
  members.map(({ nodeId, url, ca }) => {
    if (ca === undefined) return { nodeId, url };
    // A Kubernetes Secret has no subdirectories.
    const file = join(dir, `member-${nodeId}.pem`);
    files.keep(file, ca);
    // A saved context may still refer to the file of release 0.4.0.
    const earlier = join(dir, 'members', `${nodeId}.pem`);
    if (existsSync(earlier)) files.keep(earlier, ca);
    return { nodeId, url, ca: file };
  });
