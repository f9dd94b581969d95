import { createHmac, randomBytes } from 'node:crypto';
import { CallSession } from './call-session';

it.each([0, 100, 10_000])("the tag of a call with %i bytes is OpenSSL's HMAC-SHA-256", (length) => {
  const secret = randomBytes(32);
  const payload = randomBytes(length);
  const hmac = createHmac('sha256', secret).update('1 subject\n').update(payload).digest();
  expect(new CallSession(secret).next('subject', payload)).toEqual([1, hmac.toString('base64url', 0, 16)]);
});
