import { join } from 'node:path';
import { type ErrorBody } from '@concordat/api';
import { createInvitation, type InvitationScope, type KeyPair } from '@concordat/crypto';
import { type AccessPolicy, type ApproverPage } from '@concordat/service';
import {
  type AssertionChanges,
  registrationBy,
  type RegistrationChanges,
  seededSigner,
  signInBy,
  SoftwarePasskey,
} from '@concordat/shared-state/testing';
import { type MemberAccess } from '../access/member-access';
import { approverHandlers } from '../approvers/approver-handlers';
import { Sessions } from '../approvers/sessions';
import { MemberKeys } from '../identity/member-keys';
import { AccessScene } from './access-scene';
import { MEMBER_KEYS } from './fake-member';

export const ORIGIN = 'https://approve.example.com';
export const INVITATION_MS = 3_600_000;
const KEY = MEMBER_KEYS[1] as KeyPair;

/** The fields that tests read from responses. `code` is `OK` or the error's code. */
interface Reply {
  readonly code: string;
  readonly session: string;
  readonly options: { readonly challenge: string; readonly user: { readonly id: string } };
}

export const passkeyOf = (seed: string, signer = seededSigner(seed)): SoftwarePasskey =>
  new SoftwarePasskey('n1', ORIGIN, signer);

/** The fake member n1 with the routes of the approvers' page, and a browser that calls them. */
export class ApproverScene extends AccessScene {
  readonly pageFolder = join(this.directory, '..');
  /** The user handle of the last registration. */
  handle: string | null = null;

  invite(name = 'alice', invitedAt = 0, scope: Partial<InvitationScope> = {}): string {
    const { member } = this;
    const invitation = { name, invitedAt, expiresAtSeconds: Math.floor((member.now() + INVITATION_MS) / 1_000) };
    return createInvitation({ ...KEY, swarmId: member.swarmId, origin: ORIGIN, ...scope }, invitation);
  }

  async ask(path: string, payload?: object, bearer = ''): Promise<Reply> {
    const response = await this.app.inject({
      url: `/api/v1/approver/${path}`,
      headers: { origin: ORIGIN, ...(bearer !== '' && { authorization: `Bearer ${bearer}` }) },
      ...(payload && { method: 'POST', payload }),
    });
    const body = response.json<Reply & Partial<ErrorBody>>();
    return { ...body, code: body.error?.code ?? 'OK' };
  }

  async code(path: string, payload?: object, bearer?: string): Promise<string> {
    return (await this.ask(path, payload, bearer)).code;
  }

  /** Opens an invitation, and returns the request that enrols the passkey. */
  async registration(
    passkey: SoftwarePasskey,
    invitation = this.invite(),
    changes?: RegistrationChanges,
  ): Promise<object> {
    const { options } = await this.ask('invitation', { invitation, origin: ORIGIN });
    this.handle = options.user.id;
    return { invitation, origin: ORIGIN, credential: registrationBy(passkey, options.challenge, changes) };
  }

  /** Returns a request that signs in. */
  async assertion(passkey: SoftwarePasskey, changes?: AssertionChanges): Promise<object> {
    const { options } = await this.ask('challenge', {});
    return { credential: signInBy(passkey, options.challenge, this.handle, changes) };
  }

  protected override readonly approvers = (accessPolicy: AccessPolicy, access: MemberAccess): ApproverPage => {
    const { member } = this;
    const sessions = new Sessions(member, access);
    accessPolicy.sessions = sessions;
    const identity = {
      genesis: member.genesis,
      keys: new MemberKeys(member.nodeId, { scheme: 'ed25519', ...KEY }, ''),
    };
    return { handlers: approverHandlers({ member, identity, access, sessions }), folder: this.pageFolder };
  };
}
