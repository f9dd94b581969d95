import { patch, seeds, test } from './build.mjs';

/**
 * @param {string} name @param {string} rule @param {[string, string, string]} change @param {[spec: string, title?: string]} killer
 * @param {string[]} [rules] the simulator's rules, if mixed schedules must also detect the mutant
 */
const mutant = (name, rule, change, killer, rules) => ({
  name: `keep-alive-${name}`,
  section: '14.12',
  rule,
  patches: [patch(...change)],
  killers: [test(...killer), ...(rules === undefined ? [] : [seeds(100, rules, MIXED)])],
});

const MIXED = {
  protocol: 4,
  keepAlives: true,
  sharedState: true,
  tickets: true,
  operators: true,
  unorderedReads: true,
};
const VOTER = 'shared-state/keep-alive/lease-voter';
const CLOCK = 'shared-state/lease-clock';
const ACKNOWLEDGEMENT = 'shared-state/keep-alive/acknowledgement';

/** Mutants of the rules for renewing leases without ordering. */
export const KEEP_ALIVES = [
  mutant(
    'ends-without-quorum',
    'An unordered lease ends only by a quorum of expiry votes.',
    ['shared-state/leases', 'hasExpiryQuorum(committee, votes)', 'hasEnoughExpiryVotes(committee, votes)'],
    [VOTER],
    ['lease-early', 'mutual-exclusion'],
  ),
  mutant(
    'renewer-not-restored',
    'A restored lease keeps its renewer.',
    ['shared-state/leases', 'epoch, ...renewer,', 'epoch,'],
    [VOTER],
  ),
  mutant(
    'for-long-lease',
    'An unordered lease has a ttl of at most 30 s.',
    ['shared-state/leases', ' || ttlMs > BOUNDS.unorderedTtlMsMax', ''],
    [VOTER],
  ),
  mutant(
    'in-protocol-3',
    'Unordered leases need protocol 4.',
    ['shared-state/read-request', 'sharedState, protocol)', 'sharedState, protocol === 3 ? 4 : protocol)'],
    [VOTER],
  ),
  mutant(
    'restarts-no-timer',
    'A member restarts the timer of a lease that it acknowledges.',
    [CLOCK, 'running.dueMs = running.endMs =', 'running.endMs ='],
    [VOTER],
  ),
  mutant(
    'after-own-vote',
    'A member acknowledges no lease that it has voted to expire.',
    [CLOCK, 'running.hasSentVote || ', ''],
    [VOTER],
  ),
  mutant(
    'after-vote-of-earlier-run',
    'A member acknowledges no lease for which the state lists its vote.',
    [VOTER, 'lease.expiredBy.includes(this.nodeId)', 'false'],
    [VOTER],
  ),
  mutant(
    'before-new-generation',
    'A restarted member acknowledges nothing before its vote generation has begun.',
    [VOTER, ' && this.generationIn(view) !== undefined', ''],
    [VOTER],
  ),
  mutant(
    'with-generation-of-earlier-run',
    'A member uses only the vote generation of its current run.',
    [VOTER, 'stored?.runId === this.runId ? stored.generation : undefined', 'stored?.generation'],
    [VOTER],
  ),
  mutant(
    'vote-of-old-generation',
    'An expiry vote counts only in its vote generation.',
    ['shared-state/lease-ending', ' && generation === this.generations.of(node)?.generation', ''],
    [VOTER],
  ),
  mutant(
    'generation-at-revision-0',
    'The tree of a state at revision 0 is empty.',
    ['shared-state/keep-alive/vote-generations', 'this.store.revision === 0 || ', ''],
    [VOTER],
  ),
  mutant(
    'vote-of-old-epoch',
    'An expiry vote counts only in its epoch.',
    ['shared-state/lease-ending', 'epoch === committee.epoch && ', ''],
    [VOTER],
  ),
  mutant('timer-resumed', 'A restarted member waits a whole ttl.', [CLOCK, '=> !isUnordered', '=> true'], [VOTER]),
  mutant(
    'timer-kept-with-new-members',
    'Timers restart in an epoch with other members.',
    [VOTER, ' && quorumSystemOf(previous) === quorumSystemOf(next)', ''],
    [VOTER],
  ),
  mutant(
    'timer-kept-after-skipped-epoch',
    'Timers restart after an epoch that the member has not seen.',
    [VOTER, 'next.epoch === previous.epoch + 1 && ', ''],
    [VOTER],
  ),
  mutant(
    'timer-restarted-in-every-epoch',
    'Timers continue in an epoch with the same members.',
    [VOTER, '!hasSameQuorums', 'true'],
    [VOTER],
  ),
  mutant(
    'after-enough-votes',
    'Members accept no keep-alive after f + 1 expiry votes.',
    [VOTER, 'hasEnoughExpiryVotes(committee, lease)', 'false'],
    [VOTER],
    ['lease-outlives'],
  ),
  mutant(
    'after-deadline',
    'Members accept no keep-alive after its deadline.',
    [VOTER, 'expiresAt < clockMs || ', ''],
    [VOTER],
  ),
  mutant(
    'repeated',
    'A repeated keep-alive restarts no timer.',
    [CLOCK, 'if (counter > running.counter) ', ''],
    [VOTER],
  ),
  mutant(
    'outdated',
    'A member refuses a keep-alive with a lower counter.',
    [CLOCK, ' || counter < running.counter', ''],
    [VOTER],
  ),
  mutant(
    'of-another-client',
    'Only the renewer of a lease can keep it alive.',
    [VOTER, 'lease?.renewer !== signer', 'lease?.renewer === undefined'],
    [VOTER],
  ),
  mutant(
    'for-some-leases',
    'An acknowledgement covers all leases of a keep-alive.',
    [VOTER, 'extended.length === leases.length', 'extended.length > 0'],
    [VOTER],
  ),
  mutant(
    'unsigned',
    "Members verify the holder's signature.",
    ['shared-state/keep-alive/keep-alive', '!verify(key, signedBytes(swarmId, digest), signature)', 'false'],
    [ACKNOWLEDGEMENT],
  ),
  mutant(
    'confirmed-without-quorum',
    'A holder needs a quorum of acknowledgements.',
    [ACKNOWLEDGEMENT, 'committee.isQuorum(', 'committee.hasHonest('],
    [ACKNOWLEDGEMENT],
  ),
  mutant(
    'confirmed-by-weight',
    'With weighted voting, a holder needs n - f acknowledgements.',
    [ACKNOWLEDGEMENT, 'committee.table.weightedVoting ?', 'false ?'],
    [ACKNOWLEDGEMENT],
  ),
  mutant(
    'confirmed-by-another',
    'An acknowledgement binds the leases and the counter.',
    [ACKNOWLEDGEMENT, 'acknowledgement.digests.includes(digest)', 'true'],
    [ACKNOWLEDGEMENT],
  ),
  mutant(
    'confirmed-in-any-epoch',
    'An acknowledgement binds the epoch.',
    [ACKNOWLEDGEMENT, 'digestBytes(committee.hash), ', ''],
    [ACKNOWLEDGEMENT],
  ),
  mutant(
    'without-barrier',
    'An acknowledgement waits for the read barrier.',
    ['node/state/keep-alives', 'barrier.afterBarrier(respond, job, KEEP_ALIVE_BARRIER_MS)', 'respond()'],
    [
      'node/api/keep-alive-api',
      'does not acknowledge it before executing the batches for which it has voted, or in another epoch',
    ],
  ),
  mutant(
    'signed-although-refused',
    'A member signs only the keep-alives that it has accepted.',
    ['node/state/keep-alives', '=> accept(each)', '=> true'],
    ['node/api/keep-alive-api', 'does not acknowledge it if the lease does not exist'],
  ),
  mutant(
    'not-verified-by-client',
    'A client verifies the acknowledgements.',
    ['client/state/keep-alive-sender', 'if (!isAcknowledged(', 'if (false && !isAcknowledged('],
    ['client/state/keep-alive-sender'],
  ),
  mutant(
    'counter-reused',
    'Each keep-alive has a new counter.',
    ['client/state/keep-alive-sender', '++this.counter', '1'],
    ['client/state/keep-alive-sender'],
  ),
  mutant(
    'holder-forgotten',
    "A renewer's record stays in the client table.",
    ['consensus/record-quotas', 'forget(time, this.modules.retainedClients())', 'forget(time)'],
    ['modules/shared-state/module'],
  ),
];
