import { epochSeeds, liar, patch, seeds, test } from './build.mjs';

/** @import { Mutant } from '../types' */

/**
 * Returns a check that detects a mutant by running the simulator with up to `max` seeds. In at least one run, forged
 * evidence against an honest member must be accepted.
 *
 * @param {number} max
 */
const framed = (max) => seeds(max, ['framing']);

/** The test that compares the evidence verifier's NEW-VIEW rule with the rule that members follow. */
const RULES_AGREE = test(
  'conformance/evidence/new-view-rule',
  "gives the same verdict as the consensus engine's own validation for correct and for tampered NEW-VIEW entries",
);

/**
 * Mutants of the rules that define valid evidence against a member. A mutant of the code that detects a specific
 * violation is not listed here, but in the file about the violated rule.
 *
 * @type {readonly Mutant[]}
 */
export const EVIDENCE = [
  {
    name: 'convicted-by-what-others-signed',
    section: '8',
    rule: "Evidence is valid only with the accused member's signatures for this swarm and epoch.",
    patches: [patch('evidence/evaluate', 'verify(member.publicKey, signed, signature)', 'verify !== undefined')],
    killers: [framed(300), test('evidence/evaluate')],
  },
  {
    name: 'convicted-by-one-signature',
    section: '8',
    rule: 'Both statements in evidence of equivocation require a valid signature.',
    patches: [
      patch(
        'evidence/evaluate',
        'return (\n    whyNotContradictory(first.statement, second.statement) ??\n    signers.signatureError(first) ??\n    signers.signatureError(second)\n  );',
        'return whyNotContradictory(first.statement, second.statement) ?? signers.signatureError(first);',
      ),
    ],
    killers: [framed(300), test('evidence/evaluate')],
  },
  {
    name: 'convicted-by-two-views',
    section: '8',
    rule: 'Two statements are evidence only if an honest member would never sign both.',
    patches: [
      patch(
        'evidence/evaluate',
        'if (contradict(a, b)) return undefined;',
        'if (a.digest !== b.digest) return undefined;',
      ),
    ],
    killers: [framed(300), test('evidence/evaluate')],
  },
  {
    name: 'convicted-by-unsigned-content',
    section: '8',
    rule: "A message's content is evidence only if it matches the signed digest.",
    patches: [
      patch('evidence/evaluate', 'encodePayload(message)) === message.digest', 'encodePayload(message)) !== undefined'),
    ],
    killers: [test('evidence/evaluate')],
  },
  {
    name: 'convicted-by-other-parts',
    section: '8',
    rule: 'A NEW-VIEW is verified against exactly the VIEW-CHANGEs that it lists.',
    patches: [patch('evidence/evaluate', '![...included].every((name) => named.has(name))', 'named.size === 0')],
    killers: [framed(300), test('evidence/evaluate')],
  },
  {
    name: 'certificates-unread',
    section: '8',
    rule: 'A vote inside a certificate counts as evidence, just like a vote that was sent alone.',
    patches: [patch('member/message-routing', 'context.signedVotes.onMessage(message);', '')],
    killers: [seeds(100, ['evidence-owed'], liar(0, 'equivocating-leader')), test('consensus/member/signed-votes')],
  },
  {
    name: 'accused-for-another-view',
    section: '8',
    rule: 'A vote inside a certificate is not evidence if an honest member could also have signed it.',
    patches: [
      patch(
        'member/signed-votes',
        'contradict(earlier.signed.statement, statement))',
        'earlier.signed.statement.digest !== statement.digest)',
      ),
    ],
    killers: [seeds(500, ['framing', 'evidence']), test('consensus/member/signed-votes')],
  },
  {
    name: 'certificate-read-by-its-bearers-epoch',
    section: '8',
    rule: "A certificate is read in the epoch of its sequence, which may be older than its sender's epoch.",
    patches: [
      patch(
        'evidence/certified-statements',
        'ofCommit(hash, epochs.at(message.certificate.sequence),',
        'ofCommit(hash, epochs.of(epoch),',
      ),
    ],
    killers: [
      test(
        'evidence/witness/witness',
        'detects that a vote inside a certificate conflicts with an earlier vote, even if the certificate arrives an epoch later',
      ),
    ],
  },
  {
    name: 'signed-votes-unbounded',
    section: '11',
    rule: 'A member does not keep signed votes that are far above the window or below the stable checkpoint.',
    patches: [patch('member/signed-votes', ' && sequence <= stable + 2 * committee.table.windowSize', '')],
    killers: [test('consensus/member/signed-votes')],
  },
  {
    name: 'judge-lets-the-lowest-view-win',
    section: '3',
    rule: 'The evidence verifier requires a NEW-VIEW to use the batch that was prepared in the highest view.',
    patches: [patch('evidence/new-view-rule', 'view > known.view', 'view < known.view')],
    killers: [RULES_AGREE],
  },
  {
    name: 'judge-forgets-the-base',
    section: '3',
    rule: 'If no member has a stable checkpoint, a new view starts from the base sequence of the epoch.',
    patches: [patch('evidence/new-view-rule', 'stable?.sequence ?? base), base)', 'stable?.sequence ?? 0), 0)')],
    killers: [epochSeeds(300, ['watchdog-framing']), RULES_AGREE],
  },
  {
    name: 'judge-lets-gaps-pass',
    section: '3',
    rule: 'A NEW-VIEW contains the null batch at exactly those sequences at which nothing was prepared.',
    patches: [
      patch(
        'evidence/new-view-rule',
        'candidate === undefined ? digest === NULL_DIGEST :',
        'candidate === undefined ||',
      ),
    ],
    killers: [RULES_AGREE],
  },
  {
    name: 'judge-prefers-one-of-two-lies',
    section: '8',
    rule: 'If more than f Byzantine members certify two digests for one slot, the leader may choose either one.',
    patches: [patch('evidence/new-view-rule', 'else if (view === known.view) known.digests.add(digest);', '')],
    killers: [
      test(
        'conformance/evidence/new-view-rule',
        'never accuses an honest leader, even if more than f members lie about prepared batches',
      ),
    ],
  },
  {
    name: 'convicted-by-votes-in-protocol-1',
    section: '8',
    rule: 'Without the fast path, a VIEW-CHANGE that contains votes is not valid in evidence.',
    patches: [patch('evidence/evaluate', '!committee.hasFastPath && viewChanges', 'committee.n < 0 && viewChanges')],
    killers: [test('evidence/evaluate')],
  },
];
