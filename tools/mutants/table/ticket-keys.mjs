import { patch, test } from './build.mjs';

const STATE = 'shared-state';
const MACHINE = `${STATE}/shared-state`;
const RETENTION = `${STATE}/retention/retention`;
const CLOCK = `${STATE}/retention/age-clock`;
const PERIODS = `${STATE}/retention/periods`;
const RECORDS = `${STATE}/retention/key-records`;
const LIFECYCLE = `${STATE}/tickets/lifecycle`;
const HANDLER = `${STATE}/tickets/ticket-handler`;
const LOOKUP = `${STATE}/tickets/ticket-lookup`;
const SEARCH = `${STATE}/tickets/equal-search`;
const REPLACEMENT = `${STATE}/clients/key-replacement`;
const EFFECTS = `${STATE}/changes/effects`;
const ACCESS = `${STATE}/clients/client-access`;
const OWNERSHIP = `${STATE}/ownership`;
const SUCCESSOR = `${STATE}/successor-state`;

/** In these spec files, a mutant's rule is also the title of the test that must detect it. */
const SLOW_SPECS = [RETENTION, SEARCH];

/** @typedef {[name: string, rule: string, file: string, find: string, replace: string]} Row */

/** @param {string} section @param {string} spec @param {Row[]} rows */
const killedIn = (section, spec, rows) =>
  rows.map(([name, rule, ...change]) => ({
    name,
    section,
    rule,
    patches: [patch(...change)],
    killers: [test(spec, SLOW_SPECS.includes(spec) ? rule : undefined)],
  }));

const JUMP = 'survives a jump of log time by ten years on day 0, and ages afterwards';
const LONGER = 'apply to existing tickets and records when they get longer';
const SHORTER = 'apply only to new tickets when they get shorter, also after they were longer';
const OTHER_ACTIONS = 'keeps its key from other actions, and from `again`, after it has shrunk';
const OWN_ROOM = "shrinks only the writer's own tickets, of the kinds that allow it, for any write";
const BUSY = 'a ticket of a busy group waits up to ten minutes only if it is kept long and remembered';
const NO_FIT = 'shrinks no ticket for a write that would still lack a byte afterwards';
const SUCCESSION = 'survives a succession whose log time is earlier, and ages there';
const REVISIONS = 'shrinks and is forgotten at new revisions, from which unordered reads report that';
const ONLY_STATE = "learns only the id and state of another client's run after";
const UNLISTED = 'learns nothing about a kind whose policy does not list it';
const ONLY_KEY = 'is the only key that members accept, also after a second replacement and a succession';
const PROOF = "needs the new key's signature over this swarm and this client";
const USED_KEY = 'refuses a key that a policy lists, or that has voted on an open ticket';
const LOCK_CALL = 'cannot take over or cancel a lock request, even before that request';

/** Mutants of the rules for key records, equal actions, replaced keys and ownership. */
export const TICKET_KEYS = [
  ...killedIn('15', RETENTION, [
    [
      'record-not-written',
      'tells a retry that it is done after it has shrunk',
      RETENTION,
      'isEarly || rememberMs > 0',
      'isEarly',
    ],
    [
      'record-failed-as-done',
      'tells a retry that it is failed after it has shrunk',
      RECORDS,
      "Number(ticket.state === 'failed')",
      '0',
    ],
    ['record-for-any-action', OTHER_ACTIONS, LOOKUP, ' && this.records.isFor(record, { kind, resource, digest })', ''],
    [
      'record-replaced-again',
      OTHER_ACTIONS,
      LIFECYCLE,
      'known !== undefined && isAgain && isReplaceable(known, time)',
      'isAgain',
    ],
    [
      'record-without-caller',
      'keeps the id of its caller and its requester, in at most 160 bytes',
      RECORDS,
      "callerIdOf(ticket) ?? ''",
      "''",
    ],
    ['record-counts-jump', JUMP, RETENTION, ' + clock.longestGapSince(expiry.endedAt)', ''],
    [
      'record-counts-from-shrinking',
      'is remembered for 400 days, and then frees all its bytes',
      RETENTION,
      'clock: value.u64() }',
      'clock: this.clock.at(now) }',
    ],
    ['record-clock-stands-still', SUCCESSION, CLOCK, 'gap >= 0 && ', ''],
    ['record-not-inherited', SUCCESSION, SUCCESSOR, "  'keyRecord',\n  'recordExpiry',\n", ''],
    ['record-forgotten-without-revision', REVISIONS, RETENTION, 'hasForgotten ||= dueAt <= now;', ''],
    ['record-shrunk-without-revision', REVISIONS, RETENTION, 'hasShrunk ||= dueAt <= time;', ''],
    ['record-ignores-longer-period', LONGER, RETENTION, 'Math.max(keepMs, rememberMs, expiry.lifeMs)', 'expiry.lifeMs'],
    ['ticket-ignores-longer-period', LONGER, RETENTION, 'this.periods.of(ended.ticket).keepMs', '0'],
    ['ticket-takes-shorter-period', SHORTER, HANDLER, 'this.retention.periods.onReplaced(before)', 'void before'],
    ['ticket-takes-old-period', SHORTER, PERIODS, 'maximumAfter(keep, revision)', 'maximumAfter(keep, 0)'],
    [
      'record-ignores-recorded-period',
      'keeps the periods under which a ticket was requested, although its policy was shortened before',
      RETENTION,
      ', expiry.lifeMs)',
      ')',
    ],
    [
      'record-in-protocol-4',
      'remembers the keys of stored tickets, also of those whose time has passed',
      'protocol/protocol-version',
      'keyRecords: 5',
      'keyRecords: 4',
    ],
    [
      'shrink-forgets-early',
      'keeps a key for `keep_ms` if its ticket shrinks early under a policy that allows reuse',
      RETENTION,
      'isEarly || rememberMs',
      'rememberMs',
    ],
    ['shrink-without-policy', OWN_ROOM, RETENTION, 'policies.of(group.kind)?.shrink_early === true', 'true'],
    [
      'busy-group-not-rounded-up',
      `${BUSY}: {"keep_ms":86400000,"remember_ms":172800000}`,
      RETENTION,
      'Math.ceil(earliest /',
      'Math.floor(earliest /',
    ],
    [
      'busy-group-delays-reuse',
      `${BUSY}: {"keep_ms":86400000,"remember_ms":0}`,
      RETENTION,
      'rememberMs < keepMs + BUSY.intervalMs',
      'false',
    ],
    ['shrink-without-benefit', NO_FIT, HANDLER, 'excessOf(outcome) > this.reclaimableBytes(account)', 'false'],
    ['shrink-for-other-account', OWN_ROOM, HANDLER, 'shrinkEarly(account, time', 'shrinkEarly(POOL_ACCOUNT, time'],
    [
      'shrink-slower-than-batch',
      'a large batch shrinks more tickets than it requests',
      HANDLER,
      '++this.asksInBatch % ASKS_PER_DROP === 0',
      'false',
    ],
  ]),
  ...killedIn('15', SEARCH, [
    [
      'equal-of-any-kind',
      'ignores tickets of another kind or resource that claim the same digest',
      RECORDS,
      '`${kind}/${digest}/${resource}`',
      'digest',
    ],
    [
      'equal-only-exact',
      'finds a similar action only while it is started or unsure, and only for public arguments',
      SEARCH,
      'return this.isSimilar(text);',
      'return false;',
    ],
    [
      'equal-run-hidden-by-requests',
      'finds a run behind any number of other tickets, and behind requests for the same action',
      SEARCH,
      'ran.slice(0, max)',
      'ran.slice(0, Math.max(0, max - waiting.length))',
    ],
    [
      'equal-first-page-only',
      'compares every started ticket, in pages of bounded work',
      SEARCH,
      'return { tickets, next, more: false };',
      'break;',
    ],
    [
      'equal-skips-large-arguments',
      'compares the large arguments of a stored ticket',
      SEARCH,
      'own?.arguments_bytes ?? ',
      '',
    ],
    [
      'equal-complete-too-early',
      'says that it is incomplete until the tickets of protocol 4 are indexed, each step at a new revision',
      HANDLER,
      'indexed: retention.isIndexed',
      'indexed: true',
    ],
    [
      'equal-indexed-without-revision',
      'says that it is incomplete until the tickets of protocol 4 are indexed, each step at a new revision',
      RETENTION,
      'return !wasIndexed;',
      'return false;',
    ],
    ['hidden-ticket-shown', `${ONLY_STATE} 0 days`, LOOKUP, 'scope.hasTicket(ticket)', 'true'],
    ['hidden-record-shown', `${ONLY_STATE} 30 days`, LOOKUP, '!scope.hasRecord(kind, account)', 'false'],
    [
      'hidden-arguments-compared',
      'cannot compare the arguments of a hidden ticket with others',
      HANDLER,
      ' || !scope.hasTicket(own)',
      '',
    ],
    [
      'hidden-rejection-replaced',
      'does not return a rejected action to the approvers, unless it asks again or changes the action',
      LIFECYCLE,
      ' && !(isSame && isVotedDown(known))',
      '',
    ],
    [
      'hidden-key-found-by-stranger',
      UNLISTED,
      HANDLER,
      'this.hasRecords && this.kindRefusal(scope, request.kind) === undefined',
      'this.hasRecords',
    ],
    [
      'hidden-action-found-by-stranger',
      UNLISTED,
      HANDLER,
      'this.kindRefusal(scope, request.kind) ?? this.findEqual',
      'this.findEqual',
    ],
    [
      'hidden-run-told-to-stranger',
      UNLISTED,
      HANDLER,
      "request.op === 'start' && this.kindRefusal(scope, request.kind) === undefined",
      "request.op === 'start'",
    ],
  ]),
  ...killedIn('17', REPLACEMENT, [
    ['replaced-key-accepted', ONLY_KEY, ACCESS, 'currentKeyId(client) !== id', 'false'],
    ['replaced-key-not-inherited', ONLY_KEY, SUCCESSOR, "  'clientKey',\n", ''],
    [
      'new-key-has-own-id',
      'counts as the same voter and the same requester as the old one',
      ACCESS,
      'id: client.id, account',
      'account',
    ],
    [
      'new-key-escapes-own-halt',
      'stays under a halt that named it before the replacement, until that is resumed',
      REPLACEMENT,
      'tickets.halts.move(keyId, id);',
      '',
    ],
    [
      'new-key-escapes-halt',
      'stays under the halt of its client, which operators may also name by the new key',
      MACHINE,
      'this.clients.withClientIds(decoded)',
      'decoded',
    ],
    [
      'old-key-keeps-lease',
      "ends the keep-alives of the old key's leases, but not of its own",
      `${STATE}/clients/client-handler`,
      'id < (client?.replaced_at ?? 0)',
      'false',
    ],
    [
      'old-key-admitted-again',
      'keeps its id when its party changes its terms, which the old key cannot do',
      `${STATE}/clients/admissions`,
      'currentKeyId(before) !== keyId',
      'false',
    ],
    [
      'replacement-proof-unchecked',
      PROOF,
      REPLACEMENT,
      ' || !verify(publicKey, replacementBytes(swarmId, id), signature)',
      '',
    ],
    ['replacement-proof-for-any-client', PROOF, `${STATE}/clients/client-record`, ', asciiBytes(id))', ')'],
    [
      'replacement-proof-for-any-swarm',
      PROOF,
      `${STATE}/clients/client-record`,
      'REPLACEMENT_DOMAIN, digestBytes(swarmId)',
      'REPLACEMENT_DOMAIN',
    ],
    [
      'replacement-by-party',
      "is not permitted to the client's party, nor in protocol 4",
      `${STATE}/operations/clients`,
      'inChangeSince: 5,',
      "inChangeSince: 5, permission: 'party',",
    ],
    ['replacement-with-known-key', 'refuses a key that has another role', REPLACEMENT, 'holder !== undefined', 'false'],
    ['replacement-with-listed-key', USED_KEY, REPLACEMENT, 'policy !== undefined', 'false'],
    ['replacement-with-voter-key', USED_KEY, REPLACEMENT, 'tickets.length === 0', 'true'],
    [
      'replacement-takes-name',
      'continues a revoked client, unless its name is taken or it was freed',
      REPLACEMENT,
      'return isTaken ?',
      'return false ?',
    ],
  ]),
  ...killedIn('17', `${REPLACEMENT}-changes`, [
    [
      'new-key-not-resumed',
      "resumes the client's halt",
      EFFECTS,
      'resumeRefusal(this.requestOf(change)',
      'resumeRefusal(requestOf(change)',
    ],
    [
      'new-key-change-replayed',
      'cannot be replayed for the client if it was applied before the replacement',
      EFFECTS,
      '!subjects.includes(named)',
      'false',
    ],
    [
      'new-key-is-other-subject',
      'has the same subject as one with its id: approvals that name agent are cancelled by renewed',
      EFFECTS,
      '{ ...change, request: { ...request } }',
      'change',
    ],
    [
      'replacement-undoes-revocation',
      'cancels the earlier approvals of a replacement, which would admit the client again',
      EFFECTS,
      'this.targets.canReplaceKeys()',
      'false',
    ],
  ]),
  ...killedIn('17', OWNERSHIP, [
    [
      'owner-of-any-party',
      'cannot use, renew or end a lease',
      OWNERSHIP,
      '(owner.party ?? ownerParty) === ownerParty',
      'true',
    ],
    [
      'owner-renews-across-parties',
      'cannot use, renew or end a lease',
      `${STATE}/leases`,
      '!ownsLease(caller, lease)',
      'lease?.owner !== caller.id',
    ],
    ['owner-cancels-across-parties', LOCK_CALL, `${STATE}/cancelled-calls`, 'ownerName(ownerOf(caller))', 'caller.id'],
    ['owner-revokes-across-parties', 'cannot revoke a ticket', LIFECYCLE, '...partyField(caller),', ''],
    [
      'owner-uploads-across-parties',
      'cannot use up uploaded parts',
      OWNERSHIP,
      '(party === undefined ? id : `@${party}`)',
      'id',
    ],
    [
      'owner-rule-off-for-parties',
      'a new swarm of protocol 5 with the operators ["n0","n1","n2","n3"] has the rule: true',
      `${STATE}/clients/rules`,
      'isOfParties(genesis) &&',
      'false &&',
    ],
  ]),
];
