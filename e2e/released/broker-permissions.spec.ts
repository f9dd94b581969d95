import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { CLI } from '../src/testing/command-line';
import { NEWEST_RELEASE, programOf } from './builds';

const run = (...args: string[]): string => execFileSync(process.execPath, args, { encoding: 'utf8' });
const withoutComments = (config: string): string => config.replace(/^ *#.*\n/gm, '');

it(`updates the broker configuration of ${NEWEST_RELEASE.version} without a key, to that of \`setup provision\``, () => {
  const provision = ['setup', 'provision', '--out', 'identities'];
  const file = 'identities/nats-0/nats-server.conf';
  run(programOf(NEWEST_RELEASE, 'cli'), ...provision);
  const updated = run(CLI, 'setup', 'nats-config', '--update', file);
  run(CLI, ...provision);
  expect(withoutComments(updated)).toBe(withoutComments(readFileSync(file, 'utf8')));
});
