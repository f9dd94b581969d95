import { patch, test } from './build.mjs';

/** Mutants of the rules for snapshots, successors and successions. */
export const RECOVERY = [
  {
    name: 'snapshot-of-any-swarm',
    section: '7.12',
    rule: 'A snapshot belongs to the trusted swarm.',
    patches: [patch('recovery/snapshot-verifier', '(trusted ?? id)', 'id')],
    killers: [test('recovery/snapshot', 'is invalid with an unexpected swarm id')],
  },
  {
    name: 'snapshot-of-any-state',
    section: '7.12',
    rule: "A snapshot's state matches its certificate.",
    patches: [patch('recovery/snapshot-verifier', '=== certificate.content.stateDigest', "!== ''")],
    killers: [test('recovery/snapshot', 'is invalid with a changed state')],
  },
  {
    name: 'snapshot-of-any-initial-state',
    section: '7.12',
    rule: 'A state without a certificate matches the genesis.',
    patches: [patch('recovery/snapshot-verifier', '=== this.head.genesis.predecessor?.initialState', "!== ''")],
    killers: [test('recovery/snapshot', 'rejects a snapshot whose initial state does not match the genesis')],
  },
  {
    name: 'snapshot-of-any-decision',
    section: '7.12',
    rule: 'Each decision in a snapshot is certified.',
    patches: [patch('recovery/snapshot-verifier', 'must(failed === undefined,', 'must(true,')],
    killers: [test('recovery/snapshot', 'is invalid with a decision signed by less than a quorum')],
  },
  {
    name: 'snapshot-extends-ended-epoch',
    section: '7.12',
    rule: 'An epoch has no decision after its boundary.',
    patches: [patch('recovery/snapshot-verifier', 'sequence <= ledger.boundary', 'true')],
    killers: [test('recovery/snapshot', 'is invalid with a decision of an ended epoch')],
  },
  {
    name: 'snapshot-by-retired-keys',
    section: '7.12',
    rule: 'A checkpoint is certified in the epoch of its sequence.',
    patches: [patch('client/epochs/verify-succession', 'epochs.at(certificate.sequence) === committee', 'true')],
    killers: [test('recovery/snapshot', 'is invalid with a checkpoint of an ended epoch')],
  },
  {
    name: 'snapshot-before-pin',
    section: '7.12',
    rule: 'A snapshot is not certified before the pinned epoch.',
    patches: [patch('recovery/snapshot-verifier', 'epoch >= pin.epoch', 'true')],
    killers: [test('recovery/snapshot', 'is invalid with a state older than the pinned epoch')],
  },
  {
    name: 'snapshot-skips-checkpoints',
    section: '7.12',
    rule: 'A verifier executes decisions as the members do.',
    patches: [patch('recovery/snapshot-verifier', 'ledger.checkpoint();', ';')],
    killers: [
      test(
        'recovery/snapshot',
        'is restored by replaying its log with the same eviction of old client records at checkpoints as on running members',
      ),
    ],
  },
  {
    name: 'successor-id-without-state',
    section: '7.13',
    rule: 'The swarm id covers the initial state.',
    patches: [patch('protocol/epochs/predecessor', '.digest(initialState)', '')],
    killers: [
      test('recovery/snapshot', 'has an id that depends on every genesis field that describes the old cluster'),
    ],
  },
  {
    name: 'successor-starts-from-any-state',
    section: '7.13',
    rule: 'The initial state matches the genesis.',
    patches: [patch('recovery/successor', '=== predecessor.initialState', "!== ''")],
    killers: [test('recovery/snapshot', 'starts only from the state that its genesis names')],
  },
  {
    name: 'successor-before-snapshot',
    section: '7.13',
    rule: "A successor's revision exceeds the snapshot's.",
    patches: [patch('recovery/successor', ' && revisionAfter(stoppedAt) > state.revision', '')],
    killers: [test('recovery/snapshot', 'cannot start at a time before the snapshot')],
  },
  {
    name: 'successor-in-the-future',
    section: '7.13',
    rule: "A successor's revision does not exceed the clock.",
    patches: [patch('cli/snapshot/found-successor', '  checkNotInFuture(stoppedAt, snapshot);', '')],
    killers: [
      test(
        'cli/snapshot/recovery',
        'fails with a usage error for the unusable option --stopped-at 2200-01-01T00:00:00Z',
      ),
    ],
  },
  {
    name: 'successor-jumps-fixed-amount',
    section: '7.13',
    rule: 'Revisions exceed those of every earlier swarm.',
    patches: [patch('shared-state/successor-state', 'stoppedAt * 1000', '2 ** 40')],
    killers: [
      test('shared-state/successor-state', 'uses higher revisions than an earlier restore of the same snapshot'),
    ],
  },
  {
    name: 'successor-keeps-leased-keys',
    section: '7.13',
    rule: 'Keys end with their leases.',
    patches: [patch('shared-state/successor-state', 'isLeased || ', '')],
    killers: [
      test(
        'shared-state/successor-state',
        'keeps keys, namespaces and limits, but drops leases with their keys and locks',
      ),
    ],
  },
  {
    name: 'successor-keeps-all-spaces',
    section: '7.13',
    rule: 'Leases, locks and pending changes are not inherited.',
    patches: [patch('shared-state/successor-state', ' || !inherited.has(storageKey[0])', '')],
    killers: [
      test(
        'shared-state/successor-state',
        'keeps keys, namespaces and limits, but drops leases with their keys and locks',
      ),
    ],
  },
  {
    name: 'successor-forgets-ticket-keys',
    section: '7.13',
    rule: 'A finished ticket does not run again.',
    patches: [patch('shared-state/successor-state', "'ticketKey',", '')],
    killers: [
      test(
        'shared-state/successor-state',
        'returns the existing ticket when the request for a ticket that finished before the snapshot is repeated',
      ),
    ],
  },
  {
    name: 'successor-continues-watches',
    section: '7.13',
    rule: 'A watcher of the old swarm reads the state again.',
    patches: [patch('shared-state/successor-state', 'history.compacted = store.revision;', '')],
    killers: [test('shared-state/successor-state', 'has no change history for watchers of the old swarm')],
  },
  {
    name: 'successor-keeps-grants',
    section: '7.13',
    rule: 'Every open ticket becomes unsure.',
    patches: [patch('shared-state/tickets/inherit', "ticket.state === 'unsure'", "ticket.state !== 'started'")],
    killers: [
      test(
        'shared-state/successor-state',
        'lets only operators record the outcome of a ticket that had the state "granted" in the snapshot',
      ),
    ],
  },
  {
    name: 'successor-reserves-nothing',
    section: '7.13',
    rule: 'Every unsure ticket reserves its cost.',
    patches: [patch('shared-state/tickets/inherit', 'budgets.reserve(ticket, time);', '')],
    killers: [
      test(
        'shared-state/successor-state',
        'lets only operators record the outcome of a ticket that had the state "asked" in the snapshot',
      ),
    ],
  },
  {
    name: 'successor-settles-early',
    section: '7.13',
    rule: "No ticket is settled while the old swarm's receipt may be valid.",
    patches: [patch('shared-state/tickets/inherit', ' + policies.recordedIn(ticket).receipt_ms', '')],
    killers: [
      test(
        'shared-state/successor-state',
        'lets only operators record the outcome of a ticket that had the state "granted" in the snapshot',
      ),
    ],
  },
  {
    name: 'successor-not-halted',
    section: '7.13',
    rule: 'A successor starts halted.',
    patches: [patch('shared-state/tickets/inherit', 'haltAll(parts);', '')],
    killers: [
      test(
        'shared-state/successor-state',
        'blocks all ticket requests with a warning that actions may repeat, and keeps earlier emergency halts when that block is lifted',
      ),
    ],
  },
  {
    name: 'successor-store-by-own-id',
    section: '7.13',
    rule: 'Ticket stores keep the id of the first swarm.',
    patches: [patch('client/tickets/with-ticket', 'tickets.originId', 'tickets.swarmId')],
    killers: [
      test(
        'client/tickets/successor-store',
        'withTicket returns the stored result instead of repeating an approved action after the cluster id has changed',
      ),
    ],
  },
  {
    name: 'successor-restarts-from-snapshot',
    section: '7.13',
    rule: 'A member keeps the state that it has stored.',
    patches: [patch('node/member/initial-state', 'recovered.state ?? ', '')],
    killers: [
      test(
        'node/member/initial-state',
        'keeps its own newer state instead of the snapshot, even without a stable checkpoint',
      ),
    ],
  },
  {
    name: 'succession-by-one-operator',
    section: '7.11',
    rule: 'A succession needs the operator threshold.',
    patches: [patch('client/epochs/verify-succession', 'signers.length >= threshold', 'signers.length >= 1')],
    killers: [
      test(
        'cli/snapshot/recovery',
        "is valid in the single-signature format only if one operator's approval suffices (approvals required: 2)",
      ),
    ],
  },
  {
    name: 'succession-counts-twice',
    section: '7.11',
    rule: 'Each operator counts once.',
    patches: [patch('client/epochs/verify-succession', '[...new Set(signers)]', 'signers')],
    killers: [test('cli/snapshot/recovery', 'needs signatures from the threshold number of distinct operators')],
  },
  {
    name: 'succession-of-earlier-epoch',
    section: '7.11',
    rule: 'A succession includes the pinned epoch.',
    patches: [patch('client/epochs/verify-succession', 'outdated === undefined', 'true')],
    killers: [
      test(
        'cli/snapshot/recovery',
        'cannot be verified or signed if the lost cluster is known to have reached a later epoch than the approval states',
      ),
    ],
  },
  {
    name: 'succession-of-other-origin',
    section: '7.11',
    rule: 'A successor keeps the origin of the old swarm.',
    patches: [patch('client/epochs/verify-succession', ' && predecessor.originId === originId(hash, genesis)', '')],
    killers: [
      test(
        'cli/snapshot/recovery',
        "is not signed if the new cluster's initial state is wrong, or if the approval already names a different new cluster",
      ),
    ],
  },
  {
    name: 'succession-signed-unchecked',
    section: '7.11',
    rule: 'An operator signs only a state that follows from the snapshot.',
    patches: [patch('cli/commands/membership/sign-succession', 'initialStateFor(predecessor, snapshot);', '')],
    killers: [
      test(
        'cli/snapshot/recovery',
        "is not signed if the new cluster's initial state is wrong, or if the approval already names a different new cluster",
      ),
    ],
  },
  {
    name: 'succession-from-extended-epoch',
    section: '7.11',
    rule: 'An operator signs for no snapshot that continues an epoch after its known end.',
    patches: [patch('cli/commands/membership/sign-succession', 'epoch <= chain.changes.length', 'true')],
    killers: [test('cli/snapshot/recovery', 'is not signed for a snapshot forged with the keys of an ended epoch')],
  },
  {
    name: 'snapshot-replaces-newer',
    section: '7.12',
    rule: 'A member cannot replace a saved snapshot with an older one.',
    patches: [patch('cli/snapshot/fetch-snapshot', 'sequence < savedSequence', 'false')],
    killers: [
      test(
        'cli/snapshot/recovery',
        '`snapshot save` does not overwrite a newer snapshot or a snapshot of another swarm',
      ),
    ],
  },
  {
    name: 'succession-signed-for-another',
    section: '7.11',
    rule: 'An operator signs only for the successor that it named.',
    patches: [
      patch(
        'cli/commands/membership/sign-succession',
        'before.successor_id === swarmId(nativeHash, successor)',
        'true',
      ),
    ],
    killers: [
      test(
        'cli/snapshot/recovery',
        "is not signed if the new cluster's initial state is wrong, or if the approval already names a different new cluster",
      ),
    ],
  },
];
