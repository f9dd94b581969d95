import { patch, test } from './build.mjs';

/** @import { Mutant } from '../types' */

/**
 * Mutants of the rules by which an auditor learns who approved what.
 *
 * @type {readonly Mutant[]}
 */
export const AUDIT_TICKETS = [
  {
    name: 'revocation-not-audited',
    section: '12',
    rule: 'Every change of who may do what is audited.',
    patches: [
      patch(
        'shared-state/operations/clients',
        "audited: 'request',\n    inChangeSince: 4,\n    checkInChange: 'cheap',\n    unmetered",
        "audited: 'no',\n    inChangeSince: 4,\n    checkInChange: 'cheap',\n    unmetered",
      ),
    ],
    killers: [test('shared-state/access-history')],
  },
  {
    name: 'access-history-before-upgrade',
    section: '12',
    rule: 'The history has audited requests only from protocol 5 on.',
    patches: [patch('shared-state/access-history', " || !supports(committee.table, 'accessHistory')", '')],
    killers: [test('shared-state/access-history')],
  },
  {
    name: 'access-skipped-at-upgrade',
    section: '12',
    rule: 'The logger misses no audited request at an upgrade.',
    patches: [patch('memory-logger/feeds/ticket-feed', 'pages !== this.currentPages', 'false')],
    killers: [test('memory-logger/feeds/ticket-feed')],
  },
  {
    name: 'deleted-start-signed',
    section: '12',
    rule: 'Members sign only the final state of a deleted ticket.',
    patches: [patch('node/api/deleted-ticket', ' && isFinal(ticket.state)', '')],
    killers: [test('node/api/deleted-ticket')],
  },
  {
    name: 'deleted-ticket-unscoped',
    section: '12',
    rule: "A deleted ticket stays outside a restricted client's scope.",
    patches: [patch('node/api/deleted-ticket', 'readerField(reader)', 'readerField(undefined)')],
    killers: [test('node/api/deleted-ticket')],
  },
  {
    name: 'list-page-unsigned',
    section: '12',
    rule: 'The logger signs each page of a list.',
    patches: [
      patch(
        'client/protection/verify-ticket-list',
        "isSignedByItsKey('log-tickets', this.swarm, page, this.primitives.verifySignature)",
        'true',
      ),
    ],
    killers: [test('memory-logger/api/ticket-search', 'if any one digit is changed')],
  },
  {
    name: 'list-page-by-anybody',
    section: '12',
    rule: "Only the logger's key signs a page.",
    patches: [patch('client/protection/verify-ticket-list', 'page.key === this.head.key', 'true')],
    killers: [test('memory-logger/api/ticket-search', 'if another key signs a shorter page')],
  },
  {
    name: 'list-page-skipped',
    section: '12',
    rule: 'The pages of a list cover the whole log.',
    patches: [patch('client/protection/verify-ticket-list', 'from === this.next && ', '')],
    killers: [test('memory-logger/api/ticket-search', 'if a page is removed, or is from another query')],
  },
  {
    name: 'list-truncated',
    section: '12',
    rule: 'A list has every entry of its last page.',
    patches: [patch('client/protection/verify-ticket-list', ' && this.expected.length === 0', '')],
    killers: [test('memory-logger/api/ticket-search', 'if a line is removed or repeated')],
  },
  {
    name: 'list-entry-unproven',
    section: '12',
    rule: 'Each entry of a list is in the log.',
    patches: [
      patch(
        'client/protection/verify-ticket-list',
        'isIncluded(this.primitives.hash, { ...this.head.value, index, path, entry })',
        'true',
      ),
    ],
    killers: [test('memory-logger/api/ticket-search', 'if any one digit is changed')],
  },
  {
    name: 'list-receipt-unverified',
    section: '12',
    rule: 'The logger cannot invent a signed vote.',
    patches: [patch('client/protection/logged-tickets', 'if (!verdict.holds)', 'if (verdict.holds === undefined)')],
    killers: [test('memory-logger/api/ticket-search', 'if the logger has invented a vote')],
  },
  {
    name: 'list-arguments-unverified',
    section: '12',
    rule: 'Large arguments match the signed digest.',
    patches: [patch('client/protection/logged-tickets', 'this.digestOf(ticket, text) === ticket.digest', 'true')],
    killers: [test('memory-logger/api/ticket-search', 'if the logger has invented large arguments')],
  },
  {
    name: 'list-hides-gap',
    section: '12',
    rule: 'A list reports the gaps of its period.',
    patches: [patch('audit-log/ticket-query', "if (topic === 'loss') return true;", '')],
    killers: [
      test(
        'memory-logger/api/ticket-search',
        'a list reports a gap that may hide tickets of its period, also after a year',
      ),
    ],
  },
  {
    name: 'small-payments-displace-votes',
    section: '12',
    rule: 'A full archive drops tickets with votes last.',
    patches: [patch('storage/audit-log/archive-catalog', ' voted: 8', ' voted: 6')],
    killers: [test('memory-logger/log/pruner')],
  },
  {
    name: 'wrong-date-deletes-tickets',
    section: '12',
    rule: 'A wrong date does not delete finished tickets.',
    patches: [patch('memory-logger/log/pruner', 'await this.clock.follow(now)', 'now')],
    killers: [test('memory-logger/log/pruner')],
  },
  {
    name: 'list-ignores-witnesses',
    section: '12',
    rule: 'A list is from the log that the members witnessed.',
    patches: [patch('cli/log/tickets/ticket-list', 'must(isConsistent,', 'must(true,')],
    killers: [test('cli/log/tickets/ticket-list')],
  },
  {
    name: 'list-omits-open-ticket',
    section: '12',
    rule: 'A list names the tickets that are started or unsure.',
    patches: [patch('audit-log/ticket-query', "role === 'open' || ", '')],
    killers: [test('memory-logger/api/period-lists')],
  },
  {
    name: 'list-omits-late-outcome',
    section: '12',
    rule: 'A list names the earlier tickets that ended in its period.',
    patches: [patch('audit-log/ticket-query', " || role === 'earlier'", '')],
    killers: [test('memory-logger/api/period-lists')],
  },
  {
    name: 'open-ticket-not-archived',
    section: '12',
    rule: 'Pruning archives the last entry of an open ticket.',
    patches: [patch('storage/audit-log/audit-log-files', 'staysOpen.get(ticket) === summary || ', '')],
    killers: [test('memory-logger/api/period-lists')],
  },
  {
    name: 'open-ticket-expires',
    section: '12',
    rule: 'The archive retains an open ticket beyond every retention time.',
    patches: [patch('storage/audit-log/archive-catalog', ' && open.get(item.ticket) !== item', '')],
    killers: [test('memory-logger/api/period-lists')],
  },
  {
    name: 'open-ticket-displaced',
    section: '12',
    rule: 'A full archive retains an open ticket.',
    patches: [patch('storage/audit-log/archive-catalog', 'if (open?.get(item.ticket) === item) continue;', '')],
    killers: [test('memory-logger/api/period-lists')],
  },
  {
    name: 'ended-ticket-stays-open',
    section: '12',
    rule: 'The archive learns the end of a ticket that it retains as open.',
    patches: [patch('storage/audit-log/audit-log-files', 'wasOpen.has(ticket) && ', 'false && ')],
    killers: [test('memory-logger/api/period-lists')],
  },
  {
    name: 'list-covers-unlogged-time',
    section: '12',
    rule: "A list covers a time only after the log has the members' revision.",
    patches: [patch('memory-logger/feeds/ticket-coverage', '!hasLogged(revision)', 'false')],
    killers: [test('memory-logger/feeds/ticket-coverage')],
  },
  {
    name: 'list-covers-one-members-time',
    section: '12',
    rule: 'One member cannot extend the time that a list covers.',
    patches: [patch('memory-logger/feeds/ticket-coverage', 'b - a)[f]', 'b - a)[0]')],
    killers: [test('memory-logger/feeds/ticket-coverage')],
  },
  {
    name: 'list-covers-future',
    section: '12',
    rule: 'A list does not verify as covering a later time.',
    patches: [patch('cli/log/tickets/list-coverage', ' && until <= end', '')],
    killers: [test('cli/log/tickets/list-coverage')],
  },
  {
    name: 'gap-hides-open-ticket',
    section: '12',
    rule: 'The logger recovers the open tickets after a gap.',
    patches: [patch('memory-logger/feeds/ticket-feed', 'this.isRepairDue ||= page.after > after;', '')],
    killers: [test('memory-logger/feeds/ticket-feed')],
  },
  {
    name: 'recovered-ticket-logged-twice',
    section: '12',
    rule: 'The logger recovers no change that its feed will log.',
    patches: [patch('memory-logger/feeds/open-ticket-repair', 'ticket.revision <= revision && ', '')],
    killers: [test('memory-logger/feeds/open-ticket-repair')],
  },
  {
    name: 'ticket-times-before-upgrade',
    section: '15',
    rule: 'A ticket has the times of its votes and end only from protocol 6 on.',
    patches: [patch('shared-state/tickets/lifecycle', "supports(this.parts.committee.table, 'ticketTimes')", 'true')],
    killers: [test('shared-state/tickets/times')],
  },
  {
    name: 'gap-recovery-skipped',
    section: '12',
    rule: 'The logger fetches the tickets of a gap.',
    patches: [patch('memory-logger/feeds/ticket-feed', 'this.options.recovery?.request();', '')],
    killers: [test('memory-logger/feeds/ticket-feed')],
  },
  {
    name: 'gap-ticket-logged-twice',
    section: '12',
    rule: 'The logger recovers no ticket that its log has.',
    patches: [patch('memory-logger/feeds/ticket-recovery', ' || isFinished === true', '')],
    killers: [test('memory-logger/feeds/ticket-recovery')],
  },
  {
    name: 'old-gap-reported-whole',
    section: '12',
    rule: 'A gap remains for the time whose tickets the members may have deleted.',
    patches: [patch('memory-logger/feeds/gap-bounds', 'birth >= keptFrom ? 0 : keptFrom', '0')],
    killers: [test('memory-logger/feeds/ticket-recovery')],
  },
  {
    name: 'shrunk-gap-reported-whole',
    section: '12',
    rule: 'A gap remains if tickets have shrunk early.',
    patches: [patch('memory-logger/feeds/gap-bounds', 'wholeRuns < retention.runs || ', '')],
    killers: [test('memory-logger/feeds/ticket-recovery')],
  },
  {
    name: 'recovery-ends-other-gap',
    section: '12',
    rule: 'A recovery ends only its own gap.',
    patches: [
      patch('audit-log/ticket-gaps', " || gap['from'] !== recovery.from || gap['through'] !== recovery.through", ''),
    ],
    killers: [test('memory-logger/feeds/ticket-recovery')],
  },
  {
    name: 'default-limit-drops-tickets',
    section: '12',
    rule: 'Only a size limit that the operator has set deletes tickets early.',
    patches: [patch('memory-logger/log/retention-bounds', '? Infinity', '? size')],
    killers: [test('memory-logger/log/pruner')],
  },
];
