import { patch, test } from './build.mjs';

/** @import { Mutant } from '../types' */

/**
 * Mutants of the rules by which damage to the audit log is stated, and cannot hide an entry.
 *
 * @type {readonly Mutant[]}
 */
export const LOG_DAMAGE = [
  {
    name: 'altered-entry-served',
    section: '12',
    rule: 'A read compares each entry with its hash.',
    patches: [patch('storage/audit-log/log-segment', 'if (!this.isLeaf(index, text)) {', 'if (text.length < 0) {')],
    killers: [test('storage/audit-log/damaged-files', 'a read finds an altered entry by itself, and stops before it')],
  },
  {
    name: 'stored-hash-unverified',
    section: '12',
    rule: 'A stored leaf hash is used only with a valid MAC.',
    patches: [patch('storage/audit-log/leaf-file', 'record.equals(this.recordOf(index, leaf))', 'record.length > 0')],
    killers: [test('storage/audit-log/damaged-files', 'a hash without a valid MAC is not used for a damaged entry')],
  },
  {
    name: 'written-to-deleted-file',
    section: '12',
    rule: 'The logger appends only to the file that it has written.',
    patches: [patch('storage/audit-log/entry-files', 'file?.size() === last.bytes', 'file !== undefined')],
    killers: [
      test(
        'storage/audit-log/damaged-files',
        'entries are not lost if they are written after the newest file was emptied',
      ),
    ],
  },
  {
    name: 'archived-entry-unverified',
    section: '12',
    rule: "A read verifies each archived entry's proof.",
    patches: [patch('storage/audit-log/log-archive', ' && isProvenBy(hash, receipts, kept)', '')],
    killers: [
      test(
        'storage/audit-log/damaged-archive',
        'the log states what it has lost by an altered entry, and an export restores that',
      ),
    ],
  },
  {
    name: 'archived-entry-deleted-silently',
    section: '12',
    rule: 'A start compares the archive with its inventory.',
    patches: [patch('storage/audit-log/open-archive', ' && indexes.every((index) => listed.has(index))', '')],
    killers: [
      test(
        'storage/audit-log/damaged-archive',
        'the log states what it has lost by an entry that was deleted with its summary, and an export restores that',
      ),
    ],
  },
  {
    name: 'placeholder-anywhere',
    section: '12',
    rule: 'A placeholder is valid only inside a signed range.',
    patches: [patch('client/protection/log-verifier', 'unstated === undefined,', 'true,')],
    killers: [test('client/protection/verify-log')],
  },
  {
    name: 'damage-unsigned',
    section: '12',
    rule: "The damaged ranges of an export need the logger's signature.",
    patches: [
      patch(
        'client/protection/log-verifier',
        "isSignedByItsKey('log-damage', id, damage, primitives.verifySignature)",
        'true',
      ),
    ],
    killers: [test('client/protection/verify-log')],
  },
  {
    name: 'list-hides-damage',
    section: '12',
    rule: 'A list of tickets states the damaged ranges of its period.',
    patches: [patch('audit-log/damage', 'until >= since', 'until < since')],
    killers: [test('memory-logger/api/damaged-log')],
  },
  {
    name: 'rekey-without-witness',
    section: '12',
    rule: 'A new key authenticates only entries that match the witnessed head.',
    patches: [patch('storage/audit-log/rekey', 'chain.tree.root().toHex() !== witnessed.root', 'false')],
    killers: [test('storage/audit-log/log-key')],
  },
  {
    name: 'key-replaced-by-foreign-copy',
    section: '12',
    rule: 'A key file is repaired only with a key that authenticates the log.',
    patches: [
      patch(
        'storage/audit-log/log-key',
        '!(await hasOtherKey(new LogFolder(folder, nodeFileSystem, key, hash)))',
        'true',
      ),
    ],
    killers: [test('storage/audit-log/log-key')],
  },
];
