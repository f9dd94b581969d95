import { patch, test } from './build.mjs';

const ACCESS = 'node/access/member-access';
const VERIFIER = 'node/access/proof-verifier';
const KEYS = 'node/access/known-keys';
const CHANGES = 'node/access/client-changes';
const TOKENS = 'service/access/api-tokens';
const SOCKETS = 'node/live/live-server';
const LINK = 'client/swarm/links/create-http-link';
const REFUSALS = 'client/swarm/links/access-refusals';
const SHARES = 'node/access/client-shares';
const OWN_PROOF = 'sends the token only to its server, and each other member its own proof under its own authority';
const NO_LATER_DATA = 'reveals nothing that is written just after a revocation';

/** @type {[name: string, rule: string, change: [string, string, string], killer: [spec: string, title?: string]][]} */
const ROWS = [
  [
    'proof-for-any-member',
    'A member accepts only a proof that names it.',
    [VERIFIER, 'nodeId !== member.nodeId', 'false'],
    [ACCESS, 'is refused if it was made for another member'],
  ],
  [
    'proof-unverified',
    "A proof needs the signature of the client's key.",
    [ACCESS, 'await this.verifier.checkSignature(bearer, proof, known.key, address);', ''],
    [ACCESS, 'is refused if another key signed it, or if it is for another swarm'],
  ],
  [
    'proof-never-expires',
    'A member refuses an expired proof.',
    [VERIFIER, 'leftMs > 0 && ', ''],
    [ACCESS, 'is valid only in the 15 minutes before its expiry, also after it was verified'],
  ],
  [
    'proofs-share-one-queue',
    'Invalid proofs delay only the address that sends them.',
    [VERIFIER, 'client: address', "client: ''"],
    [ACCESS, 'does not wait behind the invalid proofs from another address'],
  ],
  [
    'keys-accepted-before-catch-up',
    'A member that may have missed a revocation accepts no admitted key.',
    ['node/access/catch-up', 'return executed >= this.target', 'return swarm.reachesQuorum'],
    [ACCESS, 'accepts no admitted key after its start until it has caught up with a quorum'],
  ],
  [
    'connection-keeps-old-role',
    "A new role ends a client's connections and waiting calls.",
    [ACCESS, 'now.role !== caller.role', 'false'],
    [ACCESS, 'does not answer a long poll with a write that follows a change of its role'],
  ],
  [
    'poll-outlasts-revocation',
    'A member checks the caller again before it responds to a read.',
    ['service/access/access-watch', 'isRead && ', 'false && '],
    ['service/access/access-watch'],
  ],
  [
    'socket-sends-after-revocation',
    'A member checks the caller before it sends a frame.',
    [SOCKETS, 'if (isAuthorized()) client.send', 'if (true) client.send'],
    [ACCESS, NO_LATER_DATA],
  ],
  [
    'socket-obeys-after-revocation',
    'A member checks the caller before it handles a frame.',
    [SOCKETS, 'isAuthorized() ? ', 'true ? '],
    [ACCESS, 'executes no frame that arrives after a revocation'],
  ],
  [
    'token-outlasts-client',
    "A client's token ends with the client.",
    [ACCESS, 'return refusal ?? ', 'return '],
    [ACCESS, "applies to the client's token"],
  ],
  [
    'revoked-client-keeps-lease',
    'A member acknowledges a keep-alive only if the owner of the lease may write.',
    ['shared-state/keep-alive/lease-voter', '!view.clients.mayRenew(lease, clockMs)', 'false'],
    ['shared-state/keep-alive/lease-voter'],
  ],
  [
    'gateway-signs-for-other-parties',
    "A gateway does not sign for another party's clients.",
    [KEYS, 'party !== member.nodeId', 'false'],
    [ACCESS, "signs only for its own party's unrestricted clients"],
  ],
  [
    'restricted-before-ordered',
    'A restricted client waits until execution knows its role.',
    [KEYS, "isPending ? 'pending' : status", 'status'],
    [CHANGES, 'make a restricted client wait until execution knows its role'],
  ],
  [
    'revocation-waits-for-quorum',
    "A member applies its party's revocation before it is ordered.",
    [KEYS, "{ ...before, state: 'revoked' }", 'before'],
    [CHANGES, 'apply without a quorum, and are ordered by their numbers when there is one'],
  ],
  [
    'revocation-overtakes-admission',
    'The changes of one client are ordered in sequence.',
    ['node/access/order-changes', 'delayed.has(id)', 'false'],
    [CHANGES, "let a revocation overtake another client's admission while the disk is full"],
  ],
  [
    'removed-token-stays-connected',
    'A removed token loses its open connections.',
    [TOKENS, 'now?.role === role && now.client === client', 'true'],
    [TOKENS],
  ],
  [
    'party-share-grows-with-clients',
    'Parties get equal shares of a busy member.',
    ['node/load/member-load', '[priority, party, ', "[priority, '', "],
    ['node/api/scheduled'],
  ],
  [
    'party-takes-all-sockets',
    "One party's clients hold at most half of a member's WebSockets.",
    ['node/load/party-slots', '(this.held.get(party) ?? 0) >= this.free', 'false'],
    [ACCESS, "leaves half of a member's WebSockets to other parties"],
  ],
  [
    'token-sent-to-all-members',
    'A client sends its token only to its own servers.',
    ['client/swarm/links/http-link', 'this.tokenServers.includes(server)', 'this.token !== undefined'],
    [LINK, OWN_PROOF],
  ],
  [
    'one-authority-for-all-members',
    "A client trusts a member's address only with that party's certificate authority.",
    [LINK, 'servers.includes(url) ?', 'true ?'],
    [LINK, OWN_PROOF],
  ],
  [
    'one-member-locks-client-out',
    "One member's refusal of a key is not final.",
    [REFUSALS, 'counted.length <= this.f', 'counted.length === 0'],
    [LINK, 'retries if one member refuses it, or if only members that do not know its token do'],
  ],
  [
    'pending-reported-as-final',
    'One member cannot make a pending access look refused.',
    [REFUSALS, "code === 'ACCESS_PENDING' ? 503 : status", 'status'],
    [LINK, 'retries while members catch up, even if one of them reports that as a permanent refusal'],
  ],
  [
    'refusal-outranks-pending',
    "One member's refusal does not end the wait for an admission.",
    [REFUSALS, '...pending, ', ''],
    [LINK, 'retries while its admission waits, even if one member claims that it was revoked'],
  ],
  [
    'f-from-addresses',
    'A client with few addresses still expects f false refusals.',
    [REFUSALS, 'Math.max(spare, swarmF)', 'spare'],
    [LINK, 'retries after one refusal if it has the addresses of only three members'],
  ],
  [
    'one-member-rejects-repeatedly',
    'A rejection needs f + 1 different members.',
    ['client/state/members', '!isAlone && ', ''],
    [LINK, "counts one member's repeated rejection once while the others are unavailable"],
  ],
  [
    'proof-sent-without-tls',
    'An address with an authority uses TLS by default.',
    [LINK, 'withTlsFor(ca, text)', 'text'],
    [LINK, 'uses TLS for a member that has an authority and an address without a scheme'],
  ],
  [
    'token-has-no-share',
    "A client's token counts against the client's share.",
    [ACCESS, '{ ...caller, role: token.role, isForeign: false }', 'token'],
    [SHARES, 'is the same for its token and its key'],
  ],
  [
    'frames-limited-per-socket',
    "A client's WebSockets share one limit of frames.",
    [SOCKETS, ', rights.admitted && rights.client', ''],
    [SHARES, 'does not grow with the number of its WebSockets'],
  ],
  [
    'client-takes-all-envelope-bytes',
    'One client cannot use up the room for waiting envelopes.',
    ['node/api/node-api', "party === '' ?", 'true ?'],
    [SHARES, "leaves room for other clients' envelopes, and for its own small ones"],
  ],
];

/** Mutants of the rules by which a client proves its key, and by which its access ends. */
export const KEY_ACCESS = ROWS.map(([name, rule, change, killer]) => ({
  name,
  section: '17.6',
  rule,
  patches: [patch(...change)],
  killers: [test(...killer)],
}));
