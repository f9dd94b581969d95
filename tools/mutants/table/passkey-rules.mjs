import { patch, test } from './build.mjs';

/** Mutants of the members' rules for passkeys, and for approvers with several keys. */
export const PASSKEY_RULES = [
  {
    name: 'passkey-challenge-omits-voter',
    section: '18.2',
    rule: "A vote's challenge covers its voter.",
    patches: [
      patch(
        'shared-state/passkeys/challenge',
        '[voter, revision, ticket, digest, cost, approve, reason]',
        '[revision, ticket, digest, cost, approve, reason]',
      ),
    ],
    killers: [test('shared-state/passkeys/voter', 'is rejected if the passkey signed another value of voter')],
  },
  {
    name: 'passkey-challenge-omits-revision',
    section: '18.2',
    rule: "A vote's challenge covers its revision.",
    patches: [
      patch(
        'shared-state/passkeys/challenge',
        '[voter, revision, ticket, digest, cost, approve, reason]',
        '[voter, ticket, digest, cost, approve, reason]',
      ),
    ],
    killers: [test('shared-state/passkeys/voter', 'is rejected if the passkey signed another value of revision')],
  },
  {
    name: 'passkey-challenge-omits-ticket',
    section: '18.2',
    rule: "A vote's challenge covers its ticket.",
    patches: [
      patch(
        'shared-state/passkeys/challenge',
        '[voter, revision, ticket, digest, cost, approve, reason]',
        '[voter, revision, digest, cost, approve, reason]',
      ),
    ],
    killers: [test('shared-state/passkeys/voter', 'is rejected if the passkey signed another value of ticket')],
  },
  {
    name: 'passkey-challenge-omits-digest',
    section: '18.2',
    rule: "A vote's challenge covers its digest.",
    patches: [
      patch(
        'shared-state/passkeys/challenge',
        '[voter, revision, ticket, digest, cost, approve, reason]',
        '[voter, revision, ticket, cost, approve, reason]',
      ),
    ],
    killers: [test('shared-state/passkeys/voter', 'is rejected if the passkey signed another value of digest')],
  },
  {
    name: 'passkey-challenge-omits-cost',
    section: '18.2',
    rule: "A vote's challenge covers its cost.",
    patches: [
      patch(
        'shared-state/passkeys/challenge',
        '[voter, revision, ticket, digest, cost, approve, reason]',
        '[voter, revision, ticket, digest, approve, reason]',
      ),
    ],
    killers: [test('shared-state/passkeys/voter', 'is rejected if the passkey signed another value of cost_max')],
  },
  {
    name: 'passkey-challenge-omits-verdict',
    section: '18.2',
    rule: "A vote's challenge covers its verdict.",
    patches: [
      patch(
        'shared-state/passkeys/challenge',
        '[voter, revision, ticket, digest, cost, approve, reason]',
        '[voter, revision, ticket, digest, cost, reason]',
      ),
    ],
    killers: [test('shared-state/passkeys/voter', 'is rejected if the passkey signed another value of approve')],
  },
  {
    name: 'passkey-challenge-omits-reason',
    section: '18.2',
    rule: "A vote's challenge covers its reason.",
    patches: [
      patch(
        'shared-state/passkeys/challenge',
        '[voter, revision, ticket, digest, cost, approve, reason]',
        '[voter, revision, ticket, digest, cost, approve]',
      ),
    ],
    killers: [test('shared-state/passkeys/voter', 'is rejected if the passkey signed another value of reason')],
  },
  {
    name: 'passkey-challenge-omits-swarm',
    section: '18.2',
    rule: "A vote's challenge covers the swarm id.",
    patches: [patch('shared-state/passkeys/challenge', 'digestBytes(swarmId), ', '')],
    killers: [test('shared-state/passkeys/voter', 'is rejected if the passkey signed for another swarm')],
  },
  {
    name: 'passkey-any-origin',
    section: '18.2',
    rule: "An assertion names the passkey's origin.",
    patches: [patch('shared-state/passkeys/assertion', "data['origin'] !== origin || ", '')],
    killers: [test('shared-state/passkeys/voter', 'is rejected with another origin')],
  },
  {
    name: 'passkey-in-frame',
    section: '18.2',
    rule: 'An assertion from a frame of another origin is invalid.',
    patches: [patch('shared-state/passkeys/assertion', ' || isFramed', '')],
    killers: [test('shared-state/passkeys/voter', 'is rejected with a frame')],
  },
  {
    name: 'passkey-any-relying-party',
    section: '18.2',
    rule: "An assertion is for the host name of the passkey's origin.",
    patches: [
      patch('shared-state/passkeys/assertion', '!equalBytes(bytes.subarray(0, FLAGS_OFFSET), relyingParty)', 'false'),
    ],
    killers: [test('shared-state/passkeys/voter', 'is rejected with another relying party')],
  },
  {
    name: 'passkey-unverified-user',
    section: '18.2',
    rule: 'An assertion requires user verification.',
    patches: [patch('shared-state/passkeys/assertion', " && has('verified')", '')],
    killers: [test('shared-state/passkeys/voter', 'is rejected with no user verification')],
  },
  {
    name: 'passkey-absent-user',
    section: '18.2',
    rule: 'An assertion requires user presence.',
    patches: [patch('shared-state/passkeys/assertion', "has('present') && ", '')],
    killers: [test('shared-state/passkeys/voter', 'is rejected with no user presence')],
  },
  {
    name: 'passkey-any-type',
    section: '18.2',
    rule: 'A registration is no assertion.',
    patches: [patch('shared-state/passkeys/assertion', " || data['type'] !== 'webauthn.get'", '')],
    killers: [test('shared-state/passkeys/voter', 'is rejected with the type of a registration')],
  },
  {
    name: 'passkey-any-signature',
    section: '18.2',
    rule: "Members verify an assertion's signature.",
    patches: [patch('shared-state/passkeys/assertion', 'return isSigned ?', 'return true ?')],
    killers: [test('shared-state/passkeys/voter', 'is rejected if another key signed it')],
  },
  {
    name: 'passkey-any-rsa-signature',
    section: '18.1',
    rule: "An RSA signature encodes the message's digest.",
    patches: [patch('shared-state/passkeys/signatures', ') === BigInt(', ') <= 2n * BigInt(')],
    killers: [test('shared-state/passkeys/assertion')],
  },
  {
    name: 'passkey-replayed',
    section: '18.2',
    rule: 'An assertion works once.',
    patches: [patch('shared-state/passkeys/voter', 'vote.revision < client.revision || ', '')],
    killers: [test('shared-state/passkeys/voter', 'is rejected when it is replayed')],
  },
  {
    name: 'passkey-use-not-recorded',
    section: '18.2',
    rule: 'A vote that fails also uses up its assertion.',
    patches: [patch('shared-state/passkeys/voter', 'registry.write(client);', '')],
    killers: [test('shared-state/passkeys/voter', 'cannot be replayed after the halt that made it fail')],
  },
  {
    name: 'passkey-future-revision',
    section: '18.2',
    rule: 'An assertion cannot name a future revision.',
    patches: [patch('shared-state/passkeys/voter', ' || vote.revision > store.revision', '')],
    killers: [
      test('shared-state/passkeys/voter', 'is rejected for a future revision, which would stay valid after its use'),
    ],
  },
  {
    name: 'passkey-revoked',
    section: '18.2',
    rule: 'A revoked passkey cannot vote.',
    patches: [patch('shared-state/passkeys/voter', 'if (ended !== undefined) return ended;', '')],
    killers: [test('shared-state/passkeys/voter', 'is rejected if the passkey has the status revoked')],
  },
  {
    name: 'passkey-unmetered',
    section: '18.2',
    rule: 'Verifying an assertion counts toward the work limits.',
    patches: [patch('shared-state/passkeys/voter', 'store.steps += ASSERTION_STEPS;', '')],
    killers: [
      test('shared-state/passkeys/voter', 'counts toward the work limit, and succeeds again in the next batch'),
    ],
  },
  {
    name: 'passkey-vote-unscoped',
    section: '18.2',
    rule: "A passkey's vote executes in the passkey's scope.",
    patches: [
      patch(
        'shared-state/passkeys/voter',
        'access.describe({ id: client.id, isOperator: false }, undefined)',
        '{ id: client.id, isOperator: false }',
      ),
    ],
    killers: [test('shared-state/passkeys/voter', 'reveals no ticket of a policy that does not list the passkey')],
  },
  {
    name: 'passkey-invitation-reused',
    section: '18.1',
    rule: 'An invitation works once.',
    patches: [patch('shared-state/clients/admissions', 'this.endedInvitation(request) ??', '')],
    killers: [test('shared-state/passkeys/voter', 'uses up its invitation, even after a revocation')],
  },
  {
    name: 'passkey-id-omits-origin',
    section: '18.1',
    rule: "A passkey's id covers its origin.",
    patches: [patch('shared-state/passkeys/identity', 'passkey.origin, ', '')],
    killers: [test('shared-state/passkeys/voter', 'cannot change the origin of a listed passkey')],
  },
  {
    name: 'passkey-id-omits-party',
    section: '18.1',
    rule: "A passkey's id covers its party.",
    patches: [patch('shared-state/passkeys/identity', '[party, ', '[')],
    killers: [
      test('shared-state/passkeys/voter', 'cannot be prevented by another party that admits the same key first'),
    ],
  },
  {
    name: 'passkey-any-role',
    section: '18.1',
    rule: 'A passkey is a restricted client.',
    patches: [patch('shared-state/clients/admissions', "role !== 'restricted'", 'false')],
    killers: [test('shared-state/passkeys/voter', 'requires the role restricted')],
  },
  {
    name: 'passkey-reads-open-policies',
    section: '18.1',
    rule: 'A passkey reads only the policies that list it.',
    patches: [patch('shared-state/scopes/restricted-scope', '!this.isPasskey && ', '')],
    killers: [test('shared-state/passkeys/voter', 'reveals no policy or budget until the operators list the passkey')],
  },
  {
    name: 'approver-votes-per-key',
    section: '18.3',
    rule: 'An approver has one vote.',
    patches: [
      patch('shared-state/tickets/lifecycle', 'vote.voter === voter', '(vote.key ?? vote.voter) === caller.id'),
    ],
    killers: [test('shared-state/tickets/voter')],
  },
  {
    name: 'approver-removed-key-votes',
    section: '18.3',
    rule: 'The current policy assigns the keys.',
    patches: [
      patch(
        'shared-state/tickets/voter',
        'approverWithKey(policy, key)',
        '(approverWithKey(policy, key) ?? approverWithKey(recorded, key))',
      ),
    ],
    killers: [test('shared-state/tickets/voter')],
  },
  {
    name: 'approver-second-key-own-ticket',
    section: '18.3',
    rule: 'No key of a requester votes on its ticket.',
    patches: [patch('shared-state/tickets/voter', 'if (isOwn(ticket.requester))', 'if (false)')],
    killers: [test('shared-state/tickets/voter')],
  },
  {
    name: 'approver-moved-key-votes-twice',
    section: '18.3',
    rule: 'A key votes once, even if it moves to another approver.',
    patches: [patch('shared-state/tickets/voter', ' || isOwn(used)', '')],
    killers: [test('shared-state/tickets/voter')],
  },
  {
    name: 'approver-merged-votes-twice',
    section: '18.3',
    rule: 'Merged approvers have one vote.',
    patches: [patch('shared-state/tickets/voter', 'isOwn(voter) || ', '')],
    killers: [test('shared-state/tickets/voter')],
  },
  {
    name: 'approver-halt-misses-second-key',
    section: '18.3',
    rule: 'A halt of an approver covers all keys.',
    patches: [patch('shared-state/tickets/lifecycle', '[voter, caller.id]', '[caller.id]')],
    killers: [test('shared-state/tickets/voter')],
  },
  {
    name: 'approver-key-shared',
    section: '18.3',
    rule: 'A key belongs to one approver.',
    patches: [patch('shared-state/tickets/policies', 'shared !== undefined', 'false')],
    killers: [test('shared-state/tickets/voter')],
  },
];
