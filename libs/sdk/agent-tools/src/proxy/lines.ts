import { type Readable, type Writable } from 'node:stream';

export const MESSAGE_BYTES_MAX = 64 * 1024 * 1024;
const NEWLINE = 0x0a;

export const tooLong = (): RangeError => new RangeError(`a message has more than ${MESSAGE_BYTES_MAX} bytes`);

/** Yields the complete lines of a stream that are not blank. Throws a RangeError at a line that exceeds the limit. */
export async function* linesOf(input: Readable): AsyncGenerator<string, void, void> {
  let parts: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of input as AsyncIterable<Buffer>) {
    for (let from = 0; from < chunk.length;) {
      const found = chunk.indexOf(NEWLINE, from);
      const end = found < 0 ? chunk.length : found;
      parts.push(chunk.subarray(from, end));
      if ((bytes += end - from) > MESSAGE_BYTES_MAX) throw tooLong();
      if (found < 0) break;
      const line = Buffer.concat(parts).toString();
      parts = [];
      bytes = 0;
      from = end + 1;
      if (line.trim() !== '') yield line;
    }
  }
}

/**
 * Writes a message as one line, and resolves with true when the operating system has accepted it. JSON allows a
 * carriage return as white space, but many servers end a line there, and would take a nested object for a message.
 */
export const writeLine = (output: Writable, text: string): Promise<boolean> =>
  new Promise((resolve) => output.write(`${text.replace(/[\r\n]/g, ' ')}\n`, (error) => resolve(!error)));

/** Writes a line, and waits only if the reader is far behind. A caller that awaits this keeps the buffer bounded. */
export async function relayLine(output: Writable, text: string): Promise<void> {
  const written = writeLine(output, text);
  if (output.writableLength > MESSAGE_BYTES_MAX) await written;
}
