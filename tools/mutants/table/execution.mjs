import { attack, patch, schedule, seeds, test } from './build.mjs';

/** @import { Mutant } from '../types' */

/**
 * Mutants of the rules for execution, the replicated state and checkpoints.
 *
 * @type {readonly Mutant[]}
 */
export const EXECUTION = [
  {
    name: 'executes-in-any-order',
    section: '3',
    rule: 'Decided sequences are executed in order, each once.',
    patches: [
      patch(
        'member/executor',
        'while (this.executeNext((ledger.executed + 1) as Sequence));',
        'for (let at = Math.max(1, ledger.executed - 1), end = at + 8; at <= end; at++) this.executeNext(at as Sequence);',
      ),
      patch('consensus/ledger', 'sequence === this.sequence + 1,', 'sequence > 0,'),
    ],
    killers: [
      seeds(10, ['prefix', 'agreement']),
      schedule('a decision that arrives by both catch-up and a new view is executed once'),
    ],
  },
  {
    name: 'nonce-spent-twice',
    section: '9',
    rule: 'A request with a used nonce is not executed again.',
    patches: [
      patch('consensus/ledger', "if (verdict === 'used') return OUTCOMES.duplicate;", ''),
      patch(
        'consensus/deduplication',
        "invariant(this.verdict(signerKey, nonce) === 'fresh',",
        'invariant(this.window > 0,',
      ),
    ],
    killers: [seeds(40, ['exactly-once'])],
  },
  {
    name: 'whole-envelope-with-expired-request',
    section: '9',
    rule: 'An envelope is decided as a whole only if none of its requests has expired.',
    patches: [patch('consensus/ledger', 'summary.earliestDeadline >=', 'summary.latestDeadline >=')],
    killers: [test('consensus/whole-envelopes')],
  },
  {
    name: 'whole-envelope-with-far-deadline',
    section: '9',
    rule: 'An envelope is decided as a whole only if none of its deadlines is too far ahead.',
    patches: [patch('consensus/ledger', 'summary.latestDeadline <=', 'summary.earliestDeadline <=')],
    killers: [test('consensus/whole-envelopes')],
  },
  {
    name: 'whole-envelope-with-system-request',
    section: '9',
    rule: 'An envelope is decided as a whole only if members interpret none of its requests.',
    patches: [patch('consensus/ledger', 'summary.categories.every(', 'summary.categories.some(')],
    killers: [test('consensus/whole-envelopes')],
  },
  {
    name: 'whole-envelope-leaves-a-nonce-fresh',
    section: '9',
    rule: 'An envelope that is decided as a whole uses all of its nonces.',
    patches: [patch('consensus/deduplication', 'let index = 1; index < count;', 'let index = 2; index < count;')],
    killers: [test('consensus/whole-envelopes')],
  },
  {
    name: 'client-forgotten-too-soon',
    section: '9',
    rule: "Members keep a client's record until all requests that the client signed have expired.",
    patches: [
      patch(
        'consensus/ledger',
        '(this.time + requestLifetimeMaxMs + logTimeBoundMs) as Millis',
        '(this.time - requestLifetimeMaxMs + 0 * logTimeBoundMs) as Millis',
      ),
    ],
    killers: [test('consensus/attack/bounds')],
  },
  {
    name: 'nonces-below-the-window',
    section: '9',
    rule: "A request whose nonce is below the client's nonce window is not executed.",
    patches: [
      patch(
        'consensus/deduplication',
        'if (nonce + this.bigWindow <= client.highest) return',
        'if (nonce < 0n) return',
      ),
    ],
    killers: [test('consensus/ledger')],
  },
  {
    name: 'never-expires',
    section: '9',
    rule: 'A request whose deadline is before the log time is not executed.',
    patches: [patch('consensus/ledger', 'if (request.expiresAt < this.time) return OUTCOMES.expired;', '')],
    killers: [attack('cannot move the agreed time backwards to execute an expired request')],
  },
  {
    name: 'log-time-goes-back',
    section: '6',
    rule: 'Log time never decreases.',
    patches: [
      patch('consensus/ledger', 'if (batch !== undefined && batch.time > this.time)', 'if (batch !== undefined)'),
    ],
    killers: [attack('cannot move the agreed time backwards to execute an expired request')],
  },
  {
    name: 'clock-at-execution',
    section: '6',
    rule: "Log time comes from the batch, never from the executing member's clock.",
    patches: [
      patch(
        'member/executor',
        'context.ledger.execute(sequence, batch)',
        'context.ledger.execute(sequence, batch === undefined ? batch : { ...batch, time: context.at })',
      ),
    ],
    killers: [seeds(10, ['agreement'])],
  },
  {
    name: 'unchecked-time',
    section: '6',
    rule: 'A member does not vote for a new proposal whose time is too far from its own clock.',
    patches: [
      patch('member/context', 'distance <= this.committee.table.logTimeBoundMs', 'distance <= Number.MAX_SAFE_INTEGER'),
    ],
    killers: [attack('get no vote if their timestamp is 60000 ms from the honest clocks')],
  },
  {
    name: 'deadlines-by-the-clock',
    section: '6',
    rule: "Deadlines are checked against log time if log time is later than the member's clock.",
    patches: [patch('member/admission', 'Math.max(deadlineClock, ledger.logTime)', 'deadlineClock')],
    killers: [
      test(
        'simulator/attack/clocks',
        'rejects a request that expires before that timestamp, with a hint to check the clocks',
      ),
    ],
  },
  {
    name: 'waits-by-the-clock',
    section: '10',
    rule: 'Durations are measured with a monotonic clock.',
    patches: [patch('member/member-replica', 'context.at = event.at', 'context.at = event.clock')],
    killers: [test('simulator/attack/clocks', 'lets a member catch up after it reconnects')],
  },
  {
    name: 'old-batch-refused',
    section: '6',
    rule: 'The check of the batch time does not apply to a batch that a new view must carry over.',
    patches: [
      patch(
        'pbft/agreement',
        "const batch = slot.batchOf(proposal.digest);\n    if (batch !== undefined && batch !== 'null') this.slots.persistBatch(slot, batch);\n    slot.votedAt",
        "const batch = slot.batchOf(proposal.digest);\n    if (batch !== undefined && batch !== 'null' && context.at - batch.time > context.committee.table.logTimeBoundMs) return;\n    if (batch !== undefined && batch !== 'null') this.slots.persistBatch(slot, batch);\n    slot.votedAt",
      ),
    ],
    killers: [schedule('a batch prepared before a long outage is decided afterwards despite its old timestamp')],
  },
  {
    name: 'state-not-compared',
    section: '3',
    rule: 'A member whose state differs from the certified one stops.',
    patches: [
      patch(
        'member/checkpoints',
        'if (checkpointDigest(hash, sequence, content) === checkpointDigest(hash, sequence, own)) return;',
        'if (own.stateDigest.length > 0) return;',
      ),
    ],
    killers: [test('consensus/member/checkpoints')],
  },
  {
    name: 'state-compared-only-by-voters',
    section: '3',
    rule: 'An observer or isolated member also stops if its state differs from the certified one.',
    patches: [patch('member/checkpoints', 'dropOldest(this.own, KEPT_PER_MEMBER)', 'dropOldest(this.own, 0)')],
    killers: [test('consensus/member/checkpoints')],
  },
  {
    name: 'diverged-member-ends-epoch',
    section: '6.6',
    rule: 'A member whose state differs at the end of an epoch reports that difference.',
    patches: [patch('member/reconfiguration', ' || this.checkpoints.hasDiverged', '')],
    killers: [test('consensus/member/checkpoints')],
  },
  {
    name: 'lagging-pool-grows',
    section: '3',
    rule: 'A member that votes without executing drops old proposed envelopes from its pool.',
    patches: [patch('member/checkpoints', 'if (lagging > context.ledger.executed)', 'if (lagging === Infinity)')],
    killers: [test('simulator/attack/stable-without-state')],
  },
  {
    name: 'lagging-pool-drops-own-envelope',
    section: '3',
    rule: 'A lagging member keeps the envelopes for which its own clients wait.',
    patches: [patch('consensus/pool', ' && alsoFrom?.has(self) !== true', '')],
    killers: [test('consensus/member/checkpoints')],
  },
  {
    name: 'unequal-checkpoints-counted',
    section: '3',
    rule: 'Only matching CHECKPOINTs count towards a stable checkpoint.',
    patches: [
      patch('member/checkpoints', 'groups.get(message.digest) ?? []', "groups.get('') ?? []"),
      patch('member/checkpoints', 'groups.set(message.digest, group);', "groups.set('', group);"),
    ],
    killers: [attack('a CHECKPOINT for a different state does not count toward a quorum')],
  },
  {
    name: 'stable-without-quorum',
    section: '3',
    rule: 'A stable checkpoint requires a quorum, not just f + 1 members.',
    patches: [
      patch(
        'member/certifier',
        'if (!committee.isQuorum(votes.map(({ sender }) => sender))) return TOO_FEW;',
        "if (!committee[votes[0]?.kind === 'checkpoint' ? 'hasHonest' : 'isQuorum'](votes.map(({ sender }) => sender))) return TOO_FEW;",
      ),
    ],
    killers: [
      attack('a CHECKPOINT for a different state does not count toward a quorum'),
      test('consensus/member/checkpoints'),
    ],
  },
  {
    name: 'deadline-without-end',
    section: '9',
    rule: "A request is rejected if its deadline exceeds the epoch's maximum request lifetime.",
    patches: [
      patch(
        'consensus/ledger',
        'if (request.expiresAt > this.time + this.table.requestLifetimeMaxMs) return',
        'if (request.expiresAt < 0) return',
      ),
    ],
    killers: [test('consensus/ledger')],
  },
  {
    name: 'clients-uncapped',
    section: '9',
    rule: 'The number of clients in the client table is bounded.',
    patches: [
      patch('consensus/deduplication', '|| this.clients.size < this.clientsMax;', '|| this.clients.size >= 0;'),
    ],
    killers: [test('consensus/ledger')],
  },
  {
    name: 'state-by-order-of-arrival',
    section: '3',
    rule: 'The state digest does not depend on the order in which clients were added.',
    patches: [
      patch(
        'consensus/deduplication',
        'this.sortedKeys ??= [...this.clients.keys()].sort();',
        'this.sortedKeys ??= [...this.clients.keys()];',
      ),
    ],
    killers: [test('consensus/ledger')],
  },
  {
    name: 'failed-batch-stays-applied',
    section: '9',
    rule: 'A halted member has no effect of the failing batch in its state.',
    patches: [patch('member/member-replica', 'context.ledger = context.ledger.before(failure);', '')],
    killers: [test('consensus/execution-failure')],
  },
  {
    name: 'failed-batch-is-stored',
    section: '9',
    rule: 'A batch whose checkpoint fails is not stored.',
    patches: [patch('member/member-replica', 'effect.block.sequence < failure.sequence', 'true')],
    killers: [test('consensus/execution-failure')],
  },
  {
    name: 'replica-continues-after-failed-batch',
    section: '9',
    rule: 'A member handles no event after a failed execution.',
    patches: [patch('member/member-replica', 'this.halted = true;', '')],
    killers: [test('consensus/execution-failure')],
  },
  {
    name: 'halted-member-serves-calls',
    section: '9',
    rule: 'A halted member signs nothing for its callers.',
    patches: [patch('node/api/scheduled', 'checkServed(member, name);', '')],
    killers: [test('node/access/member-access', 'signs no confirmation, and opens no WebSocket')],
  },
  {
    name: 'halted-member-serves-later-history',
    section: '9',
    rule: 'A halted member serves no decision after its state.',
    patches: [patch('node/api/served-calls', ' && !halt.wasExecuted', '')],
    killers: [test('node/access/member-access', 'serves its history only if no stored decision follows its state')],
  },
  {
    name: 'snapshot-passes-failed-batch',
    section: '9',
    rule: 'A snapshot ends before a batch whose replay has failed.',
    patches: [patch('node/api/snapshot-api', 'sequence > this.member.state().executed', 'false')],
    killers: [test('node/api/snapshot-api')],
  },
];
