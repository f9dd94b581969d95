import { execFileSync } from 'node:child_process';
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from '@concordat/tooling/testing';
import { descriptorTarget } from './descriptors';
import { ignoredSignals, withIgnoredSignals } from './ignored-signals';
import { procFile } from './process-table';

jest.mock('./process-table');
jest.mock('./descriptors');

const folder = temporaryFolder();
afterAll(folder.remove);

const NOHUP = { _: '/usr/bin/nohup' };
/** The signal mask of a Python parent process during `os.system`, when it ignores SIGINT, SIGQUIT and SIGPIPE. */
const OWN_MASK = 'SigIgn:\t0000000000001006\n';

it.each<[string, Record<string, string>, Record<string, string>, string[]]>([
  ['a parent that ignores SIGHUP', {}, { status: 'SigIgn:\t0000000000000001\n' }, ['SIGHUP']],
  ['a parent that ignores only other signals', {}, { status: OWN_MASK }, []],
  ['nohup in bash', NOHUP, {}, ['SIGHUP']],
  ['a supervisor that nohup has started, and that handles SIGHUP', NOHUP, { environ: '_=/usr/bin/nohup\0' }, []],
  ['`timeout nohup` before the CLI', {}, { cmdline: `timeout\0nohup\0${process.argv0}\0` }, ['SIGHUP']],
  ['nohup in the child command', {}, { cmdline: 'timeout\0concordat\0lock\0a\0--\0nohup\0make\0' }, []],
  ['nohup at a terminal', {}, { 'fdinfo/0': 'flags:\t0100001\n' }, ['SIGHUP']],
  ['input from /dev/null', {}, { 'fdinfo/0': 'flags:\t0100000\n' }, []],
])(
  'the CLI detects whether it was launched with SIGHUP ignored, as under nohup (scenario: %s)',
  (_, env, files, expected) => {
    jest.replaceProperty(process, 'ppid', -1);
    jest.mocked(procFile).mockImplementation((_pid, name) => files[name] ?? '');
    jest.mocked(descriptorTarget).mockReturnValue('/dev/null');
    expect(ignoredSignals(env)).toEqual(expected);
  },
);

it.each(['shell', 'with=sign'])(
  'a program that the CLI launches with SIGHUP ignored survives that signal (program file name: %s)',
  (name) => {
    symlinkSync('/bin/sh', join(folder.path, name));
    const words = [join(folder.path, name), '-c', 'kill -HUP $$; echo survived'];
    const [file = '', ...args] = withIgnoredSignals(words, ['SIGHUP']);
    expect(execFileSync(file, args, { encoding: 'utf8' })).toBe('survived\n');
  },
);
