import { patch, test } from './build.mjs';

/** @import { Mutant } from '../types' */

/**
 * Mutants of the rules that make the audit log tamper-evident: how members witness log heads, and how readers verify
 * the log.
 *
 * @type {readonly Mutant[]}
 */
export const AUDIT_LOG = [
  {
    name: 'log-grows-from-anything',
    section: '12',
    rule: 'Members witness a log head only if it extends the previous head.',
    patches: [
      patch(
        'audit-log/head',
        'return verifyMerkleConsistency(hash, range, later.size, proof.map(fromHex), fromHex(later.root))',
        'return range.end < later.size',
      ),
    ],
    killers: [test('modules/log-heads/log-heads')],
  },
  {
    name: 'head-witnessed-twice',
    section: '12',
    rule: 'Members do not witness a log head that adds no entry.',
    patches: [patch('modules/log-heads/log-heads', 'if (last?.size === head.value.size)', 'if (last?.size === 0)')],
    killers: [test('modules/log-heads/log-heads')],
  },
  {
    name: 'head-unsigned',
    section: '12',
    rule: "A log head requires its logger's signature.",
    patches: [
      patch(
        'audit-log/head',
        "isSignedByItsKey('log-head', basis.swarmId, head, basis.verify)",
        'head.signature !== basis',
      ),
    ],
    killers: [test('modules/log-heads/log-heads')],
  },
  {
    name: 'anybody-has-a-log',
    section: '12',
    rule: "A logger requires an operator's appointment.",
    patches: [patch('audit-log/head', 'validateAppointment(appointment, basis, timeMs)', 'undefined')],
    killers: [test('modules/log-heads/log-heads')],
  },
  {
    name: 'clients-hand-in-heads',
    section: '12',
    rule: 'Only gateways may submit log heads.',
    patches: [patch('modules/log-heads/log-heads', "if (signer.kind !== 'gateway')", 'if (signer.kind === undefined)')],
    killers: [test('modules/log-heads/log-heads')],
  },
  {
    name: 'logs-without-end',
    section: '12',
    rule: 'Members store the heads of a bounded number of logs.',
    patches: [patch('modules/log-heads/log-heads', 'this.byLog.size >= LOGS_MAX', 'this.byLog.size < 0')],
    killers: [test('modules/log-heads/log-heads')],
  },
  {
    name: 'heads-not-in-the-state',
    section: '12',
    rule: 'Witnessed heads are part of the replicated state.',
    patches: [patch('modules/log-heads/module', 'heads.write(writer)', 'undefined')],
    killers: [test('modules/log-heads/log-heads')],
  },
  {
    name: 'entries-unchained',
    section: '12',
    rule: 'Each log entry contains the hash of the previous entry.',
    patches: [patch('audit-log/chain', 'if (entry.previous !== this.last)', "if (entry.previous === '')")],
    killers: [test('audit-log/verify', 'reports where the hash chain breaks for an entry that was changed')],
  },
  {
    name: 'known-heads-unread',
    section: '12',
    rule: 'A reader verifies that the log matches the Merkle root of every head that the reader knows.',
    patches: [patch('audit-log/verify', 'if (tree.root(head.size).toHex() !== head.root)', "if (head.root === '')")],
    killers: [
      test(
        'audit-log/verify',
        'detects all of 10,000 random modifications, given one earlier size and Merkle root of the log',
      ),
    ],
  },
  {
    name: 'damage-taken-for-a-power-loss',
    section: '12',
    rule: 'After a power loss, only entries that were not yet durable may be missing.',
    patches: [patch('storage/audit-log/load-segments', 'Math.max(durable, synced)', 'Math.max(durable, 0 * synced)')],
    killers: [
      test(
        'storage/audit-log/damaged-files',
        'does not open after a zeroed block in the newest file, until an import ends it there',
      ),
    ],
  },
  {
    name: 'drops-what-nobody-witnessed',
    section: '12',
    rule: 'Log entries are not pruned until members have witnessed a head that covers them.',
    patches: [patch('storage/audit-log/audit-log-files', '|| segment.end > witnessed', '')],
    killers: [test('storage/audit-log/audit-log-files')],
  },
  {
    name: 'tickets-pruned-as-routine',
    section: '12',
    rule: 'Pruning archives tickets.',
    patches: [patch('audit-log/entry-class', "return 'ticket';", "return 'routine';")],
    killers: [
      test('storage/audit-log/log-archive', 'keeps tickets, changes and evidence when decisions exceed the size limit'),
    ],
  },
  {
    name: 'archive-without-shares',
    section: '12',
    rule: 'A full archive drops no entry of a class that is within its share.',
    patches: [patch('storage/audit-log/archive-catalog', ' || used <= share * bytesMax', '')],
    killers: [
      test(
        'storage/audit-log/log-archive',
        'drops and reports only entries of the class change when that class fills it',
      ),
    ],
  },
  {
    name: 'altered-file-pruned',
    section: '12',
    rule: 'A damaged range outlasts the pruning of its file.',
    patches: [patch('storage/audit-log/audit-log-files', 'await this.damage.beforePruning();', '')],
    killers: [
      test(
        'storage/audit-log/damaged-files',
        'a damaged range outlasts its pruned file, of which a copy is kept, until it is accepted and has expired',
      ),
    ],
  },
  {
    name: 'early-head-forgotten',
    section: '12',
    rule: 'A verifier compares known heads before it frees their hashes.',
    patches: [patch('audit-log/verify', 'if (mismatch !== undefined) return mismatch;', '')],
    killers: [test('cli/log/check-log')],
  },
  {
    name: 'import-before-verdict',
    section: '12',
    rule: 'An import changes the log only after the whole export is verified.',
    patches: [patch('cli/log/check-log', 'this.finish();', '')],
    killers: [test('cli/commands/audit/log', 'writes nothing if only the last entry was changed')],
  },
  {
    name: 'downloaded-header-unchecked',
    section: '12',
    rule: 'The header of a downloaded log is verified.',
    patches: [
      patch('client/protection/log-verifier', 'if (header !== this.checkedHeader) this.checkHeader(header);', ''),
    ],
    killers: [test('cli/commands/audit/log', 'keeps the earlier export if the log belongs to another swarm')],
  },
  {
    name: 'download-under-another-name',
    section: '12',
    rule: 'A downloaded log is compared with the witnessed head of the name that it signs.',
    patches: [patch('cli/log/fetch-log', 'header.head.value.log === name', 'true')],
    killers: [test('cli/commands/audit/log', 'keeps the earlier export if the log has another name than its head')],
  },
  {
    name: 'archived-entry-with-any-root',
    section: '12',
    rule: "An archived entry's proof must lead to the root of a pruning receipt.",
    patches: [patch('audit-log/receipt', 'value.size === kept.size && value.root === kept.root', 'value.size > 0')],
    killers: [test('client/protection/verify-log')],
  },
  {
    name: 'operator-request-unproven',
    section: '12',
    rule: "An operator's request is logged only with a proof that it was ordered.",
    patches: [patch('client/decisions/operator-envelopes', 'must(isInBatch,', 'must(true,')],
    killers: [test('memory-logger/feeds/decision-feed')],
  },
  {
    name: 'any-request-logged-as-operators',
    section: '12',
    rule: "Only an operator's request is logged as a change.",
    patches: [patch('client/decisions/operator-envelopes', ' && caller.isOperator', '')],
    killers: [test('memory-logger/feeds/decision-feed')],
  },
  {
    name: 'deployment-not-audited',
    section: '19',
    rule: "The audit log records a single operator's deployment.",
    patches: [
      patch(
        'shared-state/operations/applications',
        "'refuse',\n    audited: 'request'",
        "'refuse',\n    audited: 'no'",
      ),
    ],
    killers: [test('memory-logger/feeds/decision-feed')],
  },
  {
    name: 'search-ignores-pruning',
    section: '12',
    rule: 'A search finds an entry that moves to the archive while the search runs.',
    patches: [
      patch('storage/audit-log/log-index', 'receipts === this.log.archive.receipts ?', 'receipts !== undefined ?'),
    ],
    killers: [test('memory-logger/api/entry-search')],
  },
  {
    name: 'search-trusts-hashes',
    section: '12',
    rule: 'A search returns no entry that has only the hash of a term.',
    patches: [patch('memory-logger/api/entry-search', 'if (!matchesQuery(entry, query)) continue;', '')],
    killers: [test('memory-logger/api/entry-search')],
  },
  {
    name: 'decisions-hidden-as-heads',
    section: '9',
    rule: 'A batch may be omitted from the audit log only if it contains only log heads.',
    patches: [
      patch(
        'client/decisions/batch-certificate',
        'must(containsOnlyHeads({ envelopes }),',
        'must(envelopes.length > 0,',
      ),
    ],
    killers: [test('client/decisions/batch-certificate')],
  },
  {
    name: 'one-member-makes-a-gap',
    section: '12',
    rule: 'A logger records a decision as lost only if all members report the loss, or all but f after a timeout.',
    patches: [patch('memory-logger/feeds/decision-feed', 'if (oldest.length < needed)', 'if (oldest.length === 0)')],
    killers: [test('memory-logger/feeds/decision-feed')],
  },
];
