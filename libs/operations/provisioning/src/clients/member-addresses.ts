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
    const file = join(dir, 'members', `${nodeId}.pem`);
    files.keep(file, ca);
    return { nodeId, url, ca: file };
  });
