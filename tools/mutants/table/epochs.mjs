import { epochSeeds, patch, test } from './build.mjs';
import { unasserted } from './invariants.mjs';

/** @import { Mutant } from '../types' */

/** Options for a swarm in which one member serves invalid data to its peers. */
const BAD_SUPPLIER = { members: 4, f: 1, liars: [{ member: 3, strategy: 'bad-supplier' }] };
/** Options for a swarm in which one member equivocates and is therefore isolated. */
const DOUBLE_VOTER = { members: 4, f: 1, liars: [{ member: 2, strategy: 'double-voter' }] };

/**
 * Mutants of the rules for epochs, member tables, weights and state transfer.
 *
 * @type {readonly Mutant[]}
 */
export const EPOCHS = [
  {
    name: 'boundary-too-early',
    section: '7',
    rule: 'A change decided at sequence s takes effect after the first checkpoint at or above s + L.',
    patches: [
      patch(
        'consensus/membership/membership',
        'Math.ceil((sequence + windowSize) / checkpointInterval)',
        'Math.ceil((sequence + checkpointInterval + 0 * windowSize) / checkpointInterval)',
      ),
    ],
    killers: [epochSeeds(500, ['epochs', 'agreement', 'prefix', 'engine-throws', 'halted'])],
  },
  {
    name: 'votes-beyond-the-boundary',
    section: '7',
    rule: 'A member does not vote above the boundary of the current epoch.',
    patches: [
      unasserted('epoch-end'),
      patch('member/context', 'return this.boundary > 0 && this.boundary < top ? this.boundary : top;', 'return top;'),
    ],
    // With this bug, the simulated swarm may never finish its work, so limit the wait.
    killers: [epochSeeds(100, ['epochs'], { settleMs: 10_000 })],
  },
  {
    name: 'epoch-change-unverified',
    section: '7',
    rule: 'An epoch change is verified with the keys of the epoch that ends.',
    patches: [
      patch(
        'protocol/messages/validity',
        'return checkEpochChange(ended, hash, change, context);',
        'return undefined;',
      ),
    ],
    killers: [epochSeeds(200, ['epochs', 'certificate'], BAD_SUPPLIER)],
  },
  {
    name: 'next-table-uncompared',
    section: '7',
    rule: "The next epoch's member table must match the certified hash.",
    patches: [
      patch(
        'protocol/epochs/epoch-change',
        'if (epochTableHash(hash, table) !== content.nextTableHash)',
        'if (epochTableHash(hash, table).length === 0)',
      ),
    ],
    killers: [epochSeeds(200, ['epochs'], BAD_SUPPLIER)],
  },
  {
    name: 'epoch-end-not-durable',
    section: '6',
    rule: 'The end of an epoch is durable before the next one begins.',
    patches: [
      patch('member/reconfiguration', "context.emit({ kind: 'persist', record: { kind: 'epoch', change } });", ''),
    ],
    killers: [epochSeeds(100, ['recovery', 'epochs'])],
  },
  {
    name: 'new-log-on-an-older-state',
    section: '6',
    rule: 'A new vote log file begins with the newest state for which the member has sent a CHECKPOINT.',
    patches: [patch('member/log-base', 'snapshots.from(stable);', 'snapshots.from(stable).slice(0, 1);')],
    killers: [
      epochSeeds(300, ['recovery', 'halted']),
      test('simulator/attack/restart'),
      test(
        'simulator/attack/epochs.gate',
        'a member that voted in a new epoch restarts in that epoch, even if its write-ahead log was rotated just before the change',
      ),
    ],
  },
  {
    name: 'waiting-requests-dropped',
    section: '7',
    rule: 'Waiting requests are carried over to the next epoch.',
    patches: [patch('consensus/handover', 'waiting: ended.waiting(),', 'waiting: [],')],
    killers: [epochSeeds(300, ['liveness'])],
  },
  {
    name: 'stale-gateway-requests-kept',
    section: '7',
    rule: "An envelope is not carried over to the next epoch if its gateway's key has changed.",
    patches: [
      patch(
        'member/member-replica',
        'next === undefined || outlivesEpoch(envelope, committee, next)',
        'next === undefined || committee !== next',
      ),
    ],
    killers: [test('simulator/attack/handover')],
  },
  {
    name: 'late-requests-unchecked',
    section: '7',
    rule: "An envelope that was submitted as the epoch ended is resubmitted only if its signer's key is still valid.",
    patches: [
      patch('consensus/handover', 'if (outlivesEpoch(envelope, before, now)) return undefined;', 'return undefined;'),
    ],
    killers: [test('simulator/attack/handover')],
  },
  {
    name: 'observers-vote',
    section: '7',
    rule: 'Observers and isolated members do not vote.',
    patches: [patch('member/context', 'this.votes = committee.isVoter(self);', 'this.votes = true;')],
    killers: [epochSeeds(50, ['epochs', 'engine-throws'])],
  },
  {
    name: 'isolated-signers-counted',
    section: '7',
    rule: 'Signatures of isolated members do not count.',
    patches: [
      patch(
        'protocol/epochs/committee',
        'return this.table.members[member]?.isolated === false;',
        'return this.table.members[member] !== undefined;',
      ),
    ],
    killers: [epochSeeds(200, ['certificate', 'epochs'], DOUBLE_VOTER)],
  },
  {
    name: 'isolated-without-proof',
    section: '7',
    rule: 'Isolating a member requires evidence.',
    patches: [
      patch(
        'consensus/membership/change-rules',
        "operation.kind === 'isolate' && !(accused && proves(fromBase64Url(operation.proof), accused))",
        "operation.kind === 'isolate' && proves === undefined",
      ),
    ],
    killers: [epochSeeds(100, ['framing']), test('consensus/membership/membership')],
  },
  {
    name: 'isolated-for-another-key',
    section: '7',
    rule: 'Evidence applies to the key that signed it, not to the node id.',
    patches: [
      patch('evidence/evaluate', 'liar !== undefined && equalBytes(liar.publicKey, publicKey)', 'liar !== undefined'),
    ],
    killers: [test('crypto/execution-verifier')],
  },
  {
    name: 'judged-by-the-current-table',
    section: '7',
    rule: 'A membership change is validated against the pending member table.',
    patches: [
      patch(
        'consensus/membership/membership',
        'this.pending ?? this.firstPending(sequence)',
        'this.firstPending(sequence)',
      ),
    ],
    // With this bug, all members make the same mistake and still agree with each other. The test must therefore check
    // the member table directly.
    killers: [test('consensus/membership/membership')],
  },
  {
    name: 'quorum-by-count',
    section: '2',
    rule: 'With weighted voting, a quorum is determined by weight.',
    patches: [
      patch(
        'protocol/epochs/committee',
        'table.weightedVoting ? quorumByWeight(weights, this.f) : quorumByCount(this.n, this.f)',
        'table.weightedVoting && weights.length === 0 ? quorumByWeight(weights, this.f) : quorumByCount(this.n, this.f)',
      ),
    ],
    killers: [epochSeeds(50, ['certificate'])],
  },
  {
    name: 'chunks-unverified',
    section: '10',
    rule: 'Each chunk of a transferred state is verified against the certified root.',
    patches: [
      patch(
        'member/transfer/state-parts',
        'if (!verifyStateChunk(this.hash, this.shape, index, bytes, path))',
        'if (!verifyStateChunk(this.hash, this.shape, index, bytes, path) && index < 0)',
      ),
    ],
    killers: [epochSeeds(300, ['halted', 'prefix', 'state-digest'], BAD_SUPPLIER)],
  },
  {
    name: 'snapshots-unverified',
    section: '10',
    rule: "An offered state requires a quorum's checkpoint certificate.",
    patches: [
      patch(
        'protocol/messages/validity',
        'return checkCheckpointCertificate(epochs.at(certificate.sequence), hash, certificate, context);',
        'return undefined;',
      ),
    ],
    killers: [epochSeeds(300, ['certificate'], BAD_SUPPLIER)],
  },
  {
    name: 'gap-noted-too-late',
    section: '10',
    rule: 'A gap in the decisions is recorded before the transferred state that causes it becomes durable.',
    patches: [
      patch(
        'host/effect-runner',
        'commits.store((decisions) => decisions.appendGap(effect.from, effect.sequence));',
        '',
      ),
    ],
    killers: [test('host/stable')],
  },
  {
    name: 'state-of-another-epoch',
    section: '10',
    rule: 'Installing a state of a later epoch ends the current epoch.',
    patches: [
      patch(
        'member/transfer/installer',
        'const inThisEpoch = owner.epoch === context.committee.epoch;',
        'const inThisEpoch = owner.epoch >= context.committee.epoch;',
      ),
    ],
    killers: [epochSeeds(300, ['halted', 'epochs', 'liveness'])],
  },
  {
    name: 'proofs-read-by-the-widest-bounds',
    section: '8',
    rule: 'Evidence is decoded with the size limits of its own epoch.',
    patches: [
      patch('evidence/evidence-codec', 'const limits = limitsOf(epoch);', 'const limits = limitsOf(0 as Epoch);'),
    ],
    killers: [test('evidence/evidence-codec')],
  },
  {
    name: 'kept-read-by-the-newest-bounds',
    section: '6',
    rule: 'Records from an epoch with more members can still be read in the next epoch.',
    patches: [
      patch(
        'records/durable-recovery',
        'readCheckpointCertificate(reader, widest)',
        'readCheckpointCertificate(reader, this.options.limits)',
      ),
    ],
    killers: [
      // Use a unit test, because only about one simulator seed in a thousand reaches this case. The swarm must shrink,
      // and a member must restart before its log is compacted.
      test('records/durable'),
    ],
  },
  {
    name: 'observer-believes-the-silent',
    section: '10',
    rule: "An observer ignores a silent member's last status, and eventually asks all members.",
    patches: [patch('member/transfer/catch-up', 'members.filter(({ isHeard }) => isHeard)', 'members')],
    killers: [
      test(
        'simulator/attack/epochs.gate',
        'a lagging non-voting node still reaches the new epoch if the only peer that advertised a complete log crashes',
      ),
    ],
  },
  {
    name: 'observer-asks-one-only',
    section: '10',
    rule: 'An observer asks all members if the members that claim to be ahead do not help.',
    patches: [
      patch(
        'member/transfer/catch-up',
        'this.stuckTicks < members.length + ahead.length) return',
        'members.length + ahead.length > 0) return',
      ),
    ],
    killers: [
      epochSeeds(200, ['liveness'], BAD_SUPPLIER),
      test(
        'simulator/attack/epochs.gate',
        'a non-voting node catches up from honest members after a Byzantine member claimed to be far ahead',
      ),
    ],
  },
  {
    name: 'known-keys-forgotten',
    section: '7',
    rule: 'A key that was in any earlier member table cannot be added again.',
    patches: [
      patch(
        'consensus/membership/change-rules',
        "    if (this.isKnown(publicKey)) return violation('member_key_used');",
        '',
      ),
    ],
    killers: [test('simulator/scenarios/epoch-schedules', 'a member that left can rejoin only with a new key')],
  },
  {
    name: 'protocol-of-the-newest',
    section: '7.10',
    rule: 'An epoch uses the newest protocol that all its members support.',
    patches: [patch('protocol/protocol-version', 'Math.min(...members', 'Math.max(...members')],
    killers: [test('protocol/protocol-version')],
  },
  {
    name: 'protocol-taken-back',
    section: '7.10',
    rule: "A joining member must support the swarm's protocol, so the protocol version never decreases.",
    patches: [patch('consensus/membership/change', 'protocol: protocolOf(table),', 'protocol: 1,')],
    killers: [test('consensus/membership/change')],
  },
  {
    name: 'protocol-guessed',
    section: '7.10',
    rule: 'A node neither joins nor verifies an epoch whose protocol it does not support.',
    patches: [
      patch(
        'protocol/protocol-version',
        'if (protocol <= PROTOCOL_VERSION) return undefined;',
        'if (protocol > 0) return undefined;',
      ),
    ],
    killers: [test('protocol/protocol-version'), test('client/epochs/epoch-follower')],
  },
  {
    name: 'successor-of-anybody',
    section: '7.11',
    rule: 'Only operators can designate a successor swarm.',
    patches: [patch('client/epochs/verify-succession', 'key === signed.key', 'key.length > 0')],
    killers: [test('client/epochs/succession')],
  },
  {
    name: 'successor-of-any-state',
    section: '7.11',
    rule: 'A successor begins with a state that a quorum certified.',
    patches: [patch('client/epochs/verify-succession', 'must(failed === undefined,', 'must(certificate !== failed,')],
    killers: [test('client/epochs/succession')],
  },
];
