import { patch, test } from './build.mjs';

const FEED = 'memory-logger/feeds/ticket-feed';
const PAGES = 'client/state/attested-pages';
const PLACE = 'memory-logger/log/ticket-position';

/** Mutants of the rules for tickets in the audit log. */
export const TICKET_LOG = [
  {
    name: 'ticket-logged-on-one-word',
    section: '15',
    rule: 'The logger accepts a ticket change only with the signatures of f + 1 members.',
    patches: [patch(PAGES, 'if (!isAttested(', 'if (epoch < 0 && !isAttested(')],
    killers: [test(FEED)],
  },
  {
    name: 'ticket-gap-on-one-word',
    section: '15',
    rule: 'The logger skips revisions only if f + 1 members have compacted them.',
    patches: [patch(PAGES, '[this.options.follower.epochs.newest.f]', '[0]')],
    killers: [test(FEED)],
  },
  {
    name: 'ticket-logger-asks-one-member',
    section: '15',
    rule: 'One member with stale data cannot keep a ticket change out of the audit log.',
    patches: [patch(PAGES, 'this.turn++', 'this.turn')],
    killers: [test(FEED)],
  },
  {
    name: 'ticket-logged-twice',
    section: '15',
    rule: 'After a crash, the logger resumes after the last ticket change that is on its disk.',
    patches: [
      patch(PLACE, '(await newestFinding(files, size, (text) => revisionIn(text, of))) ?? revision', 'revision'),
    ],
    killers: [test(PLACE)],
  },
];
