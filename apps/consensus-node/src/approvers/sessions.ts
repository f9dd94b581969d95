import { randomBytes } from 'node:crypto';
import { type AnswerOf, ApiError } from '@concordat/api';
import { TaggedTokens } from '@concordat/crypto';
import { type Access, bearerOf, type Caller } from '@concordat/service';
import { type MemberAccess } from '../access/member-access';
import { type TimePort } from '../member/member-port';

export const SESSION_MS = 30 * 60_000;

/** Tokens that are valid for a fixed time, and only in this process. Creating one stores nothing. */
export class ExpiringTokens {
  private readonly tokens = new TaggedTokens(randomBytes(32), []);

  constructor(
    private readonly clock: TimePort,
    private readonly lifeMs: number,
  ) {}

  create(value: string): string {
    return this.tokens.create([value, String(Math.floor(this.clock.monotonicMs()) + this.lifeMs)]);
  }

  /** Returns the value, or undefined if the token is invalid or has expired. */
  verify(token: string): string | undefined {
    const [value, untilMs] = this.tokens.verify(token) ?? [];
    return this.clock.monotonicMs() < Number(untilMs) ? value : undefined;
  }
}

/** Authenticates the approvers who have signed in (Spec §13.7). Both methods throw ApiErrors. */
export class Sessions implements Access {
  private readonly tokens: ExpiringTokens;

  constructor(
    clock: TimePort,
    private readonly access: Pick<MemberAccess, 'byPasskey'>,
  ) {
    this.tokens = new ExpiringTokens(clock, SESSION_MS);
  }

  start(id: string): AnswerOf<'sign_in'> {
    const { name } = this.access.byPasskey(id);
    return { id, name, session: this.tokens.create(id), expires_in_ms: SESSION_MS };
  }

  who(authorization: string | undefined): Caller {
    const id = this.tokens.verify(bearerOf(authorization) ?? '');
    if (id !== undefined) return this.access.byPasskey(id);
    throw new ApiError(401, 'SESSION_ENDED', 'the session is missing or has ended: sign in with your passkey');
  }
}
