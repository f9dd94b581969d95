import { patch, test } from './build.mjs';

/** @param {string} name @param {string} rule @param {[string, string, string]} change @param {[spec: string, title?: string]} killer */
const mutant = (name, rule, change, killer) => ({
  name,
  section: '14.10',
  rule,
  patches: [patch(...change)],
  killers: [test(...killer)],
});

const ACCEPTANCE = 'shared-state/reads/acceptance';
const EVALUATION = 'shared-state/reads/evaluation';
const STATEMENT = 'shared-state/reads/statement';
const STATE = 'shared-state/shared-state';
const SIGNER = 'node/state/read-signer';
const MEMBER = 'node/state/unordered-reads';
const READER = 'client/state/quorum-reader';
const QUEUE = 'client/state/read-queue';

/** Mutants of the rules for the revision of an unordered read, and of the member's and the client's checks. */
export const UNORDERED_READS = [
  mutant(
    'read-revision-stale',
    'A quorum has answered at or below the revision of a read.',
    [ACCEPTANCE, 'if (statement.revision <= revision) ', ''],
    [ACCEPTANCE],
  ),
  mutant(
    'read-revision-without-witnesses',
    'f + 1 members have reached the revision of a read.',
    [ACCEPTANCE, '!committee.hasHonest(witnesses.keys())', 'witnesses.size === 0'],
    [ACCEPTANCE],
  ),
  mutant(
    'read-revision-between-changes',
    "A witness's results held at the revision of the read.",
    [ACCEPTANCE, 'since <= revision && ', ''],
    [ACCEPTANCE],
  ),
  mutant(
    'read-statement-of-any-epoch',
    'A statement covers the member table.',
    [STATEMENT, '.digest(committee.hash)', ''],
    [ACCEPTANCE],
  ),
  mutant(
    'read-revision-unsigned',
    "A statement covers the member's revision.",
    [STATEMENT, 'canonicalJson({ answers, revision })', 'canonicalJson({ answers })'],
    [ACCEPTANCE],
  ),
  mutant(
    'read-range-ignores-deletions',
    'The range of a result starts after the last deletion.',
    ['shared-state/keys', 'this.lastDeletion = store.revision;', ''],
    [EVALUATION],
  ),
  mutant(
    'read-range-ignores-later-keys',
    'The range of a page accounts for the keys after it.',
    [EVALUATION, 'Math.max(moreSince, ', 'Math.max('],
    [EVALUATION],
  ),
  mutant(
    'read-range-ignores-locks',
    'The range of a lock or ticket list starts after its last change.',
    [STATE, '(request)) this.lastOtherChange = this.revision;', '(request)) this.lastOtherChange = 0;'],
    [EVALUATION],
  ),
  mutant(
    'read-range-before-restart',
    'A restarted member assumes that a key was just deleted.',
    [STATE, 'state.keys.lastDeletion = revision;', ''],
    [EVALUATION],
  ),
  mutant(
    'read-executes-a-write',
    'A member executes no write without ordering it.',
    [STATE, 'if (!isUnorderedRead(read))', 'if (false)'],
    [EVALUATION],
  ),
  mutant(
    'read-signed-after-timeout',
    'A member that has not reached its read barrier in time does not answer.',
    [SIGNER, "gate() !== 'answer'", "gate() === 'refuse'"],
    [MEMBER],
  ),
  mutant(
    'read-signed-after-halt',
    'A member whose host has halted answers no read.',
    [SIGNER, ' || !isRunning()', ''],
    [MEMBER],
  ),
  mutant(
    'read-nonce-not-random',
    "The client's nonce is random.",
    [READER, 'globalThis.crypto.getRandomValues(new Uint8Array(length))', 'new Uint8Array(length)'],
    [QUEUE],
  ),
  mutant(
    'read-epoch-unconfirmed',
    'A client accepts an unordered read only in a confirmed epoch.',
    [READER, 'await confirmer.confirmed(limits);', ''],
    [QUEUE],
  ),
];
