import { createHmac, timingSafeEqual } from 'node:crypto';

const TAG_BYTES = 16;

/** Creates and verifies tokens that need no storage: public fields after an HMAC tag, joined by dots (Spec §13.7). */
export class TaggedTokens {
  constructor(
    private readonly secret: Uint8Array,
    /** The purpose, and other values that the tag covers but the token omits. */
    private readonly context: readonly string[],
  ) {}

  /** No field may contain a dot. */
  create(fields: readonly string[]): string {
    const tag = createHmac('sha256', this.secret)
      .update(JSON.stringify([this.context, fields]))
      .digest();
    return [tag.toString('base64url', 0, TAG_BYTES), ...fields].join('.');
  }

  /** Returns the fields, or undefined unless the token was created with this secret and context. */
  verify(token: string): readonly string[] | undefined {
    const fields = token.split('.').slice(1);
    const given = Buffer.from(token);
    const expected = Buffer.from(this.create(fields));
    return given.length === expected.length && timingSafeEqual(given, expected) ? fields : undefined;
  }
}
