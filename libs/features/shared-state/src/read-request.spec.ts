import { utf8Bytes } from '@concordat/protocol';
import { encodeStateRequest, validateRequest, readStateRequest } from './index';
import { fixedSentence } from './failures/fixed-sentences';

const put = { op: 'put', key: 'a', value: '' };

describe('a request to the store of keys, locks and tickets', () => {
  it.each<[unknown, string]>([
    [null, 'request: must be an object'],
    [[], 'request: must be an object'],
    [{ op: 'constructor' }, 'op: must be one of get, list'],
    [{ op: 'get' }, 'key: is required'],
    [{ ...put, key: '' }, 'key: must be text of one character at least'],
    [{ ...put, key: 'a\0' }, 'key: must be text without control characters'],
    [{ ...put, key: 'a\u009b' }, 'key: must be text without control characters'],
    [{ ...put, key: 'é'.repeat(257) }, 'key: must be text of at most 512 bytes'],
    [{ ...put, value: `${'𝄞'.repeat(16_384)}a` }, 'value: must be text of at most 65536 bytes'],
    [{ ...put, value: 1 }, 'value: must be text'],
    [{ ...put, lease: 0 }, 'lease: must be an integer from 1'],
    [{ ...put, if_revision: 2 ** 53 }, 'if_revision: must be an integer'],
    [{ ...put, error: 'CONFLICT' }, 'error: is not known'],
    [{ ...put, '\u001b[2J': 1 }, 'a field: is not known'],
    [{ ...put, as: { key: 'a=', signature: 'a' } }, 'as.key: must be base64url text'],
    [{ op: 'list', prefix: '', limit: 1001 }, 'limit: must be an integer from 1 to 1000'],
    [{ op: 'list', prefix: '', keys_only: 1 }, 'keys_only: must be true or false'],
    [{ op: 'txn', if: [{ key: 'a' }] }, 'if[0]: must be about one of'],
    [{ op: 'txn', if: [{ key: 'a', value: '', version: 1 }] }, 'if[0]: must be about one of'],
    [{ op: 'txn', if: [{ key: 'a', is: '<=', version: 1 }] }, 'if[0].is: must be one of'],
    [{ op: 'txn', if: [{ lock: 'a', fence: 0 }] }, 'if[0].fence: must be an integer from 1'],
    [{ op: 'txn', then: [{ op: 'txn' }] }, 'then[0].op: must be one of get, put, delete'],
    [{ op: 'txn', else: [put, { op: 'delete', key: 'a' }] }, 'else: must be a list that writes each key once'],
    [{ op: 'txn', then: Array(17).fill({ op: 'get', key: 'a' }) }, 'then: must be a list of at most 16 items'],
    [{ op: 'grant', ttl_ms: 499 }, 'ttl_ms: must be an integer from 500 to 86400000'],
    [{ op: 'renew', leases: [1.5] }, 'leases[0]: must be an integer'],
    [{ op: 'acquire', name: 'a', lease: 1, permits: 0 }, 'permits: must be an integer from 1 to 1000'],
    [{ op: 'acquire', name: 'a', lease: 1, value: 'x'.repeat(1025) }, 'value: must be text of at most 1024 bytes'],
    [{ op: 'set_limits', value_bytes: 65_537 }, 'value_bytes: must be an integer from 0 to 65536'],
    [{ op: 'set_namespace', prefix: '~a', writers: null }, 'prefix: must be outside of ~'],
    [{ op: 'set_namespace', prefix: 'a', writers: ['ann'] }, 'writers[0]: must be a client id'],
    [{ op: 'expire', leases: [[1]] }, 'leases[0]: must be a pair'],
  ])('that has an invalid field is rejected with an error that names the field (case %#)', (json, message) => {
    const failure = validateRequest(json);
    expect(failure && fixedSentence(failure).slice(0, message.length)).toBe(message);
  });

  it.each([
    ['invalid JSON', utf8Bytes('{')],
    ['invalid UTF-8', Uint8Array.of(0x22, 0xff, 0x22)],
    ['non-canonical white space', utf8Bytes('{"op": "tick"}')],
    ['unsorted fields', utf8Bytes('{"op":"get","key":"a"}')],
    ['a duplicate field', utf8Bytes('{"key":"a","key":"b","op":"get"}')],
    ['half of a surrogate pair', utf8Bytes('{"key":"\\ud800","op":"get"}')],
    ['a negative zero', utf8Bytes('{"keys":-0,"op":"set_limits"}')],
    ['a __proto__ field', utf8Bytes('{"__proto__":{"key":"a"},"op":"get"}')],
    ['deep nesting', utf8Bytes(`{"if":${'['.repeat(90_000)}${']'.repeat(90_000)},"op":"txn"}`)],
  ])('is rejected if it has %s', (_, bytes) => {
    expect(readStateRequest(bytes)).toMatchObject({ error: 'INVALID_FIELD' });
  });

  it('is unchanged by encoding and decoding', () => {
    const request = { op: 'put', value: '\ufeff"\n\0𝄞', key: 'é' } as const;
    expect(readStateRequest(encodeStateRequest(request))).toEqual(request);
  });
});
