import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { CLI } from '../src/testing/command-line';
import { programOf, RELEASES } from './builds';

const run = (...args: string[]): string => execFileSync(process.execPath, args, { encoding: 'utf8' });
const withoutComments = (config: string): string => config.replace(/^ *#.*\n/gm, '');

it.each(RELEASES)(
  'updates the broker configuration of release $version without a key, to that of `provision`',
  (release) => {
    const provision = ['provision', '--out', release.name];
    const file = `${release.name}/nats-0/nats-server.conf`;
    run(programOf(release, 'cli'), ...provision);
    const updated = run(CLI, 'nats-config', '--update', file);
    run(CLI, ...provision);
    expect(withoutComments(updated)).toBe(withoutComments(readFileSync(file, 'utf8')));
  },
);
