import { callOutcome, decodeMessage, moduleOutcome, respond } from './messages';
import { emptyStore } from './testing/programs';

describe('a message from a corrupted engine', () => {
  it.each<[string, () => unknown]>([
    ['invalid UTF-8', () => decodeMessage(Uint8Array.of(0xed, 0xa0, 0x80))],
    ['an unknown request', () => respond(['open', '"k"'], emptyStore())],
    ['a key that is not a string', () => respond(['get', '1'], emptyStore())],
    ['a value that is not JSON', () => respond(['put', '"k"', '1,2'], emptyStore())],
    ['a limit that is not a number', () => respond(['list', '""', '""', '{}'], emptyStore())],
    ['an output that is not JSON', () => callOutcome(['ok', '['.repeat(60_000)])],
    ['no output', () => callOutcome(['ok'])],
    ['an unknown outcome', () => callOutcome(['other', '""'])],
    ['names that are not a list', () => moduleOutcome(['ok', '{}', '[]'])],
    ['a name that is not a string', () => moduleOutcome(['ok', '[["a"]]', '[]'])],
  ])('is a crash if it has %s', (_, interpret) => {
    expect(interpret).toThrow('app_crashed');
  });

  it('is not a crash if the host fails to read it', () => {
    const exhausted = (): never => {
      throw new RangeError('no stack');
    };
    const decode = jest.spyOn(TextDecoder.prototype, 'decode').mockImplementationOnce(exhausted);
    expect(() => decodeMessage(Buffer.from('é'))).toThrow(RangeError);
    decode.mockRestore();
    const parse = jest.spyOn(JSON, 'parse').mockImplementationOnce(exhausted);
    expect(() => callOutcome(['ok', '1'])).toThrow(RangeError);
    parse.mockRestore();
  });
});
