import { attack, liveness, patch, test } from './build.mjs';

/** @import { Mutant } from '../types' */

/**
 * Mutants of the rules for catch-up, and of the limits on how much data a peer can make a member store or send.
 *
 * @type {readonly Mutant[]}
 */
export const CATCH_UP = [
  {
    name: 'only-first-epoch-proofs-are-sent',
    section: '7.8',
    rule: 'A node receives the proofs of all epochs that it has missed.',
    patches: [patch('member/reconfiguration', 'this.provedThrough.set(to, change.table.epoch);', '')],
    killers: [
      test('simulator/scenarios/epoch-schedules', 'a member and an observer catch up after missing ten epochs'),
    ],
  },
  {
    name: 'decisions-unverified',
    section: '10',
    rule: 'A fetched decision requires a valid certificate of a quorum.',
    patches: [
      patch(
        'protocol/messages/validity',
        'return checkCommitCertificate(committee, context.hash, message.certificate, context);',
        'return undefined;',
      ),
    ],
    killers: [
      attack('a commit certificate with only one signature is rejected'),
      attack('a commit certificate with forged signatures is rejected'),
    ],
  },
  {
    name: 'never-fetches',
    section: '10',
    rule: 'A member that is behind fetches the decisions that it missed.',
    patches: [
      patch('member/transfer/decided-fetch', "context.emit({ kind: 'send', to: context.addressOf(node), draft });", ''),
    ],
    // A member with this bug would still catch up by state transfer, so use a test that checks that the member fetches
    // the decisions.
    killers: [
      test(
        'consensus/member/transfer/catch-up',
        'fetches decisions from one peer after another while it makes no progress',
      ),
      test('consensus/attack/bounds'),
    ],
  },
  {
    name: 'one-supplier-only',
    section: '10',
    rule: 'If a peer does not respond to a fetch, the member asks another peer.',
    patches: [patch('member/transfer/decided-fetch', 'this.choose(able)', 'able[0]')],
    killers: [test('consensus/attack/bounds')],
  },
  {
    name: 'decisions-from-far-ahead',
    section: '11',
    rule: 'A member discards decisions that are far ahead of its last executed sequence.',
    patches: [patch('pbft/agreement', 'certificate.sequence > reach', 'certificate.sequence > 2 ** 40')],
    killers: [test('consensus/member/transfer/catch-up', 'rejects a decision far ahead of its last executed sequence')],
  },
  {
    name: 'checkpoint-sent-once',
    section: '1',
    rule: 'A member resends its CHECKPOINT to a peer that lacks it.',
    patches: [
      patch(
        'member/transfer/catch-up',
        "if (own !== undefined) context.emit({ kind: 'forward', to: message.sender, message: own });",
        '',
      ),
    ],
    killers: [liveness('lost CHECKPOINTs are resent until the checkpoint is stable')],
  },
  {
    name: 'slots-never-dropped',
    section: '11',
    rule: 'A member drops slots that are both stable and executed.',
    patches: [patch('pbft/slots', 'if (sequence <= low || far || beyond) this.slots.delete(sequence);', '')],
    killers: [liveness('a member that was down through many checkpoints catches up and votes again')],
  },
  {
    name: 'fetches-unbounded',
    section: '11',
    rule: 'A member limits the rate of FETCHes that it serves for each peer.',
    patches: [patch('member/transfer/answer-bounds', 'return period.fetches <= FETCHES_PER_PERIOD;', 'return true;')],
    killers: [test('consensus/attack/bounds')],
  },
  {
    name: 'gives-decisions-up-when-cut-off',
    section: '10',
    rule: 'A member that was disconnected fetches the missed decisions instead of starting a state transfer.',
    patches: [patch('member/transfer/catch-up', 'suppliers.some(isConnected)', 'suppliers.length > 0')],
    killers: [test('consensus/attack/bounds')],
  },
  {
    name: 'replays-heard',
    section: '10',
    rule: 'A replayed STATUS or FETCH is rejected.',
    patches: [patch('member/message-routing', 'if (context.isReplay(message)) return;', '')],
    killers: [test('consensus/attack/bounds')],
  },
  {
    name: 'replays-after-a-restart',
    section: '10',
    rule: 'A message that was received before a restart is rejected as a replay after the restart.',
    patches: [patch('member/replay-filter', 'taken: WHOLE_WINDOW', 'taken: 1n')],
    killers: [test('consensus/member/replay-filter')],
  },
  {
    name: 'checkpoints-unbounded',
    section: '11',
    rule: 'A member stores a bounded number of CHECKPOINTs from each peer.',
    patches: [patch('member/checkpoints', 'if (ofSender.size > KEPT_PER_MEMBER)', 'if (ofSender.size > 2 ** 30)')],
    killers: [test('consensus/member/checkpoints')],
  },
  {
    name: 'shares-unbounded',
    section: '11',
    rule: 'Each peer’s queue is bounded.',
    patches: [patch('host/queues', 'if (size >= share.itemsMax ||', 'if (size < 0 ||')],
    killers: [test('host/turns')],
  },
  {
    name: 'clients-before-consensus',
    section: '11',
    rule: 'Consensus messages have priority over client requests.',
    patches: [
      patch(
        'host/inbox',
        'if (consensus.size === 0 || clientsTurn) {',
        'if (client.size > 0 || consensus.size === 0) {',
      ),
    ],
    killers: [test('host/turns')],
  },
  {
    name: 'pool-unbounded',
    section: '11',
    rule: 'A full pool rejects new requests.',
    patches: [patch('consensus/pool', 'if (full) {', 'if (full && members === 0) {')],
    killers: [test('consensus/pool')],
  },
  {
    name: 'batches-not-fetched',
    section: '10',
    rule: 'A member fetches a missing batch by its digest once the batch is proposed or decided.',
    patches: [patch('pbft/pbft-catch-up', 'this.slots.missingBatches(FETCH_ITEMS_MAX)', '[]')],
    killers: [
      attack(
        'do not stop a member from deciding the batch that a quorum committed, even if that member was sent a conflicting batch',
      ),
    ],
  },
  {
    name: 'votes-sent-once',
    section: '1',
    rule: 'A member resends its votes to a peer that has not decided the slot.',
    patches: [patch('pbft/pbft-catch-up', 'if (commit !== undefined) this.forward(message.sender, commit);', '')],
    killers: [
      liveness('lost COMMITs are resent, and the batch is decided without a view change'),
      test(
        'consensus/member/transfer/catch-up',
        "resends the leader's PRE-PREPARE and COMMIT for a batch that the peer has not decided, if the responding member is the leader",
      ),
    ],
  },
  {
    name: 'unknown-requests-not-fetched',
    section: '1',
    rule: 'A member fetches an unknown request that another member reports as waiting.',
    patches: [
      patch(
        'member/transfer/catch-up',
        'if (unknown.length > 0) this.ask(message.sender, { envelopes: unknown });',
        '',
      ),
    ],
    killers: [
      liveness('a request that was lost while being forwarded to the leader is still decided without a view change'),
      test(
        'consensus/member/transfer/catch-up',
        'asks the peer for a client request that the member lacks, once two heartbeats have listed that request as pending',
      ),
    ],
  },
];
