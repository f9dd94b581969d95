// Provides a nats-server that is as new as the pinned image. Debian 12 has only 2.9, the oldest supported version.
import { spawnSync } from 'node:child_process';
import { readFileSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fromDebianSuite } from './debian-suite.mjs';
import { ROOT, SetupError, TOOLS } from './ensure.mjs';
import { givenSetting } from './given.mjs';

/** A Debian release whose nats-server has the minor version of the pinned image, or a newer one. */
const SUITE = 'forky';
const SETTING = 'CURRENT_NATS_SERVER_BIN';

/** Returns the version of the image in docker-compose.yml without its patch number, such as `2.15`. */
function pinnedMinor() {
  const [, minor] = /NATS_IMAGE:-nats:(\d+\.\d+)\./.exec(readFileSync(join(ROOT, 'docker-compose.yml'), 'utf8')) ?? [];
  if (minor === undefined) throw new SetupError('docker-compose.yml must pin NATS_IMAGE as nats:MAJOR.MINOR.PATCH.');
  return minor;
}

/** @param {string} path @returns {string | undefined} undefined if the file is missing or does not run here */
const versionOf = (path) =>
  /^nats-server: v(\S+)/.exec(spawnSync(path, ['--version'], { encoding: 'utf8' }).stdout ?? '')?.[1];

/**
 * Returns a nats-server that has at least the minor version of the pinned image: `CURRENT_NATS_SERVER_BIN`, or Debian's
 * package, which is unpacked into this repository. Throws a SetupError if none is available.
 *
 * @returns {{ path: string, version: string }}
 */
export function ensureCurrentNatsServer() {
  const minimum = pinnedMinor();
  const isCurrent = (version = '0') => version.localeCompare(minimum, 'en', { numeric: true }) >= 0;
  const named = givenSetting(SETTING);
  const folder = join(TOOLS, 'nats-server-current');
  const path = named ? resolve(named) : join(folder, 'usr', 'sbin', 'nats-server');
  if (!named && !isCurrent(versionOf(path))) {
    process.stderr.write(`concordat: fetching nats-server of Debian ${SUITE} (apt-get)\n`);
    rmSync(folder, { recursive: true, force: true });
    fromDebianSuite(SUITE, folder, ['nats-server']);
  }
  const version = versionOf(path);
  if (version !== undefined && isCurrent(version)) return { path, version };
  const found = version === undefined ? 'is missing or does not run' : `has version ${version}`;
  throw new SetupError(
    `These tests need nats-server ${minimum} or newer, but ${named || `the one of Debian ${SUITE}`} ${found}: download one (https://nats.io/download), and set ${SETTING} to its path.`,
  );
}
