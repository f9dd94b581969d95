import { mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { jsonValuesIn, VALUE_LENGTH_MAX } from './json-values';

const folder = mkdtempSync(join(tmpdir(), 'values-'));
const file = join(folder, 'log.json');
afterAll(() => rmSync(folder, { recursive: true }));

function valuesOf(content: string | Buffer): string[] {
  writeFileSync(file, content);
  return [...jsonValuesIn(file)];
}

describe('reading the JSON texts of a file', () => {
  // The repeated part has an odd length in both encodings, so a chunk ends at each of its positions.
  const texts = [1, 70_000, 0, 3].map((count) => JSON.stringify({ text: ['中😀"}\\x'.repeat(count)] }, null, 2));
  const text = texts.join('\r\n');

  it.each([
    ['UTF-8', Buffer.from(text)],
    ['UTF-8 with a byte order mark', Buffer.from(`\ufeff${text}\n`)],
    ['UTF-16LE with a byte order mark', Buffer.from(`\ufeff${text}`, 'utf16le')],
    ['UTF-16BE with a byte order mark', Buffer.from(`\ufeff${text}`, 'utf16le').swap16()],
  ])('keeps characters and escapes that span two chunks in %s', (_, bytes) => expect(valuesOf(bytes)).toEqual(texts));

  it('yields a truncated last text', () => expect(valuesOf('{}{"a')).toEqual(['{}', '{"a']));

  it('names the cause of a failure', () => {
    expect(() => valuesOf('{},{}')).toThrow('is not JSON');
    expect(() => valuesOf(Buffer.from([0x7b, 0xe4]))).toThrow('is not UTF-8 or UTF-16');
    expect(() => [...jsonValuesIn(folder)]).toThrow('cannot be read (EISDIR)');
  });

  it('rejects a text above the limit', () => {
    writeFileSync(file, '"a');
    truncateSync(file, VALUE_LENGTH_MAX + 1);
    expect(() => [...jsonValuesIn(file)]).toThrow('does not end within');
  });
});
