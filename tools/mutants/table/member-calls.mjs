import { patch, test } from './build.mjs';

const CALLS = 'node/peers/peer-calls';
const SCHEDULED = 'node/api/scheduled';
const LIMITS = 'modules/signature-limits';
const VERIFIER = 'node/peers/peer-verifier';

/** Mutants of the authentication of members' calls, and of the limits on a round and on signatures. */
export const MEMBER_CALLS = [
  {
    name: 'call-replayed',
    section: '13.8',
    rule: 'A tag is accepted once.',
    patches: [patch('crypto/call-session', 'this.counter = counter;', '')],
    killers: [test(CALLS, 'cannot be replayed, and a replay does not end the session')],
  },
  {
    name: 'call-payload-untagged',
    section: '13.8',
    rule: 'A tag covers the payload.',
    patches: [patch('crypto/call-session', '.update(payload)', '')],
    killers: [test(CALLS, 'are anonymous with another subject or payload')],
  },
  {
    name: 'call-challenge-reused',
    section: '13.8',
    rule: 'A challenge begins one session.',
    patches: [patch(VERIFIER, 'peer.challenge = new ExchangeKey();', '')],
    killers: [test(CALLS, 'cannot be replayed, and a replay does not end the session')],
  },
  {
    name: 'call-handshake-unsigned',
    section: '13.8',
    rule: "A session needs the member's signature.",
    patches: [patch(VERIFIER, '!suite.verify(', 'false && !suite.verify(')],
    killers: [test(CALLS, 'keep their session in a new epoch, but not with a replaced key')],
  },
  {
    name: 'call-of-replaced-key',
    section: '13.8',
    rule: 'A session ends with its signing key.',
    patches: [patch(VERIFIER, ' && equalBytes(known.publicKey, publicKey)', '')],
    killers: [test(CALLS, 'keep their session in a new epoch, but not with a replaced key')],
  },
  {
    name: 'call-of-isolated-member',
    section: '13.8',
    rule: 'An isolated member has no priority.',
    patches: [patch(VERIFIER, ' && committee.isVoter(index)', '')],
    killers: [test(CALLS, 'are anonymous while the caller is isolated or removed')],
  },
  {
    name: 'call-priority-for-anybody',
    section: '13.8',
    rule: "Only members get a member's priority.",
    patches: [patch(SCHEDULED, 'call.source.member === undefined', 'false')],
    killers: [test(SCHEDULED)],
  },
  {
    name: 'call-shares-merged',
    section: '13.8',
    rule: 'Each member has its own share.',
    patches: [patch('node/load/member-load', '`member ${member}`', "''")],
    killers: [test(SCHEDULED)],
  },
  {
    name: 'call-share-multiplied',
    section: '13.8',
    rule: 'New reply subjects share one part.',
    patches: [patch(SCHEDULED, "known.get(source.instance) ?? ''", 'source.instance')],
    killers: [test(SCHEDULED)],
  },
  {
    name: 'round-work-unlimited',
    section: '14.10',
    rule: 'The work of a round is limited.',
    patches: [patch('shared-state/shared-state', 'if (round.isFull) return [];', '')],
    killers: [test('node/state/unordered-reads')],
  },
  {
    name: 'signatures-unlimited',
    section: '9.13',
    rule: 'A batch verifies a limited number of signatures.',
    patches: [patch('protocol/log/signature-meter', 'this.shared >= SIGNATURE_BOUNDS.batch', 'false')],
    killers: [test(LIMITS)],
  },
  {
    name: 'signatures-not-guaranteed',
    section: '9.13',
    rule: 'Each envelope has guaranteed signatures.',
    patches: [patch('protocol/log/signature-meter', 'own < SIGNATURE_BOUNDS.guaranteed', 'false')],
    killers: [test(LIMITS)],
  },
  {
    name: 'signatures-limited-early',
    section: '9.13',
    rule: 'The limits on signatures need protocol 5.',
    patches: [patch('consensus/ledger', " || !hadFeature(this.table, 'signatureLimits')", '')],
    killers: [test(LIMITS)],
  },
];
