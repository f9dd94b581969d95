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
];
