import { patch, test } from './build.mjs';

/** Mutants of the rules for keys, leases and locks. Unit tests must detect these mutants. */
export const STATE_RULES = [
  {
    name: 'revision-not-compared',
    section: '14',
    rule: 'A write with `if_revision` succeeds only if the key has that revision.',
    patches: [patch('shared-state/keys', 'wanted !== undefined && wanted !== found', 'false')],
    killers: [test('shared-state/keys')],
  },
  {
    name: 'transaction-in-part',
    section: '14',
    rule: 'A transaction applies all of its writes or none.',
    patches: [
      patch('shared-state/transaction', 'keys.refusal(caller, writes)', 'keys.refusal(caller, writes.slice(0, 1))'),
    ],
    killers: [test('shared-state/keys')],
  },
  {
    name: 'state-without-limit',
    section: '14',
    rule: "A client's request cannot make the state exceed its limits.",
    patches: [patch('shared-state/keys', 'store.lackOfRoom(bytes, keys) ?? ', '')],
    killers: [test('shared-state/keys')],
  },
  {
    name: 'request-in-two-writings',
    section: '14',
    rule: 'A request must be in canonical JSON, so that it has only one encoding.',
    patches: [patch('shared-state/read-request', 'canonicalJson(json) === written', "canonicalJson(json) !== ''")],
    killers: [test('shared-state/read-request')],
  },
  {
    name: 'namespace-open-to-all',
    section: '14',
    rule: 'Only the listed writers may write in a namespace.',
    patches: [patch('shared-state/namespaces', 'this.writers.get(nearest)?.has(id) === true', "id !== ''")],
    killers: [test('shared-state/permissions')],
  },
  {
    name: 'own-prefix-open-to-all',
    section: '14',
    rule: 'Only the client with that id may write under `~<id>/`.',
    patches: [patch('shared-state/namespaces', 'name.startsWith(`~${id}/`)', "name.includes('/')")],
    killers: [test('shared-state/permissions')],
  },
  {
    name: 'limits-set-by-anybody',
    section: '14',
    rule: 'Only operators set limits and namespaces.',
    patches: [patch('shared-state/operations/permission', 'return caller.isOperator ?', 'return true ?')],
    killers: [test('shared-state/permissions')],
  },
  {
    name: 'delegation-for-anybody',
    section: '14',
    rule: 'A delegation is valid only for the client that it names.',
    patches: [patch('shared-state/callers', '`${delegate} ${as.key} ${as.signature}`', '`${as.key} ${as.signature}`')],
    killers: [test('shared-state/permissions')],
  },
  {
    name: 'lease-of-another-used',
    section: '14',
    rule: "Only a lease's owner may use the lease.",
    patches: [
      patch('shared-state/leases', 'if (isOwner(caller, { id: owner, party })) return', "if (caller.id !== '') return"),
    ],
    killers: [test('shared-state/permissions')],
  },
  {
    name: 'word-on-another-renewal',
    section: '14',
    rule: "A member's expiry vote counts only for the renewal that it names.",
    patches: [patch('shared-state/leases', 'lease?.renewals !== renewals', 'lease === undefined')],
    killers: [test('shared-state/leases')],
  },
  {
    name: 'words-outlive-a-renewal',
    section: '14',
    rule: 'Renewing a lease discards the earlier expiry votes.',
    patches: [
      patch('shared-state/leases', 'renewals: lease.renewals + 1, expiredBy: []', 'renewals: lease.renewals + 1'),
    ],
    killers: [test('shared-state/leases')],
  },
  {
    name: 'words-outlive-an-epoch',
    section: '14',
    rule: 'The expiry votes that end a lease must all come from one epoch.',
    patches: [patch('shared-state/expiry', 'votes.epoch === epoch ? votes.expiredBy : []', 'votes.expiredBy')],
    killers: [test('shared-state/leases')],
  },
  {
    name: 'renewal-not-counted-anew',
    section: '14',
    rule: "A member measures a lease's ttl from the last renewal.",
    patches: [
      patch(
        'shared-state/lease-clock',
        'if (known?.renewals === renewals) return known;',
        'if (known !== undefined) return known;',
      ),
    ],
    killers: [test('shared-state/lease-clock')],
  },
  {
    name: 'lock-for-one-more',
    section: '14',
    rule: 'A lock has no more holders than permits.',
    patches: [
      patch(
        'shared-state/locks',
        'if (claims.length < permits) this.grantTo(',
        'if (claims.length <= permits) this.grantTo(',
      ),
    ],
    killers: [test('shared-state/leases')],
  },
  {
    name: 'history-with-a-gap',
    section: '14',
    rule: 'A watcher is notified if changes that it has not received were compacted.',
    patches: [patch('shared-state/history', 'after < this.compacted', 'after + 1 < this.compacted')],
    killers: [test('shared-state/history')],
  },
  {
    name: 'revision-told-in-part',
    section: '14',
    rule: 'A watch response contains either all changes of a revision or none.',
    patches: [patch('shared-state/history', 'revision > reached && (resultBytes', '(resultBytes')],
    killers: [test('shared-state/history')],
  },
  {
    name: 'work-without-a-budget',
    section: '14',
    rule: 'The work of executing one envelope is bounded.',
    patches: [patch('shared-state/work-limit', ' && spent.steps <= max.steps', '')],
    killers: [test('shared-state/work-limit')],
  },
  {
    name: 'expiry-put-off',
    section: '14',
    rule: 'The work limit never delays the renewal or the expiry of a lease.',
    patches: [patch('shared-state/work-limit', '.unmetered', ".unmetered && request.op !== 'expire'")],
    killers: [test('shared-state/work-limit')],
  },
  {
    name: 'answer-of-one-believed',
    section: '14',
    rule: 'An attested result requires the signatures of f + 1 distinct members.',
    patches: [
      patch(
        'shared-state/attestation',
        'committee.hasHonest(attestations.flatMap((attestation) => attesterOf(basis, bytes, attestation) ?? []))',
        'attestations.filter((each) => attesterOf(basis, bytes, each) !== undefined).length > committee.f',
      ),
    ],
    killers: [test('shared-state/attestation')],
  },
  {
    name: 'state-request-executed-twice',
    section: '14',
    rule: 'A shared-state request is executed only if its outcome is `decided`, not if it is a duplicate or has expired.',
    patches: [
      patch(
        'consensus/ledger',
        'if (outcome === OUTCOMES.decided) outcome = this.applyMetered(',
        "if (outcome === OUTCOMES.decided || request.category === 'state') outcome = this.applyMetered(",
      ),
    ],
    killers: [test('modules/shared-state/module')],
  },
  {
    name: 'pages-of-another-state',
    section: '14',
    rule: 'A state is restored only with the pages that match its root digest.',
    patches: [patch('consensus/modules/module-states', 'version?.digest !== pages', 'version === undefined')],
    killers: [test('modules/shared-state/module')],
  },
  {
    name: 'pages-beside-the-digest',
    section: '14',
    rule: 'The state digest covers the root of the page tree.',
    patches: [patch('protocol/messages/state-chunks', ', ...beside);', ');')],
    killers: [test('protocol/log/shared-state')],
  },
  {
    name: 'state-in-protocol-1',
    section: '14',
    rule: 'In protocol 1, a batch that contains a shared-state request is invalid.',
    patches: [
      patch(
        'protocol/messages/validity',
        "isAboutState(envelope) && !hadFeature(context.committee.table, 'sharedState')",
        'false',
      ),
    ],
    killers: [test('protocol/log/shared-state')],
  },
  {
    name: 'state-whole-without-pages',
    section: '14',
    rule: 'A transferred state is installed only after all its pages have arrived.',
    patches: [patch('member/transfer/state-parts', ' && this.tree?.isWhole !== false', '')],
    killers: [test('member/transfer/state-parts')],
  },
  {
    name: 'pages-not-synced',
    section: '14',
    rule: 'Pages are durable when their flush completes.',
    patches: [patch('storage/pages/page-files', 'filled));\n    await this.sync();', 'filled));')],
    killers: [test('storage/pages/page-store', 'flushes when it is closed')],
  },
  {
    name: 'pages-removed-before-their-copy',
    section: '14',
    rule: 'A page is cut from its file only after it has been copied.',
    patches: [patch('storage/pages/page-compaction', 'kept[pages.length - 1]?.end ?? 0', '0')],
    killers: [
      test(
        'storage/pages/page-compaction',
        'loses no page if the power fails at any step, and finishes after the restart',
      ),
    ],
  },
  {
    name: 'compaction-ignores-free-space',
    section: '14',
    rule: 'A compaction copies no more at a time than the disk has room for.',
    patches: [patch('storage/pages/page-compaction', 'fileSystem.freeBytes(folder) / 2', 'Infinity')],
    killers: [
      test(
        'storage/pages/page-compaction',
        'keeps up with overwrites on a disk that has no room for a second copy of the state',
      ),
    ],
  },
  {
    name: 'only-durable-page-deleted',
    section: '14',
    rule: 'The remaining copy of a page is durable before another copy is deleted.',
    patches: [patch('storage/pages/page-survey', 'duplicated.length > 0', 'false')],
    killers: [
      test('storage/pages/page-compaction', 'makes the oldest copy of a page durable before it deletes a newer copy'),
    ],
  },
  {
    name: 'prune-trusts-unsynced-checkpoint',
    section: '14',
    rule: 'Pruning keeps the pages of the last checkpoint that is known to be durable.',
    patches: [patch('storage/pages/prune-pages', '(votes.durable)', '(votes.all)')],
    killers: [
      test(
        'storage/pages/page-compaction',
        'frees old versions and aborted copies on a full disk, and keeps every version that a restart may need',
      ),
    ],
  },
  {
    name: 'prune-ignores-unsynced-state',
    section: '14',
    rule: 'Pruning keeps the pages of a state that may be durable.',
    patches: [patch('storage/pages/prune-pages', '(votes.all,', '(votes.durable,')],
    killers: [
      test(
        'storage/pages/page-compaction',
        'frees old versions and aborted copies on a full disk, and keeps every version that a restart may need',
      ),
    ],
  },
  {
    name: 'reader-writes',
    section: '14',
    rule: 'A caller with the reader role may submit only envelopes that contain only reads.',
    patches: [patch('node/api/attested-api', 'isFailure(request) || !isRead(request)', 'isFailure(request)')],
    killers: [test('node/api/attested', 'is rejected by the read endpoint unless it contains only reads')],
  },
  {
    name: 'latest-without-a-barrier',
    section: '14',
    rule: 'A read without `read` and `at_least` is linearizable: a quorum answers it, or it is ordered.',
    patches: [
      patch(
        'node/api/state-api',
        "read === undefined ? atLeast === undefined : read === 'latest'",
        "read === 'latest'",
      ),
    ],
    killers: [
      test(
        'node/api/state',
        'uses consensus for a read only if it must be up to date and too few members agree (read /key?key=a, fallback rounds: 1)',
      ),
    ],
  },
  {
    name: 'lease-by-time-of-day',
    section: '14',
    rule: 'A member measures a ttl with a monotonic clock.',
    patches: [patch('node/state/member-state', 'nowMs: this.ports.monotonicMs()', 'nowMs: Date.now()')],
    killers: [test('node/state/member-state')],
  },
  {
    name: 'attester-believed',
    section: '14',
    rule: "A member verifies other members' attestations before it passes them on.",
    patches: [
      patch(
        'node/state/attesters',
        'const member = attesterOf(basis, bytes, response);',
        'const member = response === undefined ? undefined : committee.indexOf(node);',
      ),
    ],
    killers: [test('node/api/attested', 'is not executed again when retried after too few members signed the result')],
  },
  {
    name: 'attestation-group-repeated-forever',
    section: '14',
    rule: 'A member repeats a request for attestations only if the response has signed another envelope.',
    patches: [patch('node/state/attestation-groups', 'unsigned.length < group.length', 'unsigned.length > 0')],
    killers: [test('node/state/attestation-groups')],
  },
  {
    name: 'attestation-requested-without-a-deadline',
    section: '14',
    rule: 'A member repeats a request for an attestation for at most 1.5 s.',
    patches: [patch('node/state/attestation-groups', 'nowMs < untilMs', 'true')],
    killers: [test('node/state/attestation-groups')],
  },
  {
    name: 'signatures-requested-for-a-forgery',
    section: '14',
    rule: 'A member requests attestations only for an envelope that it has verified and admitted.',
    patches: [
      patch(
        'node/api/node-api',
        'this.submittedBytes += bytes.length;',
        'this.submittedBytes += bytes.length; decoded?.onAdmitted();',
      ),
    ],
    killers: [
      test(
        'node/api/attested',
        'does not make the member ask a peer to co-sign the result if the request is forged or the request pool is full',
      ),
    ],
  },
  {
    name: 'signed-watch-falls-behind',
    section: '14',
    rule: 'A member responds to a signed watch before the other members compact the changes that they must attest.',
    patches: [patch('node/api/attested-api', ' && bytes <= bytesMax', '')],
    killers: [
      test(
        'node/api/attested',
        'returns an empty response early if writes outside the prefix are about to push its start revision out of the history',
      ),
    ],
  },
  {
    name: 'byte-order-mark-removed',
    section: '14.3',
    rule: 'Decoding a request, key or value keeps a leading U+FEFF.',
    patches: [patch('protocol/utf8', 'ignoreBOM: true', 'ignoreBOM: false')],
    killers: [test('protocol/utf8')],
  },
  {
    name: 'unpaired-surrogate-counts-three-bytes',
    section: '14.3',
    rule: 'All releases compute the same size for an invalid text, and so sign the same error.',
    patches: [
      patch('protocol/utf8', '  let bytes = text.length;', '  text = text.toWellFormed();\n  let bytes = text.length;'),
    ],
    killers: [test('protocol/utf8')],
  },
  {
    name: 'unpaired-surrogate-encoded',
    section: '14.3',
    rule: 'A text with an unpaired surrogate has no encoding. It would share the bytes of a text with U+FFFD.',
    patches: [patch('protocol/utf8', '!text.isWellFormed()', 'false')],
    killers: [test('protocol/utf8')],
  },
  {
    name: 'invalid-utf8-replaced',
    section: '14.3',
    rule: 'Bytes that are not UTF-8 are rejected.',
    patches: [patch('protocol/utf8', 'fatal: true', 'fatal: false')],
    killers: [test('protocol/utf8')],
  },
  {
    name: 'state-request-rejects-minus-zero-early',
    section: '14.3',
    rule: 'All releases sign the same error for -0 in a request: it is an integer, but is not canonical JSON.',
    patches: [
      patch(
        'protocol/json/checks',
        'Number.isSafeInteger(value) &&',
        '!Object.is(value, -0) && Number.isSafeInteger(value) &&',
      ),
    ],
    killers: [test('protocol/json/checks')],
  },
  {
    name: 'base64url-unused-bits-ignored',
    section: '0.1',
    rule: 'Bytes have one text in base64url: the unused bits of its last character are zero.',
    patches: [patch('protocol/bytes', ' || toBase64Url(bytes) !== text', '')],
    killers: [test('protocol/bytes')],
  },
  {
    name: 'base64url-alphabet-unchecked',
    section: '0.1',
    rule: 'A character outside the alphabet of base64url, also white space or padding, is rejected as such.',
    patches: [patch('protocol/bytes', "if (/[^\\w-]/.test(text)) throw new RangeError('not base64url text');", '')],
    killers: [test('protocol/bytes')],
  },
];
