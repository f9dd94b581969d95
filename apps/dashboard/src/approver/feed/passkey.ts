import type { AnswerOf } from '@concordat/api';
import { fromBase64Url, portableHash, toBase64Url } from '@concordat/protocol';
import { assertionProblem, fullName, type PasskeyAssertion } from '@concordat/shared-state';
import {
  type AuthenticationResponseJSON,
  type PublicKeyCredentialCreationOptionsJSON,
  type RegistrationResponseJSON,
  startAuthentication,
  startRegistration,
} from '@simplewebauthn/browser';
import { createdPasskeyId } from '../model/credential';
import { ProblemError } from '../model/problems';
import { serverWith } from './server';
import { openSession, type Session } from './session';

// Safari may refuse a prompt that does not directly follow a tap. Nothing here waits for the network before its prompt.

const VOTE_CHALLENGE_BYTES = 32;

/** A credential that the device has stored, and that the swarm may not know yet. */
export interface CreatedPasskey {
  readonly name: string;
  readonly userHandle: string;
  readonly credential: RegistrationResponseJSON;
}

const assertionOf = ({ response }: AuthenticationResponseJSON): PasskeyAssertion => ({
  authenticator_data: response.authenticatorData,
  client_data: response.clientDataJSON,
  signature: response.signature,
});

export async function createPasskey({ name, options }: AnswerOf<'check_invitation'>): Promise<CreatedPasskey> {
  const optionsJSON = options as PublicKeyCredentialCreationOptionsJSON;
  return { name, userHandle: optionsJSON.user.id, credential: await startRegistration({ optionsJSON }) };
}

/** Uses the invitation. It may be repeated with the same passkey after a lost response. */
export async function enrol(invitation: string, { name, userHandle, credential }: CreatedPasskey): Promise<Session> {
  const { origin } = location;
  const id = createdPasskeyId(credential.response.attestationObject, name.slice(0, name.lastIndexOf('/')), origin);
  const answer = await serverWith()('enrol_passkey', { invitation, origin, credential });
  if (answer.id !== id) throw new ProblemError('unverified');
  return openSession(serverWith(answer.session), { id, name, userHandle, credentialId: credential.id });
}

export async function signIn({ options }: AnswerOf<'begin_sign_in'>): Promise<Session> {
  const challenge = fromBase64Url(options.challenge);
  // Otherwise the server could obtain a vote from a person who only wants to sign in.
  if (challenge.length === VOTE_CHALLENGE_BYTES) throw new ProblemError('unverified');
  // WebAuthn has a default for `rpId`, but some password managers find no passkey without it.
  const credential = await startAuthentication({ optionsJSON: { ...options, rpId: location.hostname } });
  const { id, name, session: token } = await serverWith()('sign_in', { credential });
  const userHandle = credential.response.userHandle ?? '';
  const session = await openSession(serverWith(token), { id, name, userHandle, credentialId: credential.id });
  // The page shows the code of this id, so the id must belong to the passkey that has just signed.
  const [client] = (await session.read({ op: 'get_clients', clients: [id] })).clients;
  if (client?.passkey === undefined) throw new ProblemError('unverified');
  const { key, passkey } = client;
  const problem = assertionProblem(portableHash, { key, passkey }, challenge, assertionOf(credential));
  if (problem !== undefined) throw new ProblemError('unverified');
  return { ...session, name: fullName(client) };
}

/** Prompts for the session's passkey. */
export async function signChallenge({ credentialId }: Session, challenge: Uint8Array): Promise<PasskeyAssertion> {
  const credential = await startAuthentication({
    optionsJSON: {
      challenge: toBase64Url(challenge),
      rpId: location.hostname,
      allowCredentials: [{ id: credentialId, type: 'public-key' }],
      userVerification: 'required',
    },
  });
  return assertionOf(credential);
}
