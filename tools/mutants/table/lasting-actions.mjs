import { patch, test } from './build.mjs';

/** Mutants of how entry points treat tickets that have shrunk or are hidden, and how they find equal actions. */
export const LASTING_ACTIONS = [
  {
    name: 'partial-ticket-covers-other-arguments',
    section: '15',
    rule: "A user's key does not make a partial ticket stand for other arguments.",
    patches: [
      patch('client/actions/ticket-choice', "partial !== undefined && keyedBy === 'default'", 'partial !== undefined'),
    ],
    killers: [test('client/actions/partial-tickets', 'fails if the action has failed, or has other arguments')],
  },
  {
    name: 'partial-ticket-gives-unverified-result',
    section: '15',
    rule: 'The result of a partial ticket is returned only if its record has a check.',
    patches: [
      patch(
        'client/tickets/with-ticket',
        'record.check === undefined ? undefined : record',
        'false ? undefined : record',
      ),
    ],
    killers: [
      test('client/actions/partial-tickets', 'does not get a result from `withTicket` that cannot be verified'),
    ],
  },
  {
    name: 'hidden-ticket-is-awaited',
    section: '15',
    rule: 'A call fails if its key has a hidden ticket that has not started.',
    patches: [patch('client/actions/ticket-choice', 'ticket.partial !== undefined && isUnstarted(ticket)', 'false')],
    killers: [
      test('client/actions/partial-tickets', 'names a ticket that has not started, and asks again once it is revoked'),
    ],
  },
  {
    name: 'rejection-returns-with-new-client',
    section: '15',
    rule: 'An action with a key stays rejected for another client.',
    patches: [
      patch(
        'client/actions/ticket-choice',
        "if (this.call.keyedBy === 'user' && isVotedDown(ticket)) return 'use';",
        '',
      ),
    ],
    killers: [
      test('client/actions/partial-tickets', 'keeps the rejection of an action with a key, until it passes `again`'),
    ],
  },
  {
    name: 'hidden-rejection-returns',
    section: '15',
    rule: 'An action with a key stays rejected if its ticket is hidden.',
    patches: [patch('client/actions/ticket-choice', 'mayBeRejected ? call.request.again : known?.id', 'known?.id')],
    killers: [
      test('client/actions/partial-tickets', 'keeps the rejection of an action with a key, until it passes `again`'),
    ],
  },
  {
    name: 'action-trusts-incomplete-index',
    section: '15',
    rule: 'A call lists tickets while members have not indexed them.',
    patches: [patch('client/old-keys/old-tickets', '!isIndexed || ', '')],
    killers: [test('client/actions/partial-tickets', 'lists the tickets that members have not indexed yet')],
  },
  {
    name: 'action-misses-hidden-default-key',
    section: '15',
    rule: 'A call with a key looks up the default key if a partial ticket may have it.',
    patches: [patch('client/actions/equal-tickets', 'found.every((each) => each.partial === undefined)', 'true')],
    killers: [
      test('client/actions/partial-tickets', 'that is unsure blocks a call with a key, if it has the default key'),
    ],
  },
  {
    name: 'action-omits-ticket-from-search',
    section: '15',
    rule: 'Large arguments are compared through their ticket before a start.',
    patches: [patch('client/actions/equal-tickets', 'own !== undefined && !mayShare', 'false')],
    killers: [
      test(
        'client/actions/run-action',
        'blocks a call whose large arguments differ in more generated values than members accept',
      ),
    ],
  },
  {
    name: 'tool-version-gets-second-key',
    section: '15',
    rule: 'All versions of a tool share the key of a conversation.',
    patches: [patch('client/frameworks/call-lookup', 'keySuffix = prefix + ANY_TOOL', 'keySuffix = id')],
    killers: [
      test(
        'client/frameworks/call-lookup',
        "finds a conversation's run from another version of the tool after it has shrunk",
      ),
    ],
  },
  {
    name: 'tool-version-misses-old-key',
    section: '15',
    rule: "After a migration, a tool finds the key that another version used for the call's conversation.",
    patches: [patch('client/old-keys/tool-calls', "mayHaveTicketsBefore(tickets, 'conversationKeys')", 'false')],
    killers: [
      test(
        'client/frameworks/call-lookup',
        "finds a conversation's run from before a migration, whose key names another version of the tool",
      ),
    ],
  },
  {
    name: 'mcp-proxy-misses-old-keys',
    section: '15',
    rule: 'After a migration, a proxy finds the runs whose keys name another caller.',
    patches: [patch('client/old-keys/proxy-keys', 'ofAction.test(key)', 'false')],
    killers: [
      test('agent-tools/proxy/old-keys', 'is blocked by a lost result, also with large arguments and another token'),
    ],
  },
  {
    name: 'resumed-call-ignores-shrunk-run',
    section: '15',
    rule: 'A resumed call that has lost its ticket does not repeat a run that has shrunk.',
    patches: [patch('client/frameworks/call-lookup', "run.key === '' || ", '')],
    killers: [
      test(
        'client/frameworks/call-lookup',
        "does not repeat such a call if its run has shrunk, and had a conversation's own key",
      ),
    ],
  },
  {
    name: 'hook-key-names-client',
    section: '15',
    rule: "The hook finds a session's calls with a new client.",
    patches: [patch('agent-tools/hook/ticket-series', '[sessionId, digest]', '[tickets.id, sessionId, digest]')],
    killers: [test('agent-tools/hook/gate', 'denies a call that has run in the session, whatever has run since')],
  },
  {
    name: 'mcp-proxy-ignores-shared-keys',
    section: '15',
    rule: "A proxy with a new client finds the action's last run by its key.",
    patches: [patch('agent-tools/proxy/call-history', '[...noted, ...series.tickets]', 'noted')],
    killers: [
      test(
        'agent-tools/proxy/shared-keys',
        'names the newest of several runs, whose result was lost, and does not repeat it',
      ),
    ],
  },
  {
    name: 'mcp-proxy-uses-other-callers-key',
    section: '15',
    rule: "A caller does not use another caller's ticket under a shared key.",
    patches: [patch('agent-tools/proxy/call-identity', 'caller: claim && {', 'caller: undefined && {')],
    killers: [
      test('agent-tools/proxy/shared-keys', "leave another caller's ticket alone after it has replaced their own"),
    ],
  },
  {
    name: 'mcp-proxy-withdraws-other-callers-ticket',
    section: '15',
    rule: "A cancellation does not withdraw another caller's ticket.",
    patches: [patch('agent-tools/proxy/late-writes', ' || identity.isTaken(ticket)', '')],
    killers: [test('agent-tools/proxy/shared-keys', "do not withdraw another caller's ticket after a cancellation")],
  },
  {
    name: 'mcp-proxy-takes-old-repeat-for-retry',
    section: '15',
    rule: 'A call whose result was delivered a month ago is a new action.',
    patches: [patch('agent-tools/proxy/deliveries', '(await this.lastBegun(key)) === id || ', '')],
    killers: [test('agent-tools/proxy/shared-keys', 'is a new action if its result was delivered')],
  },
  {
    name: 'mcp-proxy-reuses-key-of-lost-result',
    section: '15',
    rule: 'A record lets a key run again only after the run that it names.',
    patches: [
      patch('agent-tools/proxy/call-history', ' && forgotten === (await this.lastBegun(identity.keyOf(record)))', ''),
    ],
    killers: [
      test('agent-tools/proxy/shared-keys', 'keep a lost result under a forgotten key that they have used again'),
    ],
  },
];
