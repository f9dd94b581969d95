import { patch, test } from './build.mjs';

const SCHEDULED = 'node/api/scheduled';
const MEMBER = 'node/state/unordered-reads';
const READER = 'client/state/quorum-reader';
const QUEUE = 'client/state/read-queue';

/** Mutants of the limits on callers' work, and of the rule that overload causes no ordered read. */
export const OVERLOAD = [
  {
    name: 'calls-take-the-thread',
    section: '13.1',
    rule: 'Callers get a limited time in each turn of the event loop.',
    patches: [patch('node/load/time-slices', 'this.leftMs -= elapsedMs;', '')],
    killers: [test(SCHEDULED)],
  },
  {
    name: 'renewal-lends-priority',
    section: '13.1',
    rule: 'An envelope has priority only if all of its requests are renewals.',
    patches: [patch(SCHEDULED, 'requests.every(', 'requests.some(')],
    killers: [test(SCHEDULED)],
  },
  {
    name: 'member-orders-refused-read',
    section: '14.10',
    rule: 'A member orders no read because its peers are overloaded.',
    patches: [patch('node/state/round-responses', 'this.isPeerOverloaded = true', 'this.isPeerOverloaded = false')],
    killers: [test(SCHEDULED)],
  },
  {
    name: 'false-overload-blocks-read',
    section: '14.10',
    rule: 'One member cannot keep a read from being ordered by claiming overload.',
    patches: [patch('node/state/round-responses', 'this.committee.isQuorum(this.answered)', 'false')],
    killers: [test(MEMBER)],
  },
  {
    name: 'client-orders-refused-read',
    section: '14.10',
    rule: 'A client orders no read because a member is overloaded.',
    patches: [patch(READER, 'mayBeOverload(thrown) || ', '')],
    killers: [test(QUEUE)],
  },
  {
    name: 'rejection-hides-overload',
    section: '14.10',
    rule: 'A client orders no read after an overload, even if its last attempt is rejected.',
    patches: [patch(READER, 'overload instanceof Error', 'false')],
    killers: [test(QUEUE)],
  },
  {
    name: 'one-address-forces-ordered-reads',
    section: '14.10',
    rule: 'One address cannot make a client order its reads.',
    patches: [patch(READER, ' || isRejected(thrown)', '')],
    killers: [test(QUEUE)],
  },
];
