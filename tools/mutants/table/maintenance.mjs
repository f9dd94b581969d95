import { patch, test } from './build.mjs';

/** Mutants of pruning, of the reports of another genesis, and of keeping the certificate authority. */
export const MAINTENANCE = [
  {
    name: 'retention-beyond-stable',
    section: '6.4',
    rule: 'A size limit never deletes decisions after the stable checkpoint.',
    patches: [patch('node/disk/retention', 'Math.min(wanted, this.stable)', 'wanted')],
    killers: [test('node/disk/member-disk')],
  },
  {
    name: 'retention-limits-old-directory',
    section: '6.4',
    rule: 'An upgrade adds no size limit to an existing directory.',
    patches: [patch('node/disk/retention-limits', 'if (isNew) ', '')],
    killers: [test('node/disk/retention-limits')],
  },
  {
    name: 'retention-follows-system-clock',
    section: '6.4',
    rule: 'A wrong system clock does not age decisions.',
    patches: [
      patch('node/disk/age-clock', 'Math.min(systemMs, swarmMs, this.ceiling)', 'Math.min(systemMs, this.ceiling)'),
    ],
    killers: [test('node/disk/age-clock')],
  },
  {
    name: 'index-prunes-stored-request',
    section: '6.4',
    rule: 'The index keeps the requests of stored decisions.',
    patches: [patch('storage/decisions/index-pruner', '(value) < below', '(value) <= below')],
    killers: [test('storage/decisions/index-pruner')],
  },
  {
    name: 'pruned-request-reported-expired',
    section: '6.4',
    rule: 'A request whose decision may be pruned is not reported as undecided.',
    patches: [patch('gateway/lookup', '...deadlines))) === true', '...deadlines))) === false')],
    killers: [test('gateway/lookup')],
  },
  {
    name: 'full-disk-rejects-executed',
    section: '6.4',
    rule: 'A full disk does not reject an envelope that was executed.',
    patches: [patch('gateway/gateway', 'earlier === undefined ? noSpace', 'true ? noSpace')],
    killers: [test('node/member/build-disk')],
  },
  {
    name: 'prune-beyond-state',
    section: '6.4',
    rule: 'Pruning keeps the decisions after the newest state.',
    patches: [patch('records/durable-recovery', 'Math.min(stable, recoverState(records)?.sequence ?? 0)', 'stable')],
    killers: [test('storage/prune')],
  },
  {
    name: 'prune-beyond-stable',
    section: '6.4',
    rule: 'Pruning keeps the decisions after the stable checkpoint.',
    patches: [
      patch(
        'records/durable-recovery',
        'Math.min(stable, recoverState(records)?.sequence ?? 0)',
        'recoverState(records)?.sequence ?? 0',
      ),
    ],
    killers: [test('storage/prune')],
  },
  {
    name: 'prune-trusts-unsynced-state',
    section: '6.4',
    rule: 'Pruning relies only on durable records of the vote log.',
    patches: [patch('storage/vote-log/vote-log-replay', 'records.slice(0, count)', 'records')],
    killers: [test('storage/prune')],
  },
  {
    name: 'prune-while-running',
    section: '6.4',
    rule: "A running member's data directory is not pruned from outside.",
    patches: [patch('storage/prune', "['state', 'index']", '[]')],
    killers: [test('storage/prune')],
  },
  {
    name: 'prune-last-complete-file',
    section: '6.4',
    rule: 'Pruning keeps the newest complete file of decisions.',
    patches: [patch('storage/prune', ' && sizeOf(name) > GROUP_HEADER_BYTES', '')],
    killers: [test('storage/prune')],
  },
  {
    name: 'unsigned-genesis-makes-unready',
    section: '13.1',
    rule: 'An unsigned report of another genesis never makes a member unready.',
    patches: [patch('node/member/unready', 'causes = member.swarm().reachesQuorum', 'causes = false')],
    killers: [test('node/member/genesis-watch')],
  },
  {
    name: 'unsigned-genesis-overrides-heartbeats',
    section: '13.1',
    rule: "An unsigned report of another genesis is ignored while the peer's signed heartbeats arrive.",
    patches: [patch('node/member/genesis-watch', 'this.unreachable().filter(', '[...this.peers.keys()].filter(')],
    killers: [test('node/member/genesis-watch')],
  },
  {
    name: 'authority-replaced-silently',
    section: '13.5',
    rule: 'Provisioning replaces a certificate authority only on request.',
    patches: [patch('provisioning/authority-check', '|| isAllowed)', '|| true)')],
    killers: [
      test(
        'cli/commands/deployment/provision',
        'requires --new-authority to replace a certificate authority whose private key is missing',
      ),
    ],
  },
];
