import { patch, test } from './build.mjs';

/** @param {string} name @param {string} rule @param {[string, string, string]} change @param {[spec: string, title?: string]} killer */
const mutant = (name, rule, [file, find, replace], [spec, title]) => ({
  name,
  section: '14',
  rule,
  patches: [patch(`client/${file}`, find, replace)],
  killers: [test(`client/${spec}`, title)],
});

const [SIGNED, LEASES, WATCH] = ['state/signed-channel', 'state/leases', 'state/watch'];

/** Mutants of the rules for what a shared-state client verifies, and how it handles member failures. */
export const STATE_CLIENT = [
  mutant(
    'client-believes-results',
    'A client accepts a result only with the signatures of f + 1 members.',
    [SIGNED, '!isAttested({ committee, verify }, bytes, attestations)', 'false'],
    [SIGNED, 'sends the same signed request to the next member'],
  ),
  mutant(
    'client-believes-old-epoch',
    'A client verifies signatures against the newest epoch that it knows.',
    [
      SIGNED,
      'const committee = proofs.epochs.newest;',
      'const committee = proofs.epochs.all.find((each) => isAttested({ committee: each, verify }, attestedBytes(hash, this.swarmId, question, answer), attestations)) ?? proofs.epochs.newest;',
    ],
    [SIGNED, "rejects results signed with an old epoch's keys after it learns a newer epoch"],
  ),
  mutant(
    'client-signs-write-again',
    'A client signs a write under a new nonce only after an attested ENVELOPE_FULL.',
    ['state/retry-decision', '!isRead(operation)', 'false'],
    [
      SIGNED,
      'retries a read whose result is missing from the signed response, but fails such a write with UNKNOWN_OUTCOME',
    ],
  ),
  mutant(
    'client-believes-one-refusal',
    'If one member rejects a request, the client tries the next member.',
    ['state/members', '.length >= f + 2', '.length >= 1'],
    [WATCH],
  ),
  mutant(
    'client-repeats-unsigned-write',
    'A client without a genesis does not retry a write that a member may have accepted.',
    ['state/unsigned-channel', 'mayRepeat: wasNotAccepted', 'mayRepeat: () => true'],
    ['state/unsigned-channel'],
  ),
  mutant(
    'client-believes-changes',
    'A watcher accepts changes only with the signatures of f + 1 members.',
    [WATCH, 'channel.verifyChanges(question, answer as Changes, limits)', 'Promise.resolve(answer)'],
    [WATCH],
  ),
  mutant(
    'client-watch-starves',
    'A watcher switches to another member if its current member stays behind.',
    ['state/checked-polls', 'this.endOf(page) < reachable', 'false'],
    [WATCH],
  ),
  mutant(
    'client-proof-of-other-key',
    'A proven read rejects a proof for a different key.',
    [SIGNED, 'verdict.key !== key', 'false'],
    [SIGNED, 'rejects a response with a proof for another key'],
  ),
  mutant(
    'client-proof-too-old',
    'A proven read rejects a proof that is older than the requested revision.',
    [SIGNED, 'revision < atLeast', 'false'],
    [SIGNED, 'rejects a response with a proof older than the requested revision'],
  ),
  mutant(
    'client-entry-beside-proof',
    'A proven read returns the entry that is inside the proof.',
    [
      SIGNED,
      'const { revision, entry } = verdict;',
      'const { revision, entry } = { ...verdict, entry: answer.entry };',
    ],
    [SIGNED, 'returns the entry from the proof and ignores unproven fields, also in a later epoch'],
  ),
  mutant(
    'key-proof-uncertified',
    "A key's proof needs the certificate of its checkpoint.",
    ['state/key-proof', 'failed === undefined', 'true'],
    ['state/key-proof'],
  ),
  mutant(
    'key-proof-of-other-state',
    "A key's proof must start at the root of the state that its checkpoint certifies.",
    ['state/key-proof', 'stateDigest(hash, shape) === content.stateDigest', 'true'],
    ['state/key-proof'],
  ),
  mutant(
    'holder-counts-from-grant',
    'A lease holder measures the ttl from the time before it requested the lease.',
    [LEASES, 'confirmedAt: askedAt', 'confirmedAt: now()'],
    [LEASES, 'counts the TTL from the time it sent the lease request'],
  ),
  mutant(
    'holder-counts-from-answer',
    'A lease holder measures the ttl from the time before it sent the renewal.',
    [LEASES, 'confirmedAt = askedAt', 'confirmedAt = now()'],
    [LEASES, 'counts the TTL from the time it sent the last confirmed renewal'],
  ),
  mutant(
    'renewal-behind-writes',
    "A client's renewals do not wait behind its writes.",
    [SIGNED, "op === 'renew' && createSession !== undefined", 'false'],
    [LEASES, 'renews a lease even while pending writes have reached the limit of in-flight requests'],
  ),
  mutant(
    'lock-with-lost-lease',
    'A client does not return a lock whose lease has been lost.',
    ['state/locks', 'lease.signal.throwIfAborted();', ''],
    [LEASES, "fails a lock() call with LEASE_ENDED if the lock's lease expires before the grant arrives"],
  ),
  mutant(
    'waiter-takes-others-turn',
    'A waiter holds a lock only when its own lease has acquired it.',
    ['state/lock-queue', 'this.waiters.get(change.lease)', 'this.head'],
    [
      'state/lock-waiters',
      'send fewer than 7 requests each on average, even with 40 callers in the queue (case: a semaphore, with version 0.2.0 members over NATS)',
    ],
  ),
];
