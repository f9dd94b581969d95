const CALL = ['timeoutMs', 'signal'] as const;
const LINK = [...CALL, 'headers'] as const;
const PROPOSE = [...CALL, 'category', 'priority', 'metadata'] as const;
const LOCK = [...CALL, 'ttlMs', 'waitMs', 'value'] as const;
const APPROVAL_WAIT = [...CALL, 'waitMs', 'onWaiting'] as const;
const BROWSER_CONNECT = ['servers', 'genesis', 'unverified', 'pin', 'privateKey', 'clientId', 'token'] as const;

/**
 * The options of each public call, under the name that messages use for it. The call's `checkOptions` does not compile
 * if its row differs from the type of its options.
 */
export const OPTIONS = {
  // Connections and decisions
  connect: [...BROWSER_CONNECT, 'context', 'members', 'accessKeyFile', 'swarm', 'keyFile', 'ca', 'brokerFiles'],
  'connect.brokerFiles': ['nkeyFile', 'caFile', 'certFile', 'keyFile'],
  'browser connect': BROWSER_CONNECT,
  'swarm.propose': PROPOSE,
  'swarm.decide': PROPOSE,
  'swarm.decision': ['signal'],
  'swarm.watch': ['after', 'signal'],
  'swarm.events': ['name', 'signal'],
  'swarm.confirmedEpoch': CALL,
  'swarm.status': LINK,
  'swarm.getSwarmSecurityStatus': ['signal'],
  'swarm.why': LINK,
  'swarm.relayVote': CALL,
  'swarm.call': LINK,
  'ballots.open': LINK,
  'ballots.vote': [...LINK, 'open', 'reason'],
  'ballots.outcome': LINK,

  // Keys, leases and locks
  'state.get': [...CALL, 'read', 'atLeast'],
  'state.list': [...CALL, 'read', 'atLeast', 'after', 'limit', 'keysOnly'],
  'state.put': [...CALL, 'lease', 'ifRevision'],
  'state.create': [...CALL, 'lease'],
  'state.update': [...CALL, 'lease'],
  'state.delete': [...CALL, 'ifRevision'],
  'state.deletePrefix': CALL,
  'state.txn': CALL,
  'state.watch': [...CALL, 'after', 'exact', 'of'],
  'state.changes': CALL,
  'state.lease': CALL,
  'state.grant': CALL,
  'state.revoke': CALL,
  'state.lock': LOCK,
  'state.withLock': [...LOCK, 'permits'],
  'state.elect': [...CALL, 'ttlMs', 'waitMs'],
  'state.semaphore': LOCK,
  'state.acquire': [...CALL, 'value'],
  'state.holders': CALL,
  'state.setLimits': CALL,
  'state.setNamespace': [...CALL, 'readers'],
  'lease.revoke': CALL,
  'lock.release': CALL,

  // Tickets
  'tickets.request': CALL,
  'tickets.argumentsOf': CALL,
  'tickets.awaitApproval': APPROVAL_WAIT,
  'tickets.get': CALL,
  'tickets.find': [...CALL, 'action'],
  'tickets.equal': [...CALL, 'ignore', 'byPosition'],
  'tickets.rejections': CALL,
  'tickets.list': CALL,
  'tickets.wait': [...CALL, 'until', 'waitMs'],
  'tickets.watch': [...CALL, 'kind', 'after'],
  'tickets.vote': [...CALL, 'reason'],
  'tickets.revoke': [...CALL, 'reason'],
  'tickets.start': CALL,
  'tickets.finish': CALL,
  'tickets.receipt': CALL,
  'tickets.setPolicy': [...CALL, 'ifVersion'],
  'tickets.setBudget': [...CALL, 'windowMs'],
  'tickets.restartBudget': CALL,
  'tickets.halt': [...CALL, 'reason'],
  'tickets.resume': CALL,
  'tickets.policy': [...CALL, 'version'],
  'tickets.policies': CALL,
  'tickets.budgets': CALL,
  'tickets.halts': CALL,
  'the request for a ticket': ['kind', 'key', 'arguments', 'resource', 'salt', 'purpose', 'costMax', 'lifeMs', 'again'],
  withTicket: ['kind', 'store', 'resource', 'cost', 'clockErrorMs', 'reuse', 'storedResult'],
  'a function of withTicket': [...CALL, 'waitMs', 'salt'],
  requireApproval: [
    ...APPROVAL_WAIT,
    'kind',
    'key',
    'repeat',
    'reuse',
    'cost',
    'resource',
    'purpose',
    'again',
    'context',
    'swarm',
    'store',
    'storedResult',
  ],
  waitForVotes: ['waitMs', 'signal'],

  // Administration
  'changes.list': CALL,
  'changes.get': CALL,
  'changes.approve': [...CALL, 'lifeMs', 'force'],
  'changes.prepare': [...CALL, 'lifeMs'],
  'changes.submit': [...CALL, 'force'],
  'changes.withdraw': CALL,
  'changes.submitWithdrawal': CALL,
  'changes.watch': [...CALL, 'after'],
  'clients.get': CALL,
  'clients.getMany': CALL,
  'clients.list': CALL,
  'clients.quotas': CALL,
  'clients.admit': CALL,
  'clients.invite': CALL,
  'clients.withdrawInvitations': CALL,
  'clients.revoke': CALL,
  'clients.replaceKey': CALL,
  'clients.free': [...CALL, 'after', 'deleteShared'],
  'clients.setShare': CALL,
  'clients.setAccess': CALL,
  'the filter of clients.list': ['party'],
  'the filter of clients.quotas': ['client'],

  // Applications
  'apps.deploy': [...CALL, 'callers', 'readers', 'quotaBytes', 'lonePause', 'sandbox'],
  'apps.rollback': CALL,
  'apps.pause': CALL,
  'apps.resume': CALL,
  'apps.remove': CALL,
  'apps.list': CALL,
  'apps.get': [...CALL, 'previous'],
  'app.call': [...CALL, 'idempotencyKey'],
  'app.query': CALL,
  'app.watch': [...CALL, 'after', 'exact'],
  testApp: ['quotaBytes', 'sandbox', 'name', 'quiet'],
  'testApp.deploy': ['quotaBytes', 'sandbox'],
  'testApp.call': [...CALL, 'idempotencyKey'],
  'testApp.query': CALL,

  // NestJS. `forRoot` has the options of `connect`.
  'ConcordatModule.forRootAsync': [
    'imports',
    'inject',
    'useFactory',
    'useClass',
    'useExisting',
    'provideInjectionTokensFrom',
  ],
  isHealthy: ['timeoutMs'],
} as const;

/** The name of a row of the table. */
export type Call = keyof typeof OPTIONS;

/** The calls that throw for every unknown option. They did so from their first release, so no program relies on less. */
export const STRICT_CALLS: readonly Call[] = [
  'requireApproval',
  'apps.rollback',
  'apps.pause',
  'apps.resume',
  'testApp',
  'testApp.deploy',
  'testApp.call',
  'testApp.query',
];

/** Unknown options that would cause a wrong result if they were ignored. */
interface HarmfulNames {
  readonly names: readonly string[];
  /** The real options. If one of them is present, the name only causes a warning. */
  readonly unless: readonly string[];
  readonly advice: string;
}

const IF_REVISION = { names: ['if_revision'], unless: ['ifRevision'], advice: 'pass `ifRevision`' };
const TTL = {
  names: ['ttl', 'ttlMs'],
  unless: ['lease'],
  advice: 'to let the key expire, pass a `lease` from `state.lease(ttlMs)` or `state.grant(ttlMs)`',
};
const URL_OPTION = {
  names: ['url'],
  unless: ['servers', 'members', 'context'],
  advice: 'pass the address as `servers`',
};
const IDEMPOTENCY_KEY = {
  names: ['idempotency_key', 'idempotencykey', 'idempotentKey', 'idempotenceKey'],
  unless: ['idempotencyKey'],
  advice: 'pass `idempotencyKey`',
};

/** The names for which other calls throw. Each addition can break a released program. */
export const HARMFUL_NAMES: { readonly [Name in Call]?: readonly HarmfulNames[] } = {
  connect: [URL_OPTION],
  'browser connect': [URL_OPTION],
  'state.put': [IF_REVISION, TTL],
  'state.create': [TTL],
  'state.update': [TTL],
  'state.delete': [IF_REVISION],
  'state.deletePrefix': [{ ...IF_REVISION, unless: [], advice: 'for a condition, use `txn`' }],
  'state.txn': [
    { ...IF_REVISION, unless: [], advice: "add the condition to the transaction's `if`" },
    { ...TTL, unless: [], advice: 'to let a key expire, give its step a `lease`' },
  ],
  'app.call': [IDEMPOTENCY_KEY],
};
