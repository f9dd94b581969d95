/**
 * Hosts refuse an answer above 25,000 tokens. No tokenizer makes more than one token of a byte, so sizes are counted in bytes, which holds for
 * dense JSON and for every script.
 */
export const ANSWER_BYTES_MAX = 24_000;

/** For a ticket, a list or a part. The rest is for the fields around it: a message, the next step and a cursor. */
export const CONTENT_BYTES_MAX = ANSWER_BYTES_MAX - 2_000;

/** The bytes of a value's JSON. Some tokenizers first normalize text, which turns one character into as many as 18. */
export function sizeOf(value: unknown): number {
  const text = JSON.stringify(value);
  return Math.max(Buffer.byteLength(text), Buffer.byteLength(text.normalize('NFKC')));
}

/** The longest run of whole characters from `offset` on whose JSON string has at most `bytesMax` bytes. */
export function fittingPart(text: string, offset: number, bytesMax: number): string {
  const quotes = sizeOf('');
  let bytes = quotes;
  let end = offset;
  for (const character of text.slice(offset)) {
    bytes += sizeOf(character) - quotes;
    if (bytes > bytesMax) break;
    end += character.length;
  }
  return text.slice(offset, end);
}
