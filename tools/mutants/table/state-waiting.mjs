import { patch, test } from './build.mjs';

/** @param {string} name @param {string} rule @param {[string, string, string]} change @param {[spec: string, title?: string]} killer */
const mutant = (name, rule, [file, find, replace], [spec, title]) => ({
  name,
  section: '14.5',
  rule,
  patches: [patch(file, find, replace)],
  killers: [test(spec, title)],
});

const WAITERS = 'client/state/lock-waiters';
const TTL_LEASES = 'cli/state/ttl-leases';

/**
 * Mutants of the rules for waiting on a lock, for saving how much of a lease's time has elapsed, for the leases that
 * `put --ttl` creates, and for requests that name a future revision.
 */
export const STATE_WAITING = [
  mutant(
    'waiter-believes-hint',
    'A lock waiter accepts its fence only from signed changes.',
    [
      'client/state/lock-queue',
      "const question = { of: 'locks', prefix: this.name, after: fence - 1 } as const;",
      "this.grant(head, fence); const question = { of: 'locks', prefix: this.name, after: fence - 1 } as const;",
    ],
    [
      WAITERS,
      'get the lock when their turn comes and no earlier, even if a faulty member falsely reports the waiter as the holder',
    ],
  ),
  mutant(
    'waiter-asks-one-member',
    'A lock waiter asks more than one member whether it has acquired the lock.',
    ['client/state/lock-queue', 'void this.crossCheck(head, signal, asked.leave);', ''],
    [
      WAITERS,
      'get the lock when their turn comes and no earlier, even if a faulty member hides that the waiter got the lock',
    ],
  ),
  mutant(
    'saved-time-of-other-renewal',
    "A lease's saved elapsed time applies only to the renewal for which it was measured.",
    ['shared-state/lease-clock', 'savedRenewals === renewals ? elapsedMs : 0', 'elapsedMs'],
    ['shared-state/lease-clock'],
  ),
  mutant(
    'ttl-starts-again',
    "After a restart, a member resumes a lease's ttl instead of starting it again.",
    [
      'node/state/member-state',
      'new LeaseVoter(ports.identity.nodeId, randomUUID(), ports.savedTimes.restored)',
      'new LeaseVoter(ports.identity.nodeId, randomUUID())',
    ],
    ['node/state/member-state'],
  ),
  mutant(
    'saved-time-unchecked',
    'A member loads saved lease times only from an intact file of its own swarm.',
    ['storage/counters/lease-times', '`${FORMAT} ${this.swarmId}`', 'FORMAT'],
    ['storage/counters/lease-times'],
  ),
  mutant(
    'ttl-lease-revoked-in-use',
    '`put --ttl` does not revoke a lease that other keys or locks use.',
    [TTL_LEASES, ' && leases[0].attached === 1', ''],
    [TTL_LEASES],
  ),
  mutant(
    'ttl-lease-revoked-unsigned',
    '`put --ttl` revokes a lease only after a signed read shows that the key no longer uses the lease.',
    [TTL_LEASES, 'entry?.lease !== holder.lease && ', ''],
    [TTL_LEASES],
  ),
  mutant(
    'client-believes-future-revision',
    "A client checks a member's FUTURE_REVISION with a linearizable read.",
    [
      'client/state/reached',
      'throw new UnreachableError(`a member has not reached revision ${revision}`, { cause: thrown });',
      '',
    ],
    ['client/state/reached'],
  ),
  mutant(
    'future-cursor-without-quorum',
    'A member reports a cursor as being in the future only after heartbeats from a quorum confirm that.',
    ['node/api/reached', '!committee.isQuorum(committee.isVoter(self) ? [self, ...below] : below)', 'false'],
    ['node/api/reached', 'is accepted if no quorum is reachable'],
  ),
  mutant(
    'future-cursor-from-backlog',
    "Old heartbeats in a member's backlog do not show that a cursor is in the future.",
    ['node/api/reached', 'let sinceMs = Infinity;', 'let sinceMs = startMs;'],
    [
      'node/api/reached',
      'is accepted while a message backlog prevents the member from knowing how far its peers have advanced',
    ],
  ),
];
