import { size, sizeText } from './size';

describe('a size on the command line', () => {
  it.each([
    ['0', 0, '0 B'],
    ['1025', 1025, '1025 B'],
    ['64MiB', 67_108_864, '64 MiB'],
    ['64 mb', 64_000_000, '64 MB'],
    ['1.5GiB', 1_610_612_736, '1536 MiB'],
    ['1TiB', 2 ** 40, '1 TiB'],
    ['1.5TB', 1.5e12, '1500 GB'],
  ])('is parsed from %j, and printed exactly', (text, bytes, printed) => {
    expect(size(text)).toBe(bytes);
    expect(sizeText(bytes)).toBe(printed);
  });

  it.each(['', '-1', '64M', '1,5MiB', '1.000', '1e3', 'MiB', '9999999999GiB'])('is rejected if it is %j', (text) => {
    expect(() => size(text)).toThrow('such as 64MiB');
  });
});
