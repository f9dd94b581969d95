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
    killers: [test(SCHEDULED, 'get one slice per turn of the event loop on average (1 ms per call)')],
  },
  {
    name: 'renewal-lends-priority',
    section: '13.1',
    rule: 'An envelope has priority only if all of its requests are renewals.',
    patches: [patch(SCHEDULED, 'requests.every(', 'requests.some(')],
    killers: [test(SCHEDULED, 'have priority only if they are renewals (a signed envelope with a renewal and a list)')],
  },
  {
    name: 'member-orders-refused-read',
    section: '14.10',
    rule: 'A member orders no read because its peers are overloaded.',
    patches: [patch('node/state/round-responses', 'this.isPeerOverloaded = true', 'this.isPeerOverloaded = false')],
    killers: [
      test(SCHEDULED, 'responds to a keyless read with 429 and Retry-After, orders nothing, and serves the read later'),
    ],
  },
  {
    name: 'false-overload-blocks-read',
    section: '14.10',
    rule: 'One member cannot keep a read from being ordered by claiming overload.',
    patches: [patch('node/state/round-responses', 'this.committee.isQuorum(this.answered)', 'false')],
    killers: [test(MEMBER, 'lets a read be ordered if a quorum disagrees, even if one peer claims to be overloaded')],
  },
  {
    name: 'client-orders-refused-read',
    section: '14.10',
    rule: 'A client orders no read because a member is overloaded.',
    patches: [patch(READER, 'if (mayBeOverload(thrown)) throw thrown;', '')],
    killers: [test(QUEUE, 'move to the next member without being ordered if one member is overloaded')],
  },
  {
    name: 'one-address-forces-ordered-reads',
    section: '14.10',
    rule: 'One address cannot make a client order its reads.',
    patches: [patch(READER, 'unsupported.length >= (link.size ?? 1)', 'true')],
    killers: [test(QUEUE, 'move to the next member without being ordered if one member always responds with 404')],
  },
];
