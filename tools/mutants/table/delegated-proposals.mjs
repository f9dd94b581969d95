import { patch, test } from './build.mjs';

const CALLERS = 'shared-state/callers';
const FORMAT = 'protocol/log/delegation';
const LEDGER = 'modules/shared-state/delegated-proposals';
const CLIENT = 'client/swarm/signed-proposals';

/**
 * Returns the mutants of one rule, which one spec file must detect.
 *
 * @param {string} spec @param {string} rule @param {Record<string, [string, string, string]>} changes
 */
const killedBy = (spec, rule, changes) =>
  Object.entries(changes).map(([name, change]) => ({
    name: `delegated-${name}`,
    section: '9.14',
    rule,
    patches: [patch(...change)],
    killers: [test(spec)],
  }));

/** Mutants of the rules for proposals that a session key signs. */
export const DELEGATED_PROPOSALS = [
  ...killedBy(LEDGER, "a session key proposes in a closed swarm exactly if its client's key may", {
    'without-role': ['shared-state/shared-state', 'refusal(proposer, true, time)', 'refusal(proposer, false, time)'],
  }),
  ...killedBy(LEDGER, 'an invalid delegation makes a proposal invalid, also in an open swarm without state', {
    unverified: [FORMAT, 'return verify(key, delegationBytes(swarmId, delegateId), signature) ?', 'return true ?'],
    'for-another-proposer': [CALLERS, 'delegation.as) === delegation.proposer', 'delegation.as) !== undefined'],
  }),
  ...killedBy(LEDGER, "the record of a session key counts against its client's quota", {
    'record-in-pool': [CALLERS, 'this.proposalCallerOf(envelope) ?? own', 'own'],
  }),
  ...killedBy(LEDGER, 'members verify an invalid delegation once for a whole envelope', {
    'verified-for-each-request': [CALLERS, 'this.lastProposals?.id === envelope.id', 'false'],
  }),
  ...killedBy(LEDGER, 'a delegation has no effect before protocol 6', {
    'in-older-protocol': [CALLERS, " || !hadFeature(this.basis.committee.table, 'delegatedProposals')", ''],
  }),
  ...killedBy(FORMAT, 'metadata is no delegation if its request names no proposer', {
    'by-foreign-metadata': [FORMAT, "proposer === '' || ", ''],
  }),
  ...killedBy(
    'consensus/metered-verifier',
    'the signatures that access control verifies do not count, because a member may have cached them',
    {
      metered: [
        'consensus/ledger',
        '(): boolean => this.apply(',
        '(): boolean => this.permits(envelope) && this.apply(',
      ],
    },
  ),
  ...killedBy(
    CLIENT,
    'a value is not signed again after a rejection, because members could then decide both envelopes',
    {
      'signed-again': [
        CLIENT,
        'envelopes.add({ ...request, proposer }, terms)',
        'envelopes.add({ ...request, proposer }, terms).catch(() => this.own.add(request, terms))',
      ],
    },
  ),
  ...killedBy(CLIENT, 'a verifier names the session key if the delegation is from another key than the proposer', {
    misattributed: ['client/decisions/placed-request', 'id === delegation?.proposer', 'delegation !== undefined'],
  }),
];
