import { patch, test } from './build.mjs';

const STATE = 'shared-state';
const CLIENTS = 'shared-state/clients';
const ADMISSIONS = `${CLIENTS}/admissions`;
const ACCESS = `${CLIENTS}/client-access`;
const RECORD = `${CLIENTS}/client-record`;
const QUOTAS = `${CLIENTS}/quotas`;
const SHARES = `${CLIENTS}/shares`;
const FREE = `${CLIENTS}/free-client`;
const ISOLATION = `${CLIENTS}/isolation`;
const RETENTION = `${STATE}/tickets/retention`;
const MACHINE = `${STATE}/shared-state`;
const TICKETS = `${STATE}/tickets/ticket-handler`;
const LEDGER = 'modules/shared-state/admitted-clients';

const SLOW_SPECS = ['node/api/control', FREE, ISOLATION];

/**
 * Returns the mutants of one rule. In a slow spec file, the rule is also the title of the test that must detect them.
 *
 * @param {string} spec @param {string} rule @param {Record<string, [string, string, string]>} changes
 */
const killedBy = (spec, rule, changes) =>
  Object.entries(changes).map(([name, change]) => ({
    name: `clients-${name}`,
    section: '17',
    rule,
    patches: [patch(...change)],
    killers: [test(spec, SLOW_SPECS.includes(spec) ? rule : undefined)],
  }));

/** Mutants of the rules for admitted clients and their quotas. */
export const ADMITTED_CLIENTS = [
  ...killedBy(ADMISSIONS, "is permitted only to the named party's gateway and member key", {
    'admitted-for-other-party': [ADMISSIONS, 'caller.party !== party', 'false'],
  }),
  ...killedBy(ADMISSIONS, "needs the client's signature over this swarm, party and name", {
    'proof-unchecked': [ADMISSIONS, ' && verify(publicKey, admissionBytes(swarmId, party, name), signature)', ''],
    'proof-for-any-swarm': [RECORD, 'ADMISSION_DOMAIN, digestBytes(swarmId)', 'ADMISSION_DOMAIN'],
    'proof-for-any-party': [RECORD, 'asciiBytes(fullName({ party, name }))', 'asciiBytes(name)'],
    'proof-for-any-name': [RECORD, 'asciiBytes(fullName({ party, name }))', 'asciiBytes(party)'],
  }),
  ...killedBy(ADMISSIONS, "rejects an operator's or a member's key", {
    'operator-admitted': [ADMISSIONS, 'signers().operatorIds.has(keyId)', 'false'],
  }),
  ...killedBy(ADMISSIONS, 'gives a key one name, and a name one key', {
    'key-taken-over': [ADMISSIONS, 'shares.isParty(before.party)', 'false'],
    'name-taken-over': [ADMISSIONS, 'named.id !== client.id', 'false'],
  }),
  ...killedBy(ADMISSIONS, 'can be repeated, but a delayed copy does not undo a later change', {
    'stale-admission': [ADMISSIONS, 'revision === undefined ||', 'true ||'],
  }),
  ...killedBy(ADMISSIONS, "stops at the party's share of clients, until one is freed", {
    'number-unlimited': [ADMISSIONS, 'clients: 1', 'clients: 0'],
  }),
  ...killedBy(ADMISSIONS, 'can be revoked only by its party or the operators', {
    'revoked-by-other-party': [ADMISSIONS, 'caller.party === client.party', 'true'],
  }),
  ...killedBy(ADMISSIONS, 'is refused for ever once revoked, together with its session keys', {
    'freed-key-served': [RECORD, "state !== 'admitted'", "state === 'revoked'"],
    'revoked-key-readmitted': [ADMISSIONS, "before.state !== 'admitted'", 'false'],
  }),
  ...killedBy(ADMISSIONS, 'is refused from its expiry until its party extends it', {
    'served-at-expiry': [RECORD, 'time >= expiresAt', 'time > expiresAt'],
  }),
  ...killedBy(ADMISSIONS, 'cannot write with the role reader', {
    'reader-may-write': [ACCESS, "client.role === 'reader'", 'false'],
  }),
  ...killedBy(ADMISSIONS, 'is refused after its party has left, until another party admits it with its holdings', {
    'served-after-departure': [RECORD, '!isMember', 'false'],
    'adopted-without-proof': [ADMISSIONS, 'before?.party === party', 'before !== undefined'],
    'adopted-without-holdings': [`${CLIENTS}/client-registry`, 'store.accounts.move(id, party);', ''],
  }),
  ...killedBy(ADMISSIONS, 'is served in a closed swarm, which refuses keys that nobody admitted', {
    'never-closed': [ACCESS, 'this.parts.rules.terms.closed', 'false'],
  }),
  ...killedBy(ADMISSIONS, 'keeps its admission, revocation and permanent holdings in a successor', {
    'successor-open': [`${STATE}/successor-state`, '  SPACES.accessRules,', ''],
    'successor-counts-leases': [`${STATE}/successor-state`, 'store.accounts.dropTransient();', ''],
  }),
  ...killedBy(QUOTAS, 'stops a client and its session keys, but no other client', {
    'own-quota-ignored': [QUOTAS, 'client !== undefined && wanted > max', 'false'],
    'leases-unlimited': [`${STATE}/leases`, 'leases: 1', 'leases: 0'],
    'tickets-unlimited': [`${STATE}/tickets/lifecycle`, 'tickets: 1', 'tickets: 0'],
    'balances-not-stored': [`${CLIENTS}/client-handler`, 'this.parts.store.accounts.flush();', ''],
  }),
  ...killedBy(QUOTAS, "divides a party's share, and stops all its callers at that share", {
    'party-share-ignored': [QUOTAS, 'share === undefined ||', 'true ||'],
    'keyless-in-pool': [ACCESS, 'shares.isLimited(party)', 'false'],
  }),
  ...killedBy(QUOTAS, 'stops all keys that nobody admitted together, but not the operators', {
    'pool-share-ignored': [QUOTAS, 'max === undefined ||', 'true ||'],
  }),
  ...killedBy(QUOTAS, 'of a new swarm leave room for tickets before any client is admitted', {
    'no-room-for-tickets': [QUOTAS, '1 - FOR_TICKETS', '1'],
  }),
  ...killedBy(QUOTAS, 'of an upgraded swarm are unlimited until the operators turn them on', {
    'upgrade-sets-defaults': [`${STATE}/shared-state`, 'basis.epochs?.all[0] ?? ', ''],
  }),
  ...killedBy(QUOTAS, 'never add up to more than the limits', {
    'shares-above-limit': [SHARES, 'this.excess(shares, this.store.limits)', 'undefined'],
    'limit-below-shares': [SHARES, 'this.excess(shares, limits)', 'undefined'],
  }),
  ...killedBy(QUOTAS, 'leave out what a departed party still holds', {
    'departed-holdings-divided': [SHARES, ' + this.heldByDeparted(resource)', ''],
  }),
  ...killedBy(QUOTAS, 'include the keys that it wrote last', {
    'overwrite-is-free': [`${STATE}/keys`, 'write.accountBefore === account', 'true'],
  }),
  ...killedBy(QUOTAS, 'include the values of its locks', {
    'locks-unlimited': [`${STATE}/locks`, 'caller, { bytes }', 'caller, {}'],
  }),
  ...killedBy(QUOTAS, 'include its uploads, and each use of a repeated part', {
    'uploads-unlimited': [`${STATE}/tickets/large-arguments`, 'bytes: chargeOf(data)', 'bytes: 0'],
    'arguments-unlimited': [`${STATE}/tickets/large-arguments`, 'bytes: size - ', 'bytes: -'],
  }),
  ...killedBy(FREE, 'needs its revocation, and its party or the operators', {
    'freed-while-active': [`${CLIENTS}/client-handler`, "client.state === 'admitted'", 'false'],
  }),
  ...killedBy(FREE, "removes its keys, leases and locks, but nobody else's", {
    'frees-other-keys': [FREE, 'accountOfEntry(stored) !== this.client.id', 'false'],
    'frees-other-leases': [FREE, 'lease?.owner !== this.client.id', 'false'],
  }),
  ...killedBy(FREE, 'keeps a key that the client may no longer write', {
    'frees-protected-key': [FREE, ' && namespaces.refusal(this.client, key) === undefined', ''],
  }),
  ...killedBy(FREE, "keeps its shared keys unchanged, and counts them against its party's share", {
    'frees-shared-keys': [`${CLIENTS}/client-handler`, 'areDeleted: deletesShared', 'areDeleted: true'],
    'frees-into-pool': [`${CLIENTS}/client-handler`, 'heir: admissionsAccount(client.party)', "heir: ''"],
  }),
  ...killedBy(FREE, 'lets one operator delete shared keys only if the operators have begun with that', {
    'shared-keys-freed-by-one-operator': [`${CLIENTS}/client-handler`, '? client?.freeing_shared', '? client?.freeing'],
  }),
  ...killedBy(FREE, 'keeps exactly the tickets that may have run, or have a rejection', {
    'frees-done-ticket': [`${STATE}/tickets/ticket-handler`, '!isReplaceable(ticket, time)', 'registry.open.has(id)'],
  }),
  ...killedBy(LEDGER, "counts session keys against their owner's quota and its party's share", {
    'sessions-in-pool': [`${STATE}/callers`, '(as && this.delegator(own, as)) ?? own', 'own'],
    'party-records-unlimited': [ACCESS, "shares.of(party, 'records')", 'undefined'],
    'record-groups-not-stored': ['consensus/deduplication', '[key, ...client.groups]', '[key]'],
  }),
  ...killedBy(LEDGER, "has room for admitted clients, operators and members while the pool's share is full", {
    'pool-records-unlimited': [ACCESS, "shares.of(POOL, 'records')", 'undefined'],
    'operators-locked-out': [ACCESS, '|| !isPrivileged', '|| true'],
  }),
  ...killedBy(LEDGER, "frees a full quota's expired records without waiting for a checkpoint", {
    'record-quota-stays-full': ['consensus/record-quotas', 'this.forget(time);', ''],
  }),
  ...killedBy(LEDGER, 'decides only the proposals of active clients that may write', {
    'known-signer-proposes': ['consensus/ledger', ' && this.permits(envelope)', ''],
    'any-signer-proposes': ['consensus/ledger', '!this.permits(envelope)) return', 'false) return'],
  }),
  ...killedBy(LEDGER, 'one operator can continue to free a client only after the operators have begun', {
    'freed-by-one-operator': [`${CLIENTS}/client-handler`, ': client?.freeing)', ': true)'],
  }),
  ...killedBy(ISOLATION, 'cannot be used up by a client', {
    'work-unlimited': [`${STATE}/work-limit`, '[shared, own]', '[shared]'],
  }),
  ...killedBy(ISOLATION, "leaves a part for each party after another party's clients have used it up", {
    'no-guaranteed-work': [`${STATE}/work-limit`, 'guaranteed.refusal(request) && ', ''],
  }),
  ...killedBy(`${STATE}/work-limit`, "Each party has a guaranteed part of a batch's steps.", {
    'no-guaranteed-steps': [`${STATE}/work-limit`, 'steps / parts', '0'],
  }),
  ...killedBy(ISOLATION, 'cannot be used up by keys that nobody admitted', {
    'pool-work-per-key': [ACCESS, 'isOperator ? id : POOL', 'id'],
  }),
  ...killedBy(ISOLATION, "have one owner's limit of leases at each party", {
    'keyless-leases-shared': [`${STATE}/leases`, 'this.quotas.heldWithoutKey(caller)?.leases ?? ', ''],
  }),
  ...killedBy(ISOLATION, "have one requester's limit of tickets at each party", {
    'keyless-tickets-shared': [`${STATE}/tickets/lifecycle`, 'bytes, held)', 'bytes)'],
  }),
  ...killedBy(ISOLATION, 'remains within a share when other keys have used up the common limit', {
    'arguments-shared': [`${STATE}/tickets/large-arguments`, "limit === 'open_arguments' || ", ''],
  }),
  ...killedBy(ISOLATION, "remains for callers without a key when another party's have used theirs", {
    'keyless-arguments-shared': [`${STATE}/tickets/large-arguments`, ' || !isClientId(requester)', ''],
  }),
  ...killedBy(ISOLATION, 'a requester cannot exceed its quota with the reasons for revoking its tickets', {
    'reason-beyond-quota': [`${STATE}/tickets/lifecycle`, "fits ? reason : ''", 'reason'],
  }),
  ...killedBy(ISOLATION, "freeing a client deletes its uploaded parts, but nobody else's", {
    'other-uploads-freed': [`${STATE}/tickets/uploads`, 'requester === client', 'true'],
  }),
  ...killedBy(ISOLATION, 'a party cannot free the items of a client whose key now belongs to an operator', {
    'operator-freed': [`${CLIENTS}/client-handler`, 'this.access.isInMemberTable(id)', 'false'],
  }),
  ...killedBy(ISOLATION, "count a lock against the party that signs for them, also with another party's lease", {
    'lock-charged-to-lease': [
      `${STATE}/locks`,
      'caller.account, callId: undefined',
      'lease.account, callId: undefined',
    ],
  }),
  ...killedBy(ISOLATION, 'only the cancelled lock calls of its own share are displaced by a client', {
    'cancellations-shared': [`${STATE}/cancelled-calls`, 'accounts.partyOf(caller.account)', "'all'"],
  }),
  ...killedBy(
    RETENTION,
    'gets the quota that old tickets used, but not before their retention time has passed (protocol 4)',
    {
      'old-tickets-kept': [MACHINE, 'this.tickets.dropExpired(time)', 'false'],
      'tickets-dropped-early': [TICKETS, 'registry.drop(time,', 'registry.drop(time + 1,'],
    },
  ),
  ...killedBy(RETENTION, 'frees the quota that expired uploads used', {
    'expired-uploads-kept': [TICKETS, 'this.large.uploads.dropExpired(time);', ''],
  }),
  ...killedBy(RETENTION, 'drops at most 256 old tickets, while reads and later writes drop none', {
    'every-write-drops': [MACHINE, 'this.batchHasWrite = true;', ''],
  }),
  ...killedBy(RETENTION, 'drops tickets at a new revision, from which unordered reads report them as absent', {
    'drop-without-revision': [TICKETS, '(time)) this.lastDeletion = ++this', '(time)) this.lastDeletion = this'],
    'drop-hidden-from-reads': [MACHINE, 'this.lastOtherChange, this.tickets.lastDeletion', 'this.lastOtherChange'],
  }),
  ...killedBy(RETENTION, 'drops no ticket in protocol 3', {
    'drop-in-protocol-3': [MACHINE, "if (!hadFeature(this.basis.committee.table, 'expiryBeforeWrites')) return;", ''],
  }),
];
