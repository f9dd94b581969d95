import { patch, test } from './build.mjs';

/** @param {string} name @param {string} rule @param {[string, string, string]} change @param {string} title */
const mutant = (name, rule, change, title) => ({
  name,
  section: '14',
  rule,
  patches: [patch(...change)],
  killers: [test('client/state/running-work', title)],
});

const LEASES = 'client/state/leases';

/** Mutants of the rules for closing a client while its functions run. */
export const CLIENT_CLOSING = [
  mutant(
    'close-releases-lock-in-use',
    '`close` releases a lock only after its function has ended.',
    [LEASES, 'if (!running.isIdle) {', 'if (false) {'],
    'aborts the signal, renews the lock, and releases it when the function has ended',
  ),
  mutant(
    'close-revokes-held-lock',
    '`close` does not revoke a lock that the program has not released.',
    ['client/state/locks', 'this.leases.markHolder(lease.id);', ''],
    'aborts the signal, and keeps the lock until its release',
  ),
  mutant(
    'close-revokes-after-its-wait',
    'The lock of a function that outlasts `close` expires, and is not revoked.',
    [LEASES, "this.end(lease, 'is no longer renewed');", 'void lease;'],
    'neither renews nor revokes the lock of a function that outlasts the wait',
  ),
  mutant(
    'function-starts-during-close',
    'No function starts under a lock after `close` has begun.',
    ['client/state/running-work', 'closing.throwIfAborted();', ''],
    'does not start a function whose lock is granted as the client closes',
  ),
  mutant(
    'close-ignores-running-effect',
    '`close` waits until a running effect has been reported.',
    [
      'client/tickets/with-ticket',
      'running.run(closed, () => call(ticket, args, options))',
      'call(ticket, args, options)',
    ],
    'reports the outcome of withTicket before it disconnects, and starts no other effect',
  ),
];
