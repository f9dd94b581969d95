import { ApiError } from '@concordat/api';
import { type BusReply, BusRequestError, PayloadTooLargeError } from '@concordat/nats';
import { asciiBytes, toBase64Url } from '@concordat/protocol';
import { askValidator } from './ask-validator';

const json = (value: unknown): Uint8Array => asciiBytes(JSON.stringify(value));

describe("a member's request to the external validation service (validator)", () => {
  const sent: [subject: string, payload: string][] = [];
  let reply: BusReply | Error = { bytes: json({ verdict: 'valid' }) };
  const ask = askValidator(
    {
      request(subject, bytes) {
        sent.push([subject, Buffer.from(bytes).toString()]);
        return reply instanceof Error ? Promise.reject(reply) : Promise.resolve(reply);
      },
    },
    'fake',
  );

  it('is sent on a separate NATS subject for evidence, messages and certificates, with base64url data decoded to bytes', async () => {
    const proof = toBase64Url(asciiBytes('proof'));
    expect(await ask('evidence', { proof, id: 'x' })).toEqual({ verdict: 'valid' });
    await ask('message', { message: '*' });
    await ask('certificate', { format: 'x' });
    expect(sent).toEqual([
      ['bft.fake.api.validate.evidence', 'proof'],
      ['bft.fake.api.validate.message', '{"message":"*"}'],
      ['bft.fake.api.validate.certificate', '{"format":"x"}'],
    ]);
  });

  const refused = { error: { code: 'INVALID_FIELD', message: 'message is missing', details: [] } };
  it.each([
    [
      "with the validator's error when the validator rejects it",
      { bytes: json(refused), error: { status: 400, message: '' } },
      400,
      'INVALID_FIELD',
    ],
    ['when there is no validator', new BusRequestError('no_responders', 'nobody'), 503, 'NO_VALIDATOR'],
    ['when it is too large for the broker', new PayloadTooLargeError(2, 1), 413, 'PAYLOAD_TOO_LARGE'],
  ])('fails %s', async (_, given, status, code) => {
    reply = given;
    const failure = await ask('message', {}).catch((thrown: unknown) => thrown);
    expect(failure).toBeInstanceOf(ApiError);
    expect(failure).toMatchObject({ status, code });
  });
});
