import { randomBytes } from 'node:crypto';
import { type AnswerOf, ApiError, type InputOf } from '@concordat/api';
import { type Invitation, nativeHash, TaggedTokens, verifyInvitation } from '@concordat/crypto';
import { errorMessage, fromBase64Url } from '@concordat/protocol';
import {
  type AdmitClient,
  admittedId,
  fullName,
  type InvitedAdmission,
  type PasskeyCredential,
  passkeyScheme,
  relyingPartyOf,
} from '@concordat/shared-state';
import { orderState } from '../api/order-state';
import { type SwarmIdentity } from '../identity/read-swarm';
import { type OrderingPort } from '../member/member-port';
import { challengeOf, challengeTokenIn, createLabel, createUserHandle, invalidPasskey, PROMPT_MS } from './ceremony';

/** How long the repetition of a successful enrolment starts a session. */
export const REPEAT_MS = 10 * 60_000;

/** The last enrolment that this process has submitted for a name. */
interface Attempt {
  readonly id: string;
  /** Only the browser that created the passkey knows its challenge. */
  readonly challenge: string;
  readonly untilMs: number;
  /** Set while the admission is being ordered. */
  ordering?: Promise<unknown> | undefined;
}

const used = (): ApiError =>
  new ApiError(410, 'INVITATION_USED', 'this invitation has already been used: sign in, or ask for a new invitation');

/** These challenges last as long as their invitation, so a page that stays open can still enrol. */
const challengesOf = (invitation: string): TaggedTokens => new TaggedTokens(Buffer.from(invitation), []);

/** Admits the passkeys of invited approvers (Spec §13.7). All methods reject with ApiErrors. */
export class Enrolment {
  /** Only a valid invitation adds an entry. */
  private readonly attempts = new Map<string, Attempt>();

  constructor(
    private readonly member: OrderingPort,
    private readonly identity: Pick<SwarmIdentity, 'genesis' | 'keys'>,
  ) {}

  async check(request: InputOf<'check_invitation'>): Promise<AnswerOf<'check_invitation'>> {
    const invitation = this.verified(request);
    this.checkUsable(invitation);
    const { ALGORITHM_IDS } = await import('./webauthn');
    const { swarm } = this.identity.genesis;
    const name = this.nameOf(invitation);
    const label = createLabel(name, swarm, this.member.now());
    const options = {
      challenge: challengeOf(challengesOf(request.invitation).create([randomBytes(16).toString('base64url')])),
      rp: { id: relyingPartyOf(request.origin), name: 'Concordat' },
      user: { id: createUserHandle(this.member.swarmId, invitation.name), name: label, displayName: label },
      pubKeyCredParams: ALGORITHM_IDS.map((alg) => ({ type: 'public-key', alg })),
      authenticatorSelection: { residentKey: 'required', requireResidentKey: true, userVerification: 'required' },
      attestation: 'none',
      timeout: PROMPT_MS,
    };
    return { name, swarm, options };
  }

  /** Returns the client id of the admitted passkey. */
  async enrol(request: InputOf<'enrol_passkey'>): Promise<string> {
    const { member } = this;
    const invitation = this.verified(request);
    const challenge = challengeTokenIn(request.credential.response);
    // Decoding a credential can be slow, so an invitation that has ended must not cause it.
    if (this.repeatable(invitation, challenge) === undefined) this.checkUsable(invitation);
    const admission: AdmitClient = {
      ...(await this.credentialIn(request, challenge)),
      ...this.termsOf(invitation),
      op: 'admit_client',
      role: 'restricted',
    };
    const attempt = this.attemptFor(invitation, admittedId(nativeHash, admission), challenge);
    if (member.shared.view.clients.get(attempt.id)?.name === invitation.name) return attempt.id;
    this.checkUsable(invitation);
    attempt.ordering ??= orderState(member, 'admit_client', { ...admission }).finally(
      () => (attempt.ordering = undefined),
    );
    await attempt.ordering.catch((thrown: unknown) => {
      this.checkNotWithdrawn(invitation);
      throw thrown instanceof ApiError && thrown.code === 'CONFLICT' ? used() : thrown;
    });
    return attempt.id;
  }

  /**
   * A registration has no signature, so the holder of an invitation can make one for any public key. Only the request
   * that admits a key, and its repetition, may therefore lead to a session.
   */
  private attemptFor(invitation: Invitation, id: string, challenge: string): Attempt {
    const repeated = this.repeatable(invitation, challenge);
    if (repeated?.id === id) return repeated;
    this.checkUsable(invitation);
    const last = this.attempts.get(invitation.name);
    if (last?.ordering !== undefined)
      throw new ApiError(429, 'OVERLOADED', 'another device is using this invitation: retry in a minute');
    const isSubmitted = last?.id === id && last.challenge !== challenge;
    if (isSubmitted || this.member.shared.view.clients.get(id) !== undefined)
      throw invalidPasskey('this key is already enrolled: create a new passkey');
    const attempt = { id, challenge, untilMs: this.member.monotonicMs() + REPEAT_MS };
    this.attempts.set(invitation.name, attempt);
    return attempt;
  }

  private repeatable({ name }: Invitation, challenge: string): Attempt | undefined {
    const nowMs = this.member.monotonicMs();
    const last = this.attempts.get(name);
    return last !== undefined && nowMs < last.untilMs && last.challenge === challenge ? last : undefined;
  }

  private async credentialIn(request: InputOf<'enrol_passkey'>, challenge: string): Promise<PasskeyCredential> {
    const { load } = this.member;
    if (challengesOf(request.invitation).verify(challenge) === undefined)
      throw invalidPasskey('the passkey was created for another invitation: open the link again');
    const unusable = (reason: string): ApiError =>
      invalidPasskey(`this passkey cannot be used (${reason}): try another device or password manager`);
    const { verifyRegistration } = await load.after(import('./webauthn'));
    const credential = await load
      .after(verifyRegistration(request, challengeOf(challenge)))
      .catch((thrown: unknown) => {
        throw unusable(errorMessage(thrown));
      });
    const { algorithm } = credential.passkey;
    if (passkeyScheme(algorithm).isKey(fromBase64Url(credential.key))) return credential;
    throw unusable(`its key is not valid for ${algorithm}`);
  }

  private verified({ invitation: token, origin }: InputOf<'check_invitation'>): Invitation {
    const { committee, swarmId } = this.member;
    const key = this.identity.keys.in(committee);
    const invitation = key && verifyInvitation({ privateKey: key.privateKey, swarmId, origin }, token);
    if (invitation !== undefined) return invitation;
    throw new ApiError(
      403,
      'INVALID_INVITATION',
      'this invitation is incomplete, or is for another address or member: open the whole link, or ask for a new one',
    );
  }

  private checkUsable(invitation: Invitation): void {
    const { member } = this;
    if ((member.shared.view.clients.get(this.nameOf(invitation))?.revision ?? 0) > invitation.invitedAt) throw used();
    this.checkNotWithdrawn(invitation);
    if (member.now() >= invitation.expiresAtSeconds * 1_000)
      throw new ApiError(410, 'INVITATION_EXPIRED', 'this invitation has expired: ask for a new one');
  }

  private checkNotWithdrawn(invitation: Invitation): void {
    if (this.member.shared.view.clients.isWithdrawn(this.termsOf(invitation)))
      throw new ApiError(410, 'INVITATION_WITHDRAWN', 'this invitation was withdrawn: ask for a new one');
  }

  private termsOf(invitation: Invitation): InvitedAdmission {
    const { name, person } = invitation;
    return {
      party: this.member.nodeId,
      name,
      invited_at: invitation.invitedAt,
      ...(person !== undefined && { person }),
    };
  }

  private nameOf({ name }: Invitation): string {
    return fullName({ party: this.member.nodeId, name });
  }
}
