import assert from 'node:assert';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { connect } from '@concordat/client';
import { ROOT } from '../src/testing/swarm';
import { USER_ENVIRONMENT } from '../src/testing/user-environment';

/** An entry of releases/releases.json. */
export interface Release {
  readonly name: string;
  readonly commit: string;
  /** The release's version, such as `0.2.0`. */
  readonly version: string;
  /** The newest protocol version that the release supports. */
  readonly protocol: number;
}

/** All releases, oldest first. */
export const RELEASES = JSON.parse(readFileSync(join(ROOT, 'releases/releases.json'), 'utf8')) as readonly Release[];

const newest = RELEASES.at(-1);
assert(newest, 'releases/releases.json lists no release');

/** The only release whose programs and members must work with this version. */
export const NEWEST_RELEASE: Release = newest;

/** Returns the directory with the release's sources and `dist`. The first call in a checkout builds the release. */
export function rootOf(release: Release): string {
  const script = pathToFileURL(join(ROOT, 'releases/build.mjs')).href;
  const task = `import(process.argv[1]).then(({ buildRelease }) => console.log(buildRelease(${JSON.stringify(release)})))`;
  // Git may need the user's `safe.directory` setting. Jest sets NODE_ENV, which must not affect the build.
  const env = { ...USER_ENVIRONMENT, NODE_ENV: undefined };
  return execFileSync(process.execPath, ['-e', task, script], { encoding: 'utf8', env }).trim();
}

/** Returns the path of one of the release's apps. */
export const programOf = (release: Release, app: string): string => join(rootOf(release), 'dist/apps', app, 'main.cjs');

/** Loads the release's client library. */
export const clientOf = (release: Release): { connect: typeof connect } =>
  createRequire(__filename)(join(rootOf(release), 'dist/client/index.cjs')) as { connect: typeof connect };
