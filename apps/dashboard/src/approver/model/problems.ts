import { Refused } from '../../feed/requests';

/** What happened and what to do next, for a person who does not program. */
export const PROBLEMS = {
  // An app's web view reports the same error as a prompt that the person has closed.
  cancelled: [
    'The passkey prompt was closed or did not open',
    'Nothing was sent. If you are inside another app, such as mail or chat, open the link in a browser: choose “Open in browser” in the app’s menu. Otherwise try again, and unlock your device when it asks.',
  ],
  no_passkeys: [
    'Open this page in your browser',
    'Passkeys do not work here. If you opened the link inside another app, choose “Open in browser” in its menu.',
  ],
  unsuitable_device: ['This device cannot use a passkey', 'Set up a screen lock and try again, or use another device.'],
  wrong_address: [
    'Passkeys do not work at this address',
    'Ask your administrator for a link that begins with https and a name.',
  ],
  invitation_used: [
    'This invitation was already used',
    'If you used it, sign in. If you did not, tell your administrator now.',
  ],
  invitation_expired: ['This invitation has expired', 'Ask your administrator for a new one.'],
  invitation_withdrawn: ['This invitation was withdrawn', 'Ask your administrator for a new one.'],
  invitation_invalid: ['This invitation is not valid', 'Open the whole link, or ask your administrator for a new one.'],
  unknown_passkey: [
    'This passkey was not accepted',
    'Choose another passkey, or ask your administrator for a new invitation.',
  ],
  revoked: [
    'This passkey no longer works',
    'It was withdrawn or has expired. Use your new passkey, or ask your administrator for an invitation.',
  ],
  session_ended: ['You were signed out', 'This happens after a while. Sign in again to continue.'],
  too_slow: ['That took too long', 'Nothing has changed. Please try again.'],
  unreachable: [
    'There is no connection',
    'Check your internet connection. If it works, the service is down: try again later.',
  ],
  party_down: [
    'Your organisation’s approval server is down',
    'Your connection works. Try again in a few minutes. If this message stays, tell your administrator.',
  ],
  no_quorum: [
    'The service is not available right now',
    'Too few of its servers are responding. Try again in a few minutes.',
  ],
  busy: ['The service is busy', 'It has received too many requests. Try again in a minute.'],
  unverified: [
    'This information could not be verified',
    'It may have been changed on its way to you. If this message stays, tell your administrator.',
  ],
  other_swarm: [
    'Your passkey belongs to another service',
    'Choose another passkey. If you have only one, tell your administrator.',
  ],
  no_ticket: ['This request is not available', 'It is not meant for you, or it no longer exists.'],
  not_approver: [
    'You are not an approver yet',
    'Your administrator still has to add your passkey, and needs your code for that.',
  ],
  decided: ['Your vote was not counted', 'This request was decided or ended in the meantime.'],
  has_voted: ['You had already voted', 'You voted in another tab or on another device. That vote cannot be changed.'],
  stale: [
    'Please vote again',
    'Your passkey was just used in another tab or on another device, so this vote did not count.',
  ],
  not_permitted: ['Your vote was not counted', 'You may not vote on this request right now. Ask your administrator.'],
  unconfirmed: [
    'Your vote is not confirmed yet',
    'It may still arrive. You can safely vote again: only one vote counts.',
  ],
  unexpected: ['Something went wrong', 'Try again. If this message stays, tell your administrator.'],
} as const;

export type Problem = keyof typeof PROBLEMS;

/** A failure that the page has detected itself. */
export class ProblemError extends Error {
  constructor(
    readonly problem: Problem,
    options?: ErrorOptions,
  ) {
    super(PROBLEMS[problem][0], options);
  }
}

/** By the code of an API error, or by the name of a WebAuthn error. */
const KNOWN: ReadonlyMap<string | undefined, Problem> = new Map([
  ['NotAllowedError', 'cancelled'],
  ['AbortError', 'cancelled'],
  ['ConstraintError', 'unsuitable_device'],
  ['NotSupportedError', 'no_passkeys'],
  ['SecurityError', 'wrong_address'],
  ['INVITATION_USED', 'invitation_used'],
  ['INVITATION_WITHDRAWN', 'invitation_withdrawn'],
  ['INVITATION_EXPIRED', 'invitation_expired'],
  ['INVALID_INVITATION', 'invitation_invalid'],
  ['INVALID_PASSKEY', 'unknown_passkey'],
  ['ACCESS_ENDED', 'revoked'],
  ['NOT_ADMITTED', 'revoked'],
  ['SESSION_ENDED', 'session_ended'],
  ['CHALLENGE_EXPIRED', 'too_slow'],
  ['NO_READ_QUORUM', 'no_quorum'],
  ['UNKNOWN_TICKET', 'no_ticket'],
  ['WRONG_STATE', 'decided'],
  ['TOO_LATE', 'decided'],
  ['HAS_VOTED', 'has_voted'],
  ['STALE_APPROVAL', 'stale'],
  ['NOT_PERMITTED', 'not_permitted'],
  ['HALTED', 'not_permitted'],
]);

/** Classifies a failure. The page never shows a server's message as its own, because that text is not signed. */
export function problemOf(thrown: unknown): Problem {
  if (thrown instanceof ProblemError) return thrown.problem;
  if (!(thrown instanceof Refused)) return KNOWN.get((thrown as Error | undefined)?.name) ?? 'unexpected';
  if (thrown.status === 429) return 'busy';
  return KNOWN.get(thrown.code) ?? (thrown.status > 500 ? 'no_quorum' : 'unexpected');
}
