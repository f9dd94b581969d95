import { ADMITTED_CLIENTS } from './admitted-clients.mjs';
import { patch, seeds } from './build.mjs';

const MIX = { protocol: 4, sharedState: true, tickets: true, operators: true, unorderedReads: true };
const ALONE = { sharedState: false, tickets: false, operators: false, unorderedReads: false };
const HOTSTUFF = { engine: 'hotstuff' };
const TERMS = { clientFocus: 'terms' };
const RECORDS = { clientFocus: 'records' };
const FREEING = { clientFocus: 'freeing' };
const WORK = { clientFocus: 'work' };
const STEPS = { clientFocus: 'steps' };
const RETENTION = { clientFocus: 'retention' };
const CANCELLATIONS = { clientFocus: 'cancellations' };
const UPGRADE = { clientFocus: 'upgrade', protocol: 3 };
const SUCCESSOR = 'shared-state/successor-state';
const SCOPE = 'shared-state/scopes/restricted-scope';

/** @param {string} rule @param {object} [options] */
const clientSeeds = (rule, options) =>
  seeds(150, [rule], { ...MIX, admittedClients: true, clientFocus: 'general', ...options });

/**
 * The mutants of ADMITTED_CLIENTS that the simulation must also detect, with the violated rule. Rare cases run alone,
 * because those schedules are shorter.
 *
 * @type {[name: string, rule: string, options?: object][]}
 */
const COPIED = [
  ['admitted-for-other-party', 'client-admission'],
  ['proof-unchecked', 'client-admission', HOTSTUFF],
  ['key-taken-over', 'client-admission'],
  ['name-taken-over', 'client-admission'],
  ['stale-admission', 'client-admission'],
  ['revoked-key-readmitted', 'client-admission'],
  ['revoked-by-other-party', 'client-revocation', HOTSTUFF],
  ['freed-key-served', 'client-access'],
  ['reader-may-write', 'client-access'],
  ['served-after-departure', 'client-access', ALONE],
  ['never-closed', 'client-access', HOTSTUFF],
  ['any-signer-proposes', 'client-access'],
  ['adopted-without-holdings', 'client-balance', ALONE],
  ['keyless-in-pool', 'client-account'],
  ['leases-unlimited', 'client-quota'],
  ['tickets-unlimited', 'client-quota'],
  ['party-share-ignored', 'client-quota', HOTSTUFF],
  ['pool-share-ignored', 'client-quota'],
  ['shares-above-limit', 'client-shares', ALONE],
  ['departed-holdings-divided', 'client-shares', ALONE],
  ['frees-other-keys', 'client-free', ALONE],
  ['frees-other-leases', 'client-free', HOTSTUFF],
  ['frees-protected-key', 'client-free', ALONE],
  ['sessions-in-pool', 'client-records'],
  ['party-records-unlimited', 'client-records', ALONE],
  ['pool-records-unlimited', 'client-records', ALONE],
  ['balances-not-stored', 'state-results'],
  ['record-quota-stays-full', 'client-records', RECORDS],
  ['operators-locked-out', 'client-records', RECORDS],
  ['other-uploads-freed', 'client-free', FREEING],
  ['work-unlimited', 'client-work', WORK],
  ['no-guaranteed-work', 'client-work', WORK],
  ['pool-work-per-key', 'client-work', WORK],
  ['freed-by-one-operator', 'client-revocation', FREEING],
  ['upgrade-sets-defaults', 'state-digest', UPGRADE],
  ['old-tickets-kept', 'ticket-retention', RETENTION],
  ['cancellations-shared', 'lock-cancellation', CANCELLATIONS],
  ['successor-open', 'client-successor'],
  ['successor-counts-leases', 'client-successor'],
];

/** @type {[name: string, text: string, change: Parameters<typeof patch>, rule: string, options?: object][]} */
const OWN = [
  [
    'limited-by-upgrade',
    'An upgrade imposes no shares.',
    ['shared-state/clients/rules', "default_shares: 'off'", "default_shares: 'after_first_client'"],
    'client-shares',
    { protocol: 3 },
  ],
  [
    'never-expire',
    'An expired client is refused.',
    ['shared-state/clients/client-record', "'expired'", "'active'"],
    'client-access',
  ],
  [
    'refused-below-quota',
    'A client may use its whole quota.',
    ['shared-state/clients/quotas', '&& wanted > max', '&& wanted >= max'],
    'client-room',
  ],
  [
    'read-other-prefixes',
    "A restricted client cannot read another client's prefix.",
    [SCOPE, 'name.startsWith(this.ownPrefix)', 'true'],
    'client-scope',
  ],
  [
    'list-everything',
    "A restricted client's list is filtered.",
    [SCOPE, 'within(rangeOf(prefix), readable)', '[rangeOf(prefix)]'],
    'client-scope',
  ],
  [
    'watch-everything',
    "A restricted client's watch is filtered.",
    [SCOPE, 'this.hasName(change.key)', 'true'],
    'client-scope',
  ],
  [
    'see-all-tickets',
    'A restricted client sees only its tickets.',
    [SCOPE, 'return this.duties.getOrInsertComputed(terms, () => this.mayActOn(ticket));', 'return true;'],
    'client-scope',
  ],
  [
    'see-all-policies',
    'A restricted client sees only the policies that list it.',
    [SCOPE, 'policy.requesters.includes(this.client)', 'true'],
    'client-scope',
    TERMS,
  ],
  [
    'see-all-budgets',
    'A restricted client sees only the budgets of its policies.',
    [SCOPE, 'this.budgets.has(name)', 'true'],
    'client-scope',
    TERMS,
  ],
  [
    'see-all-halts',
    'A restricted client sees only the halts that concern it.',
    ['shared-state/tickets/ticket-handler', 'scope.hasHalt(halt)', 'true'],
    'client-scope',
    TERMS,
  ],
  [
    'policy-version-ignored',
    'A policy is not set if `if_version` differs.',
    ['shared-state/tickets/policies', 'terms.if_version !== version', 'false'],
    'policy-version',
    TERMS,
  ],
  [
    'operator-records-unlimited',
    "An operator's session keys have a limited number of records.",
    ['shared-state/clients/client-access', 'reserved, owner)', 'undefined, owner)'],
    'client-records',
    RECORDS,
  ],
  [
    'uploads-kept',
    'Freeing a client deletes its uploaded parts.',
    ['shared-state/tickets/uploads', 'requester === client', 'false'],
    'client-free',
    FREEING,
  ],
  [
    'freed-after-first-step',
    'A client is freed only after the last step.',
    ['shared-state/clients/client-handler', 'freed.next === null', 'true'],
    'client-admission',
    FREEING,
  ],
  [
    'free-skips-cursor',
    'Freeing continues with the entry that the cursor names.',
    ['shared-state/clients/free-client', 'from ?? prefix', 'from ? Uint8Array.of(...from, 0) : prefix'],
    'client-free',
    FREEING,
  ],
  [
    'free-needs-threshold-again',
    'One operator may continue to free a client.',
    ['shared-state/shared-state', ' && !this.clients.isContinuation(request)', ''],
    'client-revocation',
    FREEING,
  ],
  [
    'watch-all-policies',
    'A restricted client watches only the policies that list it.',
    [SCOPE, 'this.hasPolicy(JSON.parse(change.value) as Policy)', 'true'],
    'client-scope',
    TERMS,
  ],
  [
    'watch-all-budgets',
    'A restricted client watches only the budgets of its policies.',
    [SCOPE, 'this.hasBudget(first)', 'true'],
    'client-scope',
    TERMS,
  ],
  [
    'watch-all-halts',
    'A restricted client watches only the halts that concern it.',
    [SCOPE, ' && this.hasHalt({ scope: first as HaltScope, name: second })', ''],
    'client-scope',
    TERMS,
  ],
  [
    'steps-unlimited',
    "An account may use a quarter of a batch's steps.",
    ['shared-state/work-limit', 'BOUNDS.batchSteps / 4', 'BOUNDS.batchSteps'],
    'client-work',
    STEPS,
  ],
  [
    'successor-forgets-clients',
    'A successor keeps the client records.',
    [SUCCESSOR, "  'client',", ''],
    'client-successor',
  ],
  [
    'successor-counts-leased-keys',
    'A successor does not count the keys that it drops.',
    [SUCCESSOR, "store.accounts.add(account, 'keys', -1);", ''],
    'client-successor',
  ],
  [
    'successor-keeps-transient-bytes',
    'A successor starts without transient bytes.',
    ['shared-state/clients/accounts', "this.add(account, 'transient', -transient);", ''],
    'client-successor',
  ],
  [
    'successor-counts-uploads',
    'A successor does not count uploaded parts.',
    ['shared-state/clients/accounts', '  SPACES.upload,', ''],
    'client-successor',
    FREEING,
  ],
  [
    'young-tickets-dropped',
    'A write drops no ticket before its retention time has passed.',
    ['shared-state/tickets/ticket-handler', 'registry.drop(time,', 'registry.drop(time + 250,'],
    'ticket-retention',
    RETENTION,
  ],
  [
    'cancellations-per-account',
    "A party's accounts share one record of cancelled lock calls.",
    ['shared-state/cancelled-calls', 'accounts.partyOf(caller.account)', 'caller.account'],
    'lock-cancellation',
    CANCELLATIONS,
  ],
];

/** Mutants that show that the checks of admitted clients can fail. */
export const SIMULATED_CLIENTS = [
  ...COPIED.map(([name, rule, options]) => {
    const mutant = ADMITTED_CLIENTS.find((each) => each.name === `clients-${name}`);
    if (mutant === undefined) throw new Error(`no mutant is called clients-${name}`);
    return { ...mutant, name: `simulated-${mutant.name}`, killers: [clientSeeds(rule, options)] };
  }),
  ...OWN.map(([name, text, change, rule, options]) => ({
    name: `simulated-clients-${name}`,
    section: '17',
    rule: text,
    patches: [patch(...change)],
    killers: [clientSeeds(rule, options)],
  })),
];
