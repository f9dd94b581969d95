/**
 * The newest protocol version that this build supports (Spec §7.10). A release that changes how anything is validated,
 * executed or signed must increase this number. It must apply the change only in epochs that use the new version.
 */
export const PROTOCOL_VERSION = 7;

/**
 * The oldest protocol under which members serve callers: that of the previous release, which a rolling upgrade needs.
 * Members migrate a swarm on an older protocol to this one.
 */
export const OLDEST_SERVED_PROTOCOL = 6;

/**
 * The first protocol of each feature that all served protocols have, and that stored data may lack (Spec §7.10). A row
 * never changes, because members of two releases would then execute one log by different rules.
 *
 * The table of state operations has the first protocols of requests and their fields.
 */
const OLD_FEATURES = {
  /** PBFT can decide in one round of votes (Spec §3.7). `Committee.hasFastPath` has the other conditions. */
  fastPath: 2,
  /** Keys, leases, locks and tickets (Spec §14). Members of protocol 1 cannot decode their requests. */
  sharedState: 2,

  /** A ticket's arguments can be sent in parts (Spec §15.9). */
  largeArguments: 3,
  /** One request can create a lease and acquire a lock with it (Spec §14.5). */
  lockRequest: 3,
  /** A new epoch can have other operators (Spec §16). */
  operatorChanges: 3,
  /** The member table can name its operators. */
  operatorNames: 3,
  /** A change can need the approval of several operators (Spec §16). */
  operatorThreshold: 3,
  /** The state stores the operators' changes and their approvals (Spec §16). */
  pendingChanges: 3,
  /** The keys of operators and members always have room in the client table (Spec §9.5). */
  reservedClientKeys: 3,
  /** A logger's appointment also covers its restored logs (Spec §12.7). */
  restoredLogs: 3,
  /** A successor can start from a snapshot (Spec §7.13). */
  snapshotSuccessors: 3,
  /** The member table lists guards, which then need no signed appointment (Spec §12.1). */
  tableGuards: 3,

  /** Admitted clients and their quotas (Spec §17). */
  admittedClients: 4,
  /** Applications (Spec §19). */
  applications: 4,
  /** Every client that can use the protocol rejects a protected call with the extra arguments of an array method. */
  arrayCallChecks: 4,
  /** A policy can have `cost_from`, `tiers` and a `unit` (Spec §15.10). */
  derivedCosts: 4,
  /** Members remove expired entries before the first write of a batch. */
  expiryBeforeWrites: 4,
  /** Members sign a failure's reason and parameters, and no sentence (Spec §14.3). */
  failureReasons: 4,
  /** Leases can be renewed without ordering (Spec §14.12). */
  keepAlives: 4,
  /** Every client that can use the protocol omits generated values from the key of a tool call (Spec §20). */
  stableToolKeys: 4,

  /** The history records each request that changes who may do what (Spec §12.6). */
  accessHistory: 5,
  /** Operators can roll back, pause and restore applications (Spec §19.7 to §19.9). */
  appRepairs: 5,
  /** The hook and the MCP proxy use ticket keys that do not name their caller. */
  callerlessKeys: 5,
  /** The adapters use one ticket key for all versions of a tool in a conversation. */
  conversationKeys: 5,
  /** Each approval of a change checks the state request in it (Spec §16.4). */
  earlyRefusals: 5,
  /** Members find the tickets of equal actions (Spec §15.12). */
  equalSearch: 5,
  /** A call of an application can have an idempotency key (Spec §19.6). */
  idempotencyKeys: 5,
  /** Members remember the keys of tickets that have run, and shrink old tickets (Spec §15.11). */
  keyRecords: 5,
  /** The operators can replace a client's key (Spec §17.10). */
  keyReplacement: 5,
  /** An application can have more than 128 KiB of code, and its request can be larger (Spec §9.2). */
  largeCode: 5,
  /** A new swarm starts with a larger default quota for each client (Spec §17.4). */
  largeQuotas: 5,
  /** A new swarm starts with a larger limit for the bytes of its state. */
  largeStateLimit: 5,
  /** A caller without a key can belong to the party whose gateway signed its request (Spec §17.9). */
  ownershipByParty: 5,
  /** Applications can use version 2 of the sandbox (Spec §19.4). */
  sandboxVersions: 5,
  /** Execution limits the signatures that it verifies (Spec §9.13). */
  signatureLimits: 5,

  /** A session key can sign proposals on behalf of a client (Spec §9.14). */
  delegatedProposals: 6,
  /** Members find and keep the rejections of a ticket's action or key, and lapsed tickets shrink early (Spec §15.13). */
  earlierRejections: 6,
  /** A HotStuff leader has a term of many views, and a timeout certificate ends the term (Spec §4.6, §5). */
  longTerms: 6,
  /** A ticket has the time of each vote, and of its end (Spec §15.4). */
  ticketTimes: 6,
} as const;

/** The first protocol of each feature that a served protocol lacks. Every feature has its own row. */
const NEW_FEATURES = {
  /** Freeing a client keeps its keys outside its own prefix, unless the request says otherwise (Spec §17.5). */
  keptSharedKeys: 7,
  /** A new version of a policy remembers keys for 400 days by default, also with a short `keep_ms` (Spec §15.11). */
  rememberedKeys: 7,
  /** A request for a ticket under a budget must declare its cost (Spec §15.4). */
  requiredCosts: 7,
} as const;

/** The first protocol of each feature. */
export const FIRST_PROTOCOL = { ...OLD_FEATURES, ...NEW_FEATURES } as const;

/** The name of a feature that older protocols lack. */
export type ProtocolFeature = keyof typeof FIRST_PROTOCOL;

/** The part of a member table that determines its protocol. `epoch-table.ts` imports this file, so it is repeated. */
interface MemberProtocols {
  readonly members: readonly { readonly protocol: number }[];
}

/** Returns the protocol of an epoch: the newest that all its members support. */
export const protocolOf = ({ members }: MemberProtocols): number =>
  Math.min(...members.map(({ protocol }) => protocol));

/** Returns true if members serve callers under a protocol, or in an epoch. */
export const isServed = (protocol: number | MemberProtocols): boolean =>
  (typeof protocol === 'number' ? protocol : protocolOf(protocol)) >= OLDEST_SERVED_PROTOCOL;

/**
 * Returns true if any protocol, or the protocol of any epoch, had a feature. The linter permits it only in code that
 * executes, decodes or verifies stored data, or that finds old ticket keys.
 */
export const hadFeature = (protocol: number | MemberProtocols, feature: ProtocolFeature): boolean =>
  (typeof protocol === 'number' ? protocol : protocolOf(protocol)) >= FIRST_PROTOCOL[feature];

/** Returns true if a served protocol, or the protocol of an epoch, has a feature that not all served protocols have. */
export const supports: (protocol: number | MemberProtocols, feature: keyof typeof NEW_FEATURES) => boolean = hadFeature;

/**
 * Returns an error message if this build does not support an epoch's protocol, and therefore can neither join nor
 * verify that epoch. Returns undefined otherwise.
 */
export function unknownRules(table: MemberProtocols & { readonly epoch: number }): string | undefined {
  const protocol = protocolOf(table);
  if (protocol <= PROTOCOL_VERSION) return undefined;
  const known = `this release supports only protocols up to ${String(PROTOCOL_VERSION)}`;
  return `epoch ${String(table.epoch)} follows protocol ${String(protocol)}, but ${known}: upgrade to a newer release`;
}
