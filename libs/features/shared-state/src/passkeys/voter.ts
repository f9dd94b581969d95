import type { ClientAccess } from '../clients/client-access';
import type { ClientParts } from '../clients/client-parts';
import type { Caller } from '../namespaces';
import { fail, type Failure } from '../results';
import { assertionProblem } from './assertion';
import { voteChallenge } from './challenge';
import type { PasskeyVote } from './types';

/** The work that verifying an assertion counts toward the work limits, in tree steps. */
const ASSERTION_STEPS = 10_000;

/** Verifies a vote's assertion, marks it as used, and returns the passkey as the vote's caller (Spec §18.2). */
export function passkeyVoter(
  { parts, access }: { readonly parts: ClientParts; readonly access: ClientAccess },
  vote: PasskeyVote,
  time: number,
): Caller | Failure {
  const { registry, store } = parts;
  const { hash, swarmId } = parts.basis();
  const client = registry.byId(vote.voter);
  if (client?.passkey === undefined) return fail('NOT_PERMITTED', 'not_passkey', { id: vote.voter });
  const ended = access.refusal(client.id, true, time);
  if (ended !== undefined) return ended;
  if (vote.revision < client.revision || vote.revision > store.revision)
    return fail('STALE_APPROVAL', 'assertion_stale');
  store.steps += ASSERTION_STEPS;
  const credential = { key: client.key, passkey: client.passkey };
  const problem = assertionProblem(hash, credential, voteChallenge(hash, swarmId, vote), vote.assertion);
  if (problem !== undefined) return fail('NOT_PERMITTED', problem);
  // The record's new revision invalidates the assertion, even if the vote fails. Otherwise a reader of the log could
  // repeat a vote that failed during a halt, after the approver was told that it did not count.
  registry.write(client);
  return access.describe({ id: client.id, isOperator: false }, undefined);
}
