import { patch, test } from './build.mjs';

/** Mutants of pruning, of the reports of another genesis, and of keeping the certificate authority. */
export const MAINTENANCE = [
  {
    name: 'prune-beyond-state',
    section: '6.4',
    rule: 'Pruning keeps the decisions after the newest state.',
    patches: [patch('records/durable-recovery', 'Math.min(stable, recoverState(records)?.sequence ?? 0)', 'stable')],
    killers: [test('storage/prune', 'keeps the decisions after the saved state')],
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
    killers: [test('storage/prune', 'keeps the decisions after the stable checkpoint')],
  },
  {
    name: 'prune-trusts-unsynced-state',
    section: '6.4',
    rule: 'Pruning relies only on durable records of the vote log.',
    patches: [patch('storage/vote-log/vote-log-replay', 'records.slice(0, count)', 'records')],
    killers: [test('storage/prune', 'keeps the decisions after the last synced state')],
  },
  {
    name: 'prune-while-running',
    section: '6.4',
    rule: "A running member's data directory is not pruned from outside.",
    patches: [patch('storage/prune', "['state', 'index']", '[]')],
    killers: [test('storage/prune', 'refuses while the member runs')],
  },
  {
    name: 'prune-last-complete-file',
    section: '6.4',
    rule: 'Pruning keeps the newest complete file of decisions.',
    patches: [patch('storage/prune', ' && sizeOf(name) > GROUP_HEADER_BYTES', '')],
    killers: [
      test('storage/prune', 'keeps the newest non-empty log file, even if an empty file left by a full disk is newer'),
    ],
  },
  {
    name: 'unsigned-genesis-makes-unready',
    section: '13.1',
    rule: 'An unsigned report of another genesis never makes a member unready.',
    patches: [patch('node/member/unready', 'causes = member.swarm().reachesQuorum', 'causes = false')],
    killers: [
      test(
        'node/member/genesis-watch',
        'stays ready when one peer reports a different file, as long as a quorum is reachable',
      ),
    ],
  },
  {
    name: 'unsigned-genesis-overrides-heartbeats',
    section: '13.1',
    rule: "An unsigned report of another genesis is ignored while the peer's signed heartbeats arrive.",
    patches: [patch('node/member/genesis-watch', 'this.unreachable().filter(', '[...this.peers.keys()].filter(')],
    killers: [
      test(
        'node/member/genesis-watch',
        "ignores a report that a peer's file differs while it receives validly signed heartbeats from that peer",
      ),
    ],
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
