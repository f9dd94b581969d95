import { patch, test } from './build.mjs';

const TICKETS = 'shared-state/tickets';
const RULES = `${TICKETS}/rejections`;
const SEARCH = `${TICKETS}/rejection-search`;
const HANDLER = `${TICKETS}/ticket-handler`;
const RETENTION = 'shared-state/retention/retention';
const CLI = 'cli/commands/tickets/earlier-rejections';

/** @typedef {[name: string, rule: string, file: string, find: string, replace: string]} Row */

/** @param {string} spec @param {Row[]} rows */
const killedIn = (spec, rows) =>
  rows.map(([name, rule, ...change]) => ({
    name,
    section: '15',
    rule,
    patches: [patch(...change)],
    killers: [test(spec, spec === RULES ? rule : undefined)],
  }));

const RECOVERS = 'under one key has room again if the policy lets them shrink early, and keeps every rejection';
const UPGRADE = 'indexes the earlier rejections at a new revision, and lets the earlier lapsed tickets shrink';
const MANY = "of one approver displace neither another approver's, nor her own first and newest";
const OTHER_KEY = 'shows the rejection of its action under another key, on a later ticket that is';
const CHANGED = 'marks a rejection of its key with changed arguments as that of another action';

/** Mutants of the rules by which a ticket shows the earlier rejections of its action or key. */
export const EARLIER_REJECTIONS = [
  ...killedIn(RULES, [
    ['rejection-not-found-by-action', `${OTHER_KEY} lapsed`, SEARCH, "index.idsWith('action', own)", '[]'],
    ['rejection-not-found-by-key', CHANGED, SEARCH, "index.idsWith('key', own)", '[]'],
    ['rejection-not-found-while-open', `${OTHER_KEY} asked`, SEARCH, 'openIds(parts, own)', '[]'],
    ['rejection-of-any-action-is-same', CHANGED, RULES, 'own.digest === other.digest', 'true'],
    ['rejection-displaced-by-later-ones', MANY, RULES, 'index === 0 ? 0 : each.length - index', 'each.length - index'],
    ['rejection-displaced-by-other-approver', MANY, RULES, "`${voter} ${String(action === 'same')}`", 'action'],
    [
      'rejection-search-hides-its-limit',
      'on large tickets end the search, which says so, and still has the oldest of the action and of the key',
      SEARCH,
      'isComplete = false;',
      '',
    ],
    [
      'rejection-shown-outside-scope',
      "learns nothing about the rejection of another requester's ticket",
      SEARCH,
      'scope.hasTicket(ticket)',
      'true',
    ],
    [
      'rejection-shrinks-early',
      'stays full if all of them have a rejection',
      RETENTION,
      ' && !hasRejection(ticket)',
      '',
    ],
    ['lapsed-ticket-fills-quota', RECOVERS, RETENTION, " || ticket.state === 'lapsed'", ''],
    [
      'rejection-shrinks-during-upgrade',
      'keeps a rejected ticket that the pass over older tickets has not reached',
      RETENTION,
      'this.mayShrinkEarly(ended.ticket)',
      'true',
    ],
    [
      'rejection-freed-with-client',
      'shows a rejection after the party has freed the client that requested it',
      HANDLER,
      'this.retention.keepsRejections && hasRejection(ticket)',
      'false',
    ],
    [
      'rejection-not-inherited',
      'shows a rejection in a successor',
      'shared-state/successor-state',
      "  'rejected',\n",
      '',
    ],
    ['rejection-index-complete-too-early', UPGRADE, HANDLER, ' || !retention.hasAllRejections', ''],
    ['rejection-indexed-without-revision', UPGRADE, RETENTION, ' || hasReindexed', ''],
    [
      'rejection-rules-in-protocol-5',
      'lets no lapsed ticket shrink early before it',
      'protocol/protocol-version',
      'earlierRejections: 6',
      'earlierRejections: 5',
    ],
  ]),
  ...killedIn('client/tickets/earlier-rejections', [
    [
      'missing-index-shows-no-rejections',
      'While members have no complete index, a client says that rejections may be missing.',
      'client/tickets/swarm-tickets',
      '?? NOT_SEARCHED',
      '?? { ...NOT_SEARCHED, complete: true }',
    ],
  ]),
  ...killedIn(CLI, [
    [
      'rejection-lookup-fails-silently',
      'A failed lookup does not look like a ticket without rejections.',
      'tooling/ticket-comparison',
      '() => NOT_SEARCHED',
      '() => ({ ...NOT_SEARCHED, complete: true })',
    ],
    [
      'rejection-approved-unconfirmed',
      'On a terminal, the approval of a rejected action needs a confirmation.',
      'cli/commands/tickets/ticket-verdicts',
      'if (approve) await',
      'if (false) await',
    ],
  ]),
];
