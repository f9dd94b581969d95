import { utf8Bytes } from '@concordat/protocol';
import { decodeOpenVote, encodeOpenVote, REASON_BYTES_MAX } from './open-vote';

it.each(['', 'because', 'weil ⚖️', 'r'.repeat(REASON_BYTES_MAX)])(
  'a vote in a non-secret poll keeps its choice and its reason text through encoding and decoding (sample %#)',
  (reason) => {
    expect(decodeOpenVote(encodeOpenVote({ choice: 1, reason }), 2)).toEqual({ choice: 1, reason });
  },
);

it('a vote in a non-secret poll cannot be encoded if its reason text is too long or invalid Unicode', () => {
  expect(() => encodeOpenVote({ choice: 0, reason: 'r'.repeat(REASON_BYTES_MAX + 1) })).toThrow('the maximum is 1000');
  expect(() => encodeOpenVote({ choice: 0, reason: '\ud800' })).toThrow(RangeError);
});

it.each([
  ['empty input', new Uint8Array(0), 'malformed'],
  ['a choice out of range', Uint8Array.of(2), 'wrong_choices'],
  ['a reason that is too long', new Uint8Array(2 + REASON_BYTES_MAX), 'malformed'],
  ['a reason that is not UTF-8', Uint8Array.of(0, 0xff), 'malformed'],
  ['a truncated UTF-8 character', new Uint8Array([0, ...utf8Bytes('é').subarray(0, 1)]), 'malformed'],
])('the decoder for votes in non-secret polls rejects %s', (_, bytes, code) => {
  expect(decodeOpenVote(bytes, 2)).toMatchObject({ refused: true, code });
});
