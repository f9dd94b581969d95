import { patch, test } from './build.mjs';

const OUTPUT = 'cli/output/output-file';

/** Mutants of the rules for the files that commands write. */
export const OUTPUT_FILES = [
  {
    name: 'output-deletes-any-file',
    section: '20.13',
    rule: 'An earlier file is deleted only if it is empty, identical or superseded.',
    patches: [patch('cli/output/earlier-file', 'isUnnecessary(earlier, replacement)', 'true')],
    killers: [test(OUTPUT, 'loses nothing when it replaces another file')],
  },
  {
    name: 'output-overwrites-concurrent-run',
    section: '20.13',
    rule: 'An output never takes a name that another file has.',
    patches: [patch('cli/output/earlier-file', 'linkSync(draft, target);', 'renameSync(draft, target);')],
    killers: [test(OUTPUT, 'is refused if it must be new, and another run creates it first')],
  },
  {
    name: 'output-moves-key',
    section: '20.13',
    rule: 'An output neither replaces nor moves a private key.',
    patches: [patch('cli/output/output-target', 'what !== undefined', 'false')],
    killers: [test(OUTPUT, 'neither replaces nor moves a private key')],
  },
  {
    name: 'private-output-in-shared-file',
    section: '20.13',
    rule: 'Private content does not enter a file that others may read.',
    patches: [patch('cli/output/output-file', 'mayWriteInPlace = earlier !== undefined', 'mayWriteInPlace = true')],
    killers: [test(OUTPUT, 'never copies private content into a file that it cannot rename')],
  },
  {
    name: 'export-replaces-rewritten-log',
    section: '20.13',
    rule: 'An export supersedes only the entries that it has unchanged.',
    patches: [patch('cli/log/earlier-export', ' && current.text === text', '')],
    killers: [test('cli/commands/audit/log', 'keeps an export with an entry that the logger has changed since')],
  },
  {
    name: 'export-replaces-other-swarm',
    section: '20.13',
    rule: 'An export supersedes only an export of the same log and selection.',
    patches: [patch('cli/log/earlier-export', 'earlier.subject !== next.subject || ', '')],
    killers: [test('cli/commands/audit/log', 'keeps each export of another swarm under a new name')],
  },
  {
    name: 'decision-before-output-check',
    section: '20.13',
    rule: 'Nothing is proposed if the certificate cannot be saved.',
    patches: [
      patch('cli/commands/proposals/propose', 'if (options.cert !== undefined) checkOutput(options.cert);', ''),
    ],
    killers: [
      test('cli/commands/proposals/asking', '`proposal submit --cert` proposes nothing if the file cannot be written'),
    ],
  },
  {
    name: 'lost-output-succeeds',
    section: '20.13',
    rule: 'A failed write to standard output fails the command.',
    patches: [patch('cli/program', 'await surroundings.finishOut?.();', '')],
    killers: [test('cli/output/standard-output')],
  },
  {
    name: 'report-in-data',
    section: '20.13',
    rule: 'Data never shares standard output with a report.',
    patches: [patch('cli/arguments/file-arguments', 'session.output.reserveForData();', '')],
    killers: [test('cli/arguments/file-arguments')],
  },
  {
    name: 'stream-taken-twice',
    section: '20.13',
    rule: 'Two arguments cannot use the same standard stream.',
    patches: [patch('cli/session', 'other !== undefined', 'false')],
    killers: [test('cli/arguments/file-arguments')],
  },
  {
    name: 'values-follow-umask',
    section: '20.13',
    rule: 'A new file with values of the swarm is readable only by its owner.',
    patches: [patch('cli/output/output-file', '0o666 : 0o600', '0o666 : 0o666')],
    killers: [test('cli/output/output-file')],
  },
  {
    name: 'partial-result-succeeds',
    section: '20.13',
    rule: 'An incomplete result has a failing exit code.',
    patches: [patch('cli/output/partial-result', 'allowPartial !== true', 'false')],
    killers: [test('cli/output/partial-result')],
  },
];
