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
    killers: [
      test(
        'recovery/snapshot',
        'cannot be restored again from a later snapshot whose copy of the initial state is corrupted',
      ),
    ],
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
        'is replayed on restore under the same limit on tracked clients that the running members enforced',
      ),
    ],
  },
  {
    name: 'successor-id-without-state',
    section: '7.13',
    rule: 'The swarm id covers the initial state.',
    patches: [patch('protocol/epochs/predecessor', '.digest(initialState)', '')],
    killers: [
      test(
        'recovery/snapshot',
        'gets a different cluster id if any detail about the old cluster in its genesis configuration changes',
      ),
    ],
  },
  {
    name: 'successor-starts-from-any-state',
    section: '7.13',
    rule: 'The initial state matches the genesis.',
    patches: [patch('recovery/successor', '=== predecessor.initialState', "!== ''")],
    killers: [
      test(
        'recovery/snapshot',
        "refuses to start if the snapshot's log position or state hash differs from the one in its genesis configuration",
      ),
    ],
  },
  {
    name: 'successor-before-snapshot',
    section: '7.13',
    rule: "A successor's revision exceeds the snapshot's.",
    patches: [patch('recovery/successor', ' && revisionAfter(stoppedAt) > state.revision', '')],
    killers: [
      test(
        'recovery/snapshot',
        "cannot be created with a recovery timestamp that is earlier than the snapshot's timestamp",
      ),
    ],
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
    killers: [test('shared-state/successor-state')],
  },
  {
    name: 'successor-keeps-leased-keys',
    section: '7.13',
    rule: 'Keys end with their leases.',
    patches: [patch('shared-state/successor-state', 'isLeased || ', '')],
    killers: [test('shared-state/successor-state')],
  },
  {
    name: 'successor-keeps-all-spaces',
    section: '7.13',
    rule: 'Leases, locks and pending changes are not inherited.',
    patches: [patch('shared-state/successor-state', ' || !inherited.has(storageKey[0])', '')],
    killers: [test('shared-state/successor-state')],
  },
  {
    name: 'successor-forgets-ticket-keys',
    section: '7.13',
    rule: 'A finished ticket does not run again.',
    patches: [patch('shared-state/successor-state', "'ticketKey',", '')],
    killers: [test('shared-state/successor-state')],
  },
  {
    name: 'successor-continues-watches',
    section: '7.13',
    rule: 'A watcher of the old swarm reads the state again.',
    patches: [patch('shared-state/successor-state', 'history.compacted = store.revision;', '')],
    killers: [test('shared-state/successor-state')],
  },
  {
    name: 'successor-keeps-grants',
    section: '7.13',
    rule: 'Every open ticket becomes unsure.',
    patches: [patch('shared-state/tickets/inherit', "ticket.state === 'unsure'", "ticket.state !== 'started'")],
    killers: [test('shared-state/successor-state')],
  },
  {
    name: 'successor-reserves-nothing',
    section: '7.13',
    rule: 'Every unsure ticket reserves its cost.',
    patches: [patch('shared-state/tickets/inherit', 'budgets.reserve(ticket, time);', '')],
    killers: [test('shared-state/successor-state')],
  },
  {
    name: 'successor-settles-early',
    section: '7.13',
    rule: "No ticket is settled while the old swarm's receipt may be valid.",
    patches: [patch('shared-state/tickets/inherit', ' + policies.recordedIn(ticket).receipt_ms', '')],
    killers: [test('shared-state/successor-state')],
  },
  {
    name: 'successor-not-halted',
    section: '7.13',
    rule: 'A successor starts halted.',
    patches: [patch('shared-state/tickets/inherit', 'haltAll(parts);', '')],
    killers: [test('shared-state/successor-state')],
  },
  {
    name: 'successor-store-by-own-id',
    section: '7.13',
    rule: 'Ticket stores keep the id of the first swarm.',
    patches: [patch('client/tickets/with-ticket', 'tickets.originId', 'tickets.swarmId')],
    killers: [test('client/tickets/successor-store')],
  },
  {
    name: 'successor-restarts-from-snapshot',
    section: '7.13',
    rule: 'A member keeps the state that it has stored.',
    patches: [patch('node/member/initial-state', 'recovered.state ?? ', '')],
    killers: [test('node/member/initial-state')],
  },
  {
    name: 'succession-by-one-operator',
    section: '7.11',
    rule: 'A succession needs the operator threshold.',
    patches: [patch('client/epochs/verify-succession', 'signers.length >= threshold', 'signers.length >= 1')],
    killers: [
      test(
        'cli/snapshot/recovery',
        "is valid with a single signature only if the lost cluster required just one operator's approval (approvals required: 2)",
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
        "is rejected if it is based on a membership epoch known not to be the lost cluster's last",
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
        "cannot be signed if the new cluster's initial state mismatches the snapshot, or an earlier signer approved a different cluster",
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
        "cannot be signed if the new cluster's initial state mismatches the snapshot, or an earlier signer approved a different cluster",
      ),
    ],
  },
  {
    name: 'succession-from-extended-epoch',
    section: '7.11',
    rule: 'An operator signs for no snapshot that continues an epoch after its known end.',
    patches: [patch('cli/commands/membership/sign-succession', 'epoch <= chain.changes.length', 'true')],
    killers: [
      test(
        'cli/snapshot/recovery',
        'cannot be signed if the new cluster starts from a snapshot forged with member keys of a past epoch',
      ),
    ],
  },
  {
    name: 'snapshot-replaces-newer',
    section: '7.12',
    rule: 'A member cannot replace a saved snapshot with an older one.',
    patches: [patch('cli/snapshot/fetch-snapshot', 'sequence < savedSequence', 'false')],
    killers: [
      test(
        'cli/snapshot/recovery',
        '`operator snapshot save` does not overwrite a newer snapshot or a snapshot of another swarm',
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
        "cannot be signed if the new cluster's initial state mismatches the snapshot, or an earlier signer approved a different cluster",
      ),
    ],
  },
];
