import { patch, seeds, test } from './build.mjs';

/** @param {string} name @param {string} rule @param {[string, string, string]} change @param {[spec: string, title?: string]} killer */
const mutant = (name, rule, change, killer) => ({
  name,
  section: '14',
  rule,
  patches: [patch(...change)],
  killers: [test(...killer)],
});

const LOCKS = 'shared-state/locks';
const REQUEST = 'client/state/lock-request';

/** Mutants of the rules for taking a lock and its lease in one request. */
export const LOCK_REQUESTS = [
  {
    name: 'repeated-lock-gets-second-lease',
    section: '14',
    rule: 'A repeated lock request returns the lease of the first.',
    patches: [patch(LOCKS, 'if (earlier !== undefined) {', 'if (false) {')],
    killers: [seeds(20, ['lease-outlives'], { protocol: 3, sharedState: true, lockRequests: true })],
  },
  mutant(
    'repeated-lock-not-renewed',
    'A repeated lock request restarts the ttl of its lease.',
    [LOCKS, 'leases.renew(caller, [earlier.lease]);', ''],
    [LOCKS],
  ),
  mutant(
    'lock-call-of-other-client',
    'A call id identifies a lease only for its owner.',
    [LOCKS, ' && ownsLease(caller, all.get(claim.lease))', ''],
    [LOCKS],
  ),
  mutant(
    'lock-ignores-namespace',
    'A lock request needs the permission to acquire its name.',
    [LOCKS, 'if (forbidden !== undefined) return forbidden;', ''],
    [LOCKS],
  ),
  mutant(
    'lock-after-cancellation',
    'A lock request fails if its cancellation was ordered first.',
    [LOCKS, 'this.cancelled.add(caller, callId);', ''],
    [LOCKS],
  ),
  mutant(
    'lock-counts-from-response',
    'A holder measures the ttl from the time before it sent the lock request.',
    [REQUEST, 'ttlMs, askedAt)', 'ttlMs, now())'],
    [REQUEST],
  ),
  mutant(
    'lock-retry-without-cancellation',
    'A client cancels a lock request with an unknown outcome before it tries again.',
    ['client/state/locks', '(options) => sent.cancel(options)', 'undefined'],
    [REQUEST],
  ),
];
