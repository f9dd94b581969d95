const CALL = ['timeoutMs', 'signal'] as const;
const LINK = [...CALL, 'headers'] as const;
const PROPOSE = [...CALL, 'category', 'priority', 'metadata'] as const;
const LOCK = [...CALL, 'ttlMs', 'waitMs', 'value'] as const;
const APPROVAL_WAIT = [...CALL, 'waitMs', 'onWaiting'] as const;
const BROWSER_CONNECT = [
  'servers',
  'genesis',
  'unverified',
  'pin',
  'privateKey',
  'clientId',
  'token',
  'timeoutMs',
] as const;

const ACTION = ['kind', 'resource', 'arguments', 'salt'] as const;
const TICKET_REQUEST = [...ACTION, 'key', 'purpose', 'costMax', 'lifeMs', 'again'] as const;
const APPROVAL = [
  ...APPROVAL_WAIT,
  'kind',
  'key',
  'repeat',
  'reuse',
  'cost',
  'resource',
  'purpose',
  'context',
  'swarm',
  'store',
  'storedResult',
] as const;
const ACROSS_EPOCHS = ['chain', 'trustedTable', 'epochs', 'maxEpochAge', 'pin'] as const;

/**
 * The options of each public call, under the name that messages use for it. The call's `checkOptions` does not compile
 * if its row differs from the type of its options.
 */
export const OPTIONS = {
  // Connections and decisions
  connect: [
    ...BROWSER_CONNECT,
    'context',
    'members',
    'accessKeyFile',
    'swarm',
    'keyFile',
    'ca',
    'fetch',
    'brokerFiles',
  ],
  'connect.brokerFiles': ['nkeyFile', 'caFile', 'certFile', 'keyFile'],
  'connect.members': ['nodeId', 'url', 'ca'],
  pin: ['epoch', 'tableHash'],
  'a function of askMembers': ['node', 'timeoutMs', 'headers'],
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
  'tickets.setPolicy': [...CALL, 'ifVersion', 'replace'],
  'tickets.setBudget': [...CALL, 'windowMs'],
  'tickets.restartBudget': CALL,
  'tickets.halt': [...CALL, 'reason'],
  'tickets.resume': CALL,
  'tickets.policy': [...CALL, 'version'],
  'tickets.policies': CALL,
  'tickets.budgets': CALL,
  'tickets.halts': CALL,
  'the request for a ticket': TICKET_REQUEST,
  // A request and a start also describe their action.
  'an action': [...TICKET_REQUEST, 'store', 'cost'],
  'the start of a ticket': [...ACTION, 'store', 'cost'],
  'the end of a ticket': ['outcome', 'cost', 'result', 'reason', 'early'],
  'the target of a halt': ['kind', 'agent'],
  withTicket: ['kind', 'store', 'resource', 'cost', 'clockErrorMs', 'reuse', 'storedResult'],
  'a function of withTicket': [...CALL, 'waitMs', 'salt'],
  requireApproval: [...APPROVAL, 'again'],
  'requireApproval for a tool': [...APPROVAL, 'pause', 'conversation'],
  waitForVotes: ['waitMs', 'signal'],
  'waitForVotes of the AI SDK': ['waitMs', 'signal', 'context'],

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
  'MemoryAppStore.call': ['caller', 'time'],
  'MemoryAppStore.query': ['caller'],

  // Verifiers
  verifyBallot: ACROSS_EPOCHS,
  verifyBallotPaper: ACROSS_EPOCHS,
  verifyBallotText: ACROSS_EPOCHS,
  verifyCheckpointProof: ACROSS_EPOCHS,
  verifyCompactDecision: ACROSS_EPOCHS,
  verifyDecision: ACROSS_EPOCHS,
  verifyDecisionText: ACROSS_EPOCHS,
  verifyEntry: ACROSS_EPOCHS,
  verifyEpochChain: ACROSS_EPOCHS,
  verifyEvidence: ACROSS_EPOCHS,
  verifyEvidenceBytes: ACROSS_EPOCHS,
  verifyEvidenceText: ACROSS_EPOCHS,
  verifyGrant: ACROSS_EPOCHS,
  verifyLogFile: ACROSS_EPOCHS,
  verifyReceipt: ACROSS_EPOCHS,
  verifySwarmKey: ACROSS_EPOCHS,
  verifySwarmShares: ACROSS_EPOCHS,
  verifySwarmSignedText: ACROSS_EPOCHS,
  verifySuccession: ['maxEpochAge', 'pin'],
  verifySuccessionText: ['maxEpochAge', 'pin'],
  'verifyGrant.action': [...ACTION, 'executor', 'cost', 'nowMs', 'clockErrorMs'],
  'verifyKeyProof.swarm': ['swarmId', 'epochs'],
  fetchEpochChain: ['upTo', 'trustedTable', 'maxEpochAge'],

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

/** The options that must be booleans. A call would read another value, such as `'false'`, as one of the two. */
export const FLAGS: readonly string[] = ['early', 'force', 'open', 'pause', 'quiet'];

/** Advice for an unknown option, where the list of the call's options would not show what to write. */
export const HINTS: readonly { readonly calls: RegExp; readonly names: RegExp; readonly advice: string }[] = [
  {
    calls: /^state\.(put|create|update|txn)$/,
    names: /^ttl/,
    advice: 'to let a key expire, give it a `lease` from `state.lease(ttlMs)` or `state.grant(ttlMs)`',
  },
  {
    calls: /^state\.(txn|deletePrefix)$/,
    names: /revision$/i,
    advice: 'put the condition into the `if` of a transaction, and pass that to `txn`',
  },
];
