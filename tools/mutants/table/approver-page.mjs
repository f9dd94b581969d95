import { patch, test } from './build.mjs';

/** Mutants of what the approvers' page verifies, shows and signs. */
export const APPROVER_PAGE = [
  {
    name: 'approver-page-hides-characters',
    section: '18',
    rule: "The approvers' page marks invisible characters.",
    patches: [patch('dashboard/approver/model/shown-value', 'withLineEnds(markedText(text))', 'withLineEnds(text)')],
    killers: [test('dashboard/approver/model/shown-value', 'marks invisible characters in names and values')],
  },
  {
    name: 'approver-page-hides-line-ends',
    section: '18',
    rule: "The approvers' page marks line ends.",
    patches: [patch('dashboard/approver/model/shown-value', 'withLineEnds(markedText(text))', 'markedText(text)')],
    killers: [test('dashboard/approver/model/shown-value', 'distinguishes a line break from a wrapped line')],
  },
  {
    name: 'approver-page-hides-types',
    section: '18',
    rule: "The approvers' page distinguishes a number from a text.",
    patches: [
      patch(
        'dashboard/approver/model/shown-value',
        "{ type: 'number', shown: shownText(String(value)) }",
        'this.string(String(value))',
      ),
    ],
    killers: [test('dashboard/approver/model/shown-value', 'shows different values differently')],
  },
  {
    name: 'approver-page-reorders-fields',
    section: '18',
    rule: "The approvers' page shows fields in the signed order.",
    patches: [patch('dashboard/approver/model/shown-value', '.sort(([a], [b]) => (a < b ? -1 : 1))', '')],
    killers: [test('dashboard/approver/model/shown-value', 'keeps every field in the signed order')],
  },
  {
    name: 'approver-page-buries-fields',
    section: '18',
    rule: "The approvers' page shows short arguments before long texts.",
    patches: [patch('dashboard/approver/model/shown-value', ' && text.length <= SHORT_TEXT.characters', '')],
    killers: [test('dashboard/approver/model/shown-value', 'shows a long text in full after the other fields')],
  },
  {
    name: 'approver-page-omits-values',
    section: '18',
    rule: "The approvers' page shows all values, however many there are.",
    patches: [patch('dashboard/approver/model/shown-value', 'this.text(json)', 'this.text(json.slice(0, VALUES_MAX))')],
    killers: [test('dashboard/approver/model/shown-value', 'omits nothing if there are too many values for rows')],
  },
  {
    name: 'approver-page-trusts-claimed-cost',
    section: '18',
    rule: "The approvers' page marks an amount that is only claimed.",
    patches: [patch('dashboard/approver/model/wording', 'source === undefined', 'false')],
    killers: [test('dashboard/approver/model/wording', 'distinguishes a claimed amount from one that members derived')],
  },
  {
    name: 'approver-page-trusts-reads',
    section: '18',
    rule: "The approvers' page accepts only results that a quorum has signed.",
    patches: [
      patch(
        'dashboard/approver/feed/session',
        'verifyReadResponse(basis, question, response)?.[0]',
        'response.results[0]',
      ),
    ],
    killers: [test('dashboard/approver/feed/passkey', 'rejects a read without the signatures of a quorum')],
  },
  {
    name: 'approver-page-trusts-genesis',
    section: '18',
    rule: "The approvers' page compares the genesis with the user handle.",
    patches: [patch('dashboard/approver/feed/session', '!isHandleOf(swarmId, identity.userHandle)', 'false')],
    killers: [test('dashboard/approver/feed/passkey', 'rejects the genesis of another swarm')],
  },
  {
    name: 'approver-page-trusts-enrolment',
    section: '18',
    rule: "The approvers' page computes the id of a new passkey itself.",
    patches: [patch('dashboard/approver/feed/passkey', 'answer.id !== id', 'false')],
    killers: [test('dashboard/approver/feed/passkey', 'fails if the server has admitted another key')],
  },
  {
    name: 'approver-page-shows-other-code',
    section: '18',
    rule: "The approvers' page shows only the code of the passkey that signed in.",
    patches: [patch('dashboard/approver/feed/passkey', 'problem !== undefined', 'false')],
    killers: [test('dashboard/approver/feed/passkey', 'rejects the id of another passkey')],
  },
  {
    name: 'approver-page-votes-at-sign-in',
    section: '18',
    rule: "The approvers' page never signs the challenge of a vote to sign in.",
    patches: [patch('dashboard/approver/feed/passkey', 'challenge.length === VOTE_CHALLENGE_BYTES', 'false')],
    killers: [test('dashboard/approver/feed/passkey', 'rejects a challenge that could be a vote')],
  },
  {
    name: 'approver-page-trusts-arguments',
    section: '18',
    rule: "The approvers' page checks arguments against the digest.",
    patches: [patch('dashboard/approver/feed/review', 'digestOf(ticket, json) !== ticket.digest', 'false')],
    killers: [
      test('dashboard/approver/feed/review', 'loads all parts of large arguments, and rejects those of another ticket'),
    ],
  },
  {
    name: 'approver-page-misses-equal-action',
    section: '18',
    rule: "The approvers' page finds equal actions itself.",
    patches: [patch('dashboard/approver/feed/equal', 'other.digest === digest', 'false')],
    killers: [
      test(
        'dashboard/approver/feed/review',
        'finds equal actions without a remark in protocol 4, except for those without an effect',
      ),
    ],
  },
  {
    name: 'approver-page-searches-recent-tickets',
    section: '18',
    rule: "From protocol 5 on, the approvers' page has the members find equal actions.",
    patches: [patch('dashboard/approver/feed/equal', 'session.protocol() < 5', 'true')],
    killers: [
      test(
        'dashboard/approver/feed/review',
        'finds a run that has shrunk, and a similar one that is unsure, without listing tickets',
      ),
    ],
  },
  {
    name: 'approver-page-hides-cut-off',
    section: '18',
    rule: "The approvers' page reports an incomplete search.",
    patches: [patch('dashboard/approver/feed/reads', 'isCutOff: true', 'isCutOff: false')],
    killers: [test('dashboard/approver/feed/review', 'reports that the search for equal actions was cut off')],
  },
  {
    name: 'approver-page-shows-newer-policy',
    section: '18',
    rule: "The approvers' page shows the ticket's own policy version.",
    patches: [patch('dashboard/approver/feed/reads', ' && policy.version === version', '')],
    killers: [test('dashboard/approver/feed/review', 'keeps the policy version under which it was requested')],
  },
  {
    name: 'approver-page-signs-unseen-digest',
    section: '18',
    rule: "The approvers' page signs the digest of what it displays.",
    patches: [patch('dashboard/approver/feed/vote', 'digestOf(ticket, json)', 'ticket.digest')],
    killers: [test('dashboard/approver/feed/vote', 'signs the displayed arguments')],
  },
  {
    name: 'approver-page-approves-secrets',
    section: '18',
    rule: "The approvers' page does not approve arguments that it cannot show.",
    patches: [patch('dashboard/approver/feed/vote', 'json !== undefined', 'true')],
    killers: [test('dashboard/approver/feed/vote', 'can only reject secret arguments')],
  },
  {
    name: 'approver-page-trusts-vote-response',
    section: '18',
    rule: "The approvers' page confirms a vote only by a verified read.",
    patches: [patch('dashboard/approver/feed/vote', 'refusal === undefined || ', '')],
    killers: [test('dashboard/approver/feed/vote', 'is not confirmed by the response of the server')],
  },
  {
    name: 'approver-page-buries-urgent-tickets',
    section: '18',
    rule: "The approvers' page starts with the tickets that expire first.",
    patches: [patch('dashboard/approver/feed/inbox', 'a.expires_at - b.expires_at || ', '')],
    killers: [
      test(
        'dashboard/approver/feed/inbox',
        'counts all waiting tickets, starts with those that expire first, and reports an incomplete search',
      ),
    ],
  },
  {
    name: 'approver-page-loses-votes',
    section: '18',
    rule: "From protocol 5 on, other tickets do not hide an approver's votes.",
    patches: [patch('dashboard/approver/feed/inbox', 'session.protocol() < 5', 'true')],
    killers: [
      test(
        'dashboard/approver/feed/inbox',
        'finds a vote behind other tickets, which takes further steps in protocol 4',
      ),
    ],
  },
  {
    name: 'approver-page-hides-revocation',
    section: '18',
    rule: "The approvers' page reports a revoked requester.",
    patches: [patch('dashboard/approver/feed/participants', 'statusOf(requester)', "'active'")],
    killers: [
      test(
        'dashboard/approver/feed/review',
        'is reported once it is revoked, and after it has continued with a new key',
      ),
    ],
  },
  {
    name: 'approver-page-hides-replaced-key',
    section: '18',
    rule: "The approvers' page reports a request of a replaced key.",
    patches: [patch('dashboard/approver/feed/participants', "'replaced'", 'status')],
    killers: [
      test(
        'dashboard/approver/feed/review',
        'is reported once it is revoked, and after it has continued with a new key',
      ),
    ],
  },
  {
    name: 'approver-page-counts-on-revoked-approver',
    section: '18',
    rule: 'The note beside Reject counts only approvers who can vote.',
    patches: [patch('dashboard/approver/model/rejection', 'others.filter(canVote)', 'others')],
    killers: [test('dashboard/approver/feed/review', 'does not count on an approver who was revoked or has rejected')],
  },
  {
    name: 'voted-tickets-shrink-first',
    section: '15.11',
    rule: 'Tickets with votes are the last to shrink early.',
    patches: [patch('shared-state/retention/retention', 'Number(votes.length > 0)', '0')],
    killers: [test('shared-state/tickets/vote-index', 'shrink early only after the tickets without votes')],
  },
  {
    name: 'vote-index-keeps-deleted-tickets',
    section: '15.11',
    rule: 'A deleted ticket leaves the index of voters.',
    patches: [patch('shared-state/tickets/ticket-registry', 'this.votes.remove(ticket, account);', '')],
    killers: [test('shared-state/tickets/vote-index', 'leave the index with their deletion')],
  },
];
