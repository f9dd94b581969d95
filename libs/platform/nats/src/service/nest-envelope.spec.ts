import { readNestEnvelope } from './nest-envelope';

function read(text: string | Uint8Array) {
  const envelope = readNestEnvelope(typeof text === 'string' ? new TextEncoder().encode(text) : text);
  return envelope && { id: envelope.id, data: Buffer.from(envelope.data).toString() };
}

describe("Nest's envelope", () => {
  it.each([
    ['send', '{"pattern":"p","data":{"a":1},"id":"7"}', { id: '7', data: '{"a":1}' }],
    ['emit', '{"pattern":"p","data":{"a":1}}', { id: undefined, data: '{"a":1}' }],
    ['a record without data', '{"pattern":"p","id":"7"}', { id: '7', data: '' }],
    ['fields in another order', '{"id":"7","data":[],"pattern":"p"}', { id: '7', data: '[]' }],
    [
      'a value whose exact text matters',
      '{"pattern":"p","data":{"value": 1700000000000000003, "é":1.0}}',
      { id: undefined, data: '{"value": 1700000000000000003, "é":1.0}' },
    ],
  ])('is read from %s', (_, text, expected) => expect(read(text)).toEqual(expected));

  it.each<[string, string | Uint8Array]>([
    ['an empty payload', ''],
    ['a proposal of such an envelope', '{"value":{"pattern":"p","data":{},"id":"7"}}'],
    ['a request with further fields', '{"pattern":"p","data":{},"key":"k"}'],
    ['a pattern that is not text', '{"pattern":1,"data":{}}'],
    ['an id that is not text', '{"pattern":"p","data":{},"id":7}'],
    ['an id that is too long to repeat', `{"pattern":"p","data":{},"id":"${'7'.repeat(129)}"}`],
    ['malformed JSON', '{"pattern":"p","data":'],
    ['invalid UTF-8', Buffer.from('{"pattern":"\xff"}', 'latin1')],
  ])('is not read from %s', (_, text) => expect(read(text)).toBeUndefined());
});
