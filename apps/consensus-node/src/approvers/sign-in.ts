import { type AnswerOf, ApiError, type InputOf } from '@concordat/api';
import { fullName } from '@concordat/shared-state';
import { type LoadPort, type SharedStatePort } from '../member/member-port';
import { challengeOf, challengeTokenIn, invalidPasskey, nameInUserHandle, PROMPT_MS } from './ceremony';
import { ExpiringTokens } from './sessions';

export const CHALLENGE_MS = 2 * PROMPT_MS;
/** The padding keeps a challenge longer than that of a vote. */
const SERIAL_DIGITS = 16;

const expired = (): ApiError =>
  new ApiError(403, 'CHALLENGE_EXPIRED', 'the sign-in took too long, or was already used: sign in again');

/** One text for all causes, so that it does not tell a stranger which names exist. */
const notAccepted = (): ApiError =>
  invalidPasskey(
    'this passkey is not enrolled at this address, or did not verify its user: choose another passkey, or ask for a new invitation',
  );

/** Verifies that a caller has a passkey of this member's party (Spec §13.7). */
export class SignIn {
  private readonly challenges: ExpiringTokens;
  private issued = 0;
  /** The serial number of each name's last accepted challenge. Only a valid signature changes it. */
  private readonly lastUsed = new Map<string, number>();

  constructor(private readonly member: LoadPort & SharedStatePort) {
    this.challenges = new ExpiringTokens(member, CHALLENGE_MS);
  }

  /** The page adds `rpId`, because a member behind a proxy does not know the page's host name. */
  begin(): AnswerOf<'begin_sign_in'> {
    const token = this.challenges.create(String(++this.issued).padStart(SERIAL_DIGITS, '0'));
    const options = { challenge: challengeOf(token), userVerification: 'required', timeout: PROMPT_MS };
    return { options };
  }

  /** Returns the passkey's client id. Rejects with an ApiError. */
  async verify({ credential }: InputOf<'sign_in'>): Promise<string> {
    const { swarmId, nodeId: party, shared, load } = this.member;
    const token = challengeTokenIn(credential.response);
    const serial = this.challenges.verify(token);
    if (serial === undefined) throw expired();
    const name = nameInUserHandle(swarmId, credential.response.userHandle ?? '');
    const client = name === undefined ? undefined : shared.view.clients.get(fullName({ party, name }));
    if (client?.passkey === undefined) throw notAccepted();
    const admitted = { key: client.key, passkey: client.passkey };
    const { verifySignIn } = await load.after(import('./webauthn'));
    const isValid = await load.after(verifySignIn(credential, challengeOf(token), admitted).catch(() => false));
    if (!isValid) throw notAccepted();
    if (Number(serial) <= (this.lastUsed.get(client.name) ?? 0)) throw expired();
    this.lastUsed.set(client.name, Number(serial));
    return client.id;
  }
}
