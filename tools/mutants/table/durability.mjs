import { liar, patch, schedule, seeds, test, WITHOUT_VOTE_REGISTRY } from './build.mjs';
import { unasserted } from './invariants.mjs';

/** @import { Mutant } from '../types' */

const STATE = "context.emit({ kind: 'persist', record: { kind: 'state', sequence, state: tree.state, pages } });";

/**
 * Mutants of the rules for what must be durable before a signed message is sent, and for recovery after a restart.
 *
 * @type {readonly Mutant[]}
 */
export const DURABILITY = [
  {
    name: 'batch-in-memory-only',
    section: '6',
    rule: 'A batch is durable before any message that refers to it is sent.',
    patches: [
      unasserted('logged-batch'),
      patch(
        'pbft/slot',
        'if (digest === NULL_DIGEST || this.durable.has(digest)) return false;',
        'if (digest !== NULL_DIGEST) return false;',
      ),
    ],
    killers: [seeds(10, ['durable-content'])],
  },
  {
    name: 'certificate-in-memory-only',
    section: '6',
    rule: 'The prepared certificate is durable before the COMMIT is sent.',
    patches: [
      patch('pbft/agreement', "context.emit({ kind: 'persist', record: { kind: 'prepared', certificate } });", ''),
    ],
    killers: [seeds(10, ['durable-content'])],
  },
  {
    name: 'state-in-memory-only',
    section: '3',
    rule: 'A state is durable before its CHECKPOINT is sent.',
    patches: [unasserted('signed-state', 'logged-state'), patch('member/checkpoints', STATE, '')],
    killers: [seeds(10, ['durable-content'])],
  },
  {
    name: 'new-view-in-memory-only',
    section: '6',
    rule: 'A NEW-VIEW is durable before the member votes in that view.',
    patches: [
      patch('pbft/view-changes', "context.emit({ kind: 'persist', record: { kind: 'newView', message } });", ''),
    ],
    killers: [test('consensus/pbft/view-changes')],
  },
  {
    name: 'votes-forgotten',
    section: '6',
    rule: 'A restarted member remembers the votes that it has signed.',
    patches: [
      ...WITHOUT_VOTE_REGISTRY,
      patch('pbft/pbft-engine', 'for (const message of recovered.votes) ownVotes.keep(message);', ''),
    ],
    killers: [seeds(20, ['one-vote'], liar(0, 'equivocating-leader'))],
  },
  {
    name: 'promise-forgotten',
    section: '3',
    rule: 'A restarted member does not return to a view that it had left.',
    patches: [
      patch(
        'pbft/view-changes',
        'context.promisedView = Math.max(context.view, asked?.view ?? 0) as View;',
        'context.promisedView = context.view;',
      ),
    ],
    killers: [schedule('a member that restarts after its VIEW-CHANGE does not vote in the old view')],
  },
  {
    name: 'proposals-forgotten',
    section: '6',
    rule: 'A restarted leader proposes only at sequences above those that it has already proposed.',
    patches: [
      patch(
        'pbft/proposer',
        'const last = Math.max(this.ownVotes.lastProposed(context.view), context.ledger.executed, context.stable);',
        'const last = Math.max(context.ledger.executed, context.stable);',
      ),
    ],
    killers: [
      schedule(
        'a member never equivocates despite repeated crashes while writing its votes to disk (member 0, crash point after-sync)',
      ),
      test('consensus/pbft/recovery'),
    ],
  },
  {
    name: 'first-certificate-found',
    section: '6',
    rule: 'Recovery uses the prepared certificate with the highest view for each sequence.',
    patches: [
      unasserted('reported-commits'),
      patch('records/durable-recovery', 'known.view < view', 'known.view > view'),
    ],
    killers: [seeds(60, ['view-change'], liar(0, 'new-view-liar')), test('records/durable')],
  },
  {
    name: 'torn-log-trusted',
    section: '6',
    rule: 'A member whose vote log has a torn tail requests a view change.',
    patches: [
      patch('pbft/view-changes', "if (tornTail) this.ask((context.promisedView + 1) as View, 'torn-log');", ''),
    ],
    killers: [test('consensus/pbft/recovery')],
  },
  {
    name: 'corruption-taken-for-a-tear',
    section: '6',
    rule: 'A corrupt record in the durable part of the vote log stops the member.',
    patches: [patch('records/scan', 'return proof === undefined', 'return proof === undefined || proof > 0')],
    killers: [
      test(
        'storage/vote-log/vote-log-damage.gate',
        'either fails to open or loses at most its last write, whichever bit is flipped (damaged file: 3 of 3)',
      ),
    ],
  },
  {
    name: 'missing-file-ignored',
    section: '6',
    rule: 'A missing vote log file stops the member.',
    patches: [
      patch(
        'storage/vote-log/vote-log-replay',
        'if (!present.has(number)) throw',
        'if (!present.has(number)) break;\n    if (number < 0) throw',
      ),
    ],
    killers: [test('storage/vote-log/vote-log-damage.gate', "is rejected with the file's path if file 1 is missing")],
  },
  {
    name: 'vote-book-shut',
    section: '6',
    rule: 'The host never signs two different messages for one slot, even if the engine requests it.',
    patches: [
      patch(
        'host/vote-registry',
        '(earlier.view === view && earlier.digest === digest);\n    invariant(\n      sound',
        '(earlier.view === view && earlier.digest.length > 0);\n    invariant(\n      sound',
      ),
    ],
    killers: [test('host/vote-registry')],
  },
  {
    name: 'old-copy-trusted',
    section: '6',
    rule: 'A member stops if it sees its own signature on a vote that is missing from its data directory.',
    patches: [
      patch(
        'member/stale-log-check',
        'if (!this.hasOwnSignature(sequence, signatures)) return undefined;',
        'if (sequence > 0 || !this.hasOwnSignature(sequence, signatures)) return undefined;',
      ),
    ],
    killers: [test('simulator/attack/old-copy', 'shuts down when the backup lacks the last 20 log entries')],
  },
  {
    name: 'proposal-vouches-for-a-copy',
    section: '6',
    rule: "A leader's proposal after a restart does not explain an unknown vote of its own at the same sequence.",
    patches: [patch('pbft/own-votes', 'this.proposed.get(sequence) === digest', 'this.proposed.has(sequence)')],
    killers: [test('simulator/attack/fast-path-restarts')],
  },
  {
    name: 'own-proposal-taken-for-a-copy',
    section: '6',
    rule: 'A leader remembers its own proposal until it has executed it, even below the stable checkpoint.',
    patches: [patch('pbft/own-votes', 'sequence <= this.context.ledger.executed', 'sequence <= stable')],
    killers: [test('simulator/attack/fast-path-restarts')],
  },
  {
    name: 'unknown-votes-ignored',
    section: '6',
    rule: 'The host stops a member that runs on an outdated copy of its data, before the engine gets the message.',
    patches: [patch('host/replica-host', 'if (unknown !== undefined) {', 'if (unknown === null) {')],
    killers: [test('host/halt')],
  },
  {
    name: 'forgetful-folder-trusted-again',
    section: '6',
    rule: 'A member never votes again from a data directory that is known to have lost votes.',
    patches: [patch('node/identity/voting-state', 'if (renounced !== undefined)', 'if (renounced === null)')],
    killers: [test('node/identity/voting-state')],
  },
  {
    name: 'forgetful-folder-restored-from-copy',
    section: '6',
    rule: "The record that a data directory has lost votes is also written to the copies of the directory's label.",
    patches: [patch('node/identity/voting-state', '...[this.keyFile, ...this.adopted].map(twinOf)', '')],
    killers: [test('node/identity/voting-state')],
  },
  {
    name: 'served-state-forgotten',
    section: '10',
    rule: 'A restarted member still serves the stable state, although it starts from a newer state.',
    patches: [patch('member/restore', '[...olderStates, state]', '[state]')],
    killers: [
      test(
        'simulator/attack/behind-after-restart.gate',
        'catches up whether or not peers restarted before their newest checkpoint was stable (restarted peers: [0,1])',
      ),
    ],
  },
  {
    name: 'states-in-between-dropped',
    section: '10',
    rule: 'A member keeps all checkpoint states in the window until one of them is stable.',
    patches: [
      patch(
        'member/transfer/snapshots',
        'Math.ceil(windowSize / checkpointInterval)',
        'Math.ceil(windowSize / windowSize)',
      ),
    ],
    killers: [
      test(
        'simulator/attack/middle-state.gate',
        'lets a lagging member catch up even if the low and high water marks are more than two checkpoint intervals apart',
      ),
    ],
  },
  {
    name: 'votes-in-stable-slots',
    section: '6',
    rule: 'A member does not vote at or below its stable checkpoint, because it has discarded its votes there.',
    patches: [patch('pbft/agreement', 'if (slot.sequence <= this.context.stable) return;', '')],
    killers: [test('consensus/pbft/view-changes')],
  },
  {
    name: 'views-given-up-taken-for-votes',
    section: '6',
    rule: 'A member that has timed out of a view still detects its own unknown votes in that view.',
    patches: [patch('hotstuff/hotstuff-engine', 'this.voter.recalls(chain', 'this.safety.hasVoted(chain')],
    killers: [test('simulator/attack/old-copy-under-load')],
  },
  {
    name: 'certificate-kept-to-itself',
    section: '10',
    rule: 'In HotStuff, where CHECKPOINTs go to one member only, the stable certificate is resent to a peer that lacks it.',
    patches: [
      patch(
        'member/transfer/catch-up',
        "if (engine === 'hotstuff') this.checkpoints.send",
        "if (engine === 'pbft') this.checkpoints.send",
      ),
    ],
    killers: [test('simulator/attack/forgotten-certificate')],
  },
  {
    name: 'numbers-of-the-copy',
    section: '10',
    rule: 'A member whose data directory was restored from a backup does not reuse a message number.',
    patches: [patch('storage/counters/message-numbers', 'stored > first ? stored : first', 'stored')],
    killers: [test('storage/counters/message-numbers-copy')],
  },
  {
    name: 'used-numbers-again',
    section: '9',
    rule: 'A gateway never reuses a nonce, even if one of its files is damaged.',
    patches: [patch('storage/counters/kept-number', 'max(first ?? copy, copy)', '(first ?? copy)')],
    killers: [test('storage/counters/kept-number')],
  },
  {
    name: 'stable-above-the-state',
    section: '6',
    rule: 'A member that catches up does not drop decisions above its newest durable state.',
    patches: [
      patch(
        'member/member-replica',
        'const behind = ledger.executed - (ledger.executed % committee.table.checkpointInterval);',
        'const behind = ledger.executed - (ledger.executed % Math.min(1, committee.table.checkpointInterval));',
      ),
    ],
    killers: [test('simulator/attack/stable-without-state')],
  },
  {
    name: 'vote-book-forgets-views',
    section: '3',
    rule: 'The host signs nothing in a view below the promised view, even if the engine requests it.',
    patches: [
      patch(
        'host/vote-registry',
        'this.promised = Math.max(this.promised, view);',
        'this.promised = Math.min(this.promised, view);',
      ),
    ],
    killers: [test('host/vote-registry')],
  },
  {
    name: 'failed-fsync-tried-again',
    section: '6',
    rule: 'A failed write or fsync stops the member permanently.',
    patches: [patch('storage/failure-latch', 'if (this.first !== undefined) throw this.first;', '')],
    killers: [test('storage/vote-log/vote-log')],
  },
  {
    name: 'reinstalled-with-its-old-key',
    section: '6',
    rule: 'A member refuses to start if its signing key has been used but its voting state is missing.',
    patches: [
      patch(
        'node/identity/voting-state',
        'copy === undefined || copy.folder === inFolder?.folder',
        'copy === undefined || copy.folder !== null',
      ),
    ],
    killers: [test('node/identity/voting-state')],
  },
  {
    name: 'lost-vote-log-begun-anew',
    section: '6',
    rule: 'A member does not create a new vote log for a key that has already been used.',
    patches: [patch('node/start/open-folder', 'mustExist: voting.hasRun', 'mustExist: false')],
    killers: [test('node/start/open-folder')],
  },
  {
    name: 'certificates-forgotten',
    section: '6',
    rule: 'A restarted member remembers its prepared certificates.',
    patches: [
      unasserted('reported-commits'),
      patch(
        'pbft/pbft-engine',
        'recovered.prepared.filter((certificate) => certificate.sequence > context.stable)',
        'recovered.prepared.filter((certificate) => certificate.sequence < 0)',
      ),
    ],
    killers: [seeds(60, ['view-change'])],
  },
  {
    name: 'decisions-forgotten',
    section: '6',
    rule: 'A restarted member executes all decisions in its decision store.',
    patches: [
      patch(
        'pbft/pbft-engine',
        'certificate } of recovered.decided) {',
        'certificate } of recovered.decided.slice(0, -1)) {',
      ),
    ],
    killers: [seeds(60, ['prefix'])],
  },
  {
    name: 'proofs-forgotten',
    section: '8',
    rule: 'Evidence is persisted, so that it survives a restart.',
    patches: [patch('member/context', "this.emit({ kind: 'persist', record: { kind: 'evidence', evidence } });", '')],
    killers: [test('consensus/pbft/agreement')],
  },
  {
    name: 'short-vote-log-opens',
    section: '6',
    rule: 'A vote log that ends before its mark does not open.',
    patches: [patch('storage/vote-log/vote-log-replay', 'checkEnd(newest, durableEnd);', '')],
    killers: [test('storage/end-marks')],
  },
  {
    name: 'sync-leaves-no-end-mark',
    section: '6',
    rule: 'The end of the vote log is marked before a vote is sent.',
    patches: [patch('storage/vote-log/vote-log', 'error ?? this.tryMarkEnd()', 'error')],
    killers: [test('storage/end-marks')],
  },
  {
    name: 'older-counters-reuse-nonces',
    section: '6',
    rule: 'The gateway continues above its marked nonces.',
    patches: [patch('storage/counters/gateway-counter', 'this.mark?.set(end);', '')],
    killers: [test('storage/end-marks')],
  },
  {
    name: 'decisions-ahead-of-votes',
    section: '6',
    rule: 'A member does not start if a stored decision has a vote that its log lacks.',
    patches: [patch('host/lost-votes', 'sequence > lastSequence', 'false')],
    killers: [test('host/lost-votes')],
  },
];
