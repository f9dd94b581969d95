import { retryAfterMs } from '@concordat/tooling';
import { readSigningKey, webhookHeaders } from './webhook-headers';

const keyOf = (secret: string, file?: string) => readSigningKey(file, { setting: () => secret });
const secretOf = (bytes: number): string => `whsec_${Buffer.alloc(bytes, 'key').toString('base64')}`;

describe('webhook signing', () => {
  it('matches the test vector of Standard Webhooks', () => {
    const key = keyOf('whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw');
    expect(webhookHeaders('msg_p5jXN8AQM9LWM0D4loKWxJek', '{"test": 2432232314}', key, 1_614_265_330_999)).toEqual({
      'webhook-id': 'msg_p5jXN8AQM9LWM0D4loKWxJek',
      'webhook-timestamp': '1614265330',
      'webhook-signature': 'v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=',
    });
  });

  it('accepts a secret of the maximum size, 64 bytes', () => {
    expect(keyOf(`${secretOf(64)}\r\n`)?.symmetricKeySize).toBe(64);
  });

  it.each([secretOf(23), secretOf(65), `${secretOf(33)}!`])(
    'rejects an invalid secret without quoting it (%#)',
    (secret) => {
      expect(() => keyOf(secret)).toThrow(/^(?!.*a2V5).*24 to 64 bytes/);
    },
  );

  it('does not quote a secret that was passed as a file name', () => {
    expect(() => keyOf('', secretOf(32))).toThrow(/^(?!.*a2V5).*needs a file/);
  });
});

it.each([
  ['120', {}, 120_000],
  ['Sun, 06 Nov 1994 08:49:37 GMT', {}, 37_000],
  ['Sunday, 06-Nov-94 08:49:37 GMT', {}, 37_000],
  ['Sun Nov  6 08:49:37 1994', {}, 37_000],
  ['Sun, 06 Nov 1994 07:00:05 GMT', { date: 'Sun, 06 Nov 1994 07:00:00 GMT' }, 5_000],
  ['Sun, 06 Nov 1994 07:00:05 GMT', {}, 0],
  ['-5', {}, 0],
  ['soon', {}, 0],
])(
  'a webhook response with "Retry-After: %s" and the other headers %j delays the retry by %i ms',
  (value, more, delayMs) => {
    expect(retryAfterMs(new Headers({ 'retry-after': value, ...more }), Date.UTC(1994, 10, 6, 8, 49))).toBe(delayMs);
  },
);
