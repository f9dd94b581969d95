/** The size of the largest payload that is assembled. A server's announcement alone must not allocate more memory. */
export const ASSEMBLED_BYTES_MAX = 1024 * 1024;

const LINE_FEED = 0x0a;
const CARRIAGE_RETURN = 0x0d;
const ZERO = 0x30;
/** The first letters of MSG and HMSG, which are the only lines from a server that a payload follows. */
const MESSAGE_INITIALS: readonly number[] = [0x4d, 0x48];
const LINE_END_BYTES = 2;

/**
 * Divides the bytes from a NATS server anew, so that a message that spans several socket reads arrives in one buffer.
 * The parser of nats.js 2.29 collects such a message in a growing buffer, which allocates several times its size.
 *
 * The bytes and their order stay the same, and the parser still validates them.
 */
export class MessageAssembler {
  /** The first byte of the current protocol line. Undefined between lines. */
  private initial: number | undefined;
  /** The number with which the current line ends so far. In MSG and HMSG, it is the size of the payload. */
  private lastNumber = 0;
  /** The number of bytes of the current payload and its line end that have not arrived yet. */
  private missing = 0;
  /** The incomplete message, if it is being assembled. */
  private message: Uint8Array | undefined;

  /** Takes the next chunk from the socket, and returns the chunks that are ready for the parser. */
  push(chunk: Uint8Array): Uint8Array[] {
    const ready: Uint8Array[] = [];
    let start = 0;
    let at = Math.min(this.missing, chunk.length);
    if (this.message !== undefined) {
      this.message.set(chunk.subarray(0, at), this.message.length - this.missing);
      start = at;
      if (at === this.missing) {
        ready.push(this.message);
        this.message = undefined;
      }
    }
    this.missing -= at;
    let end = chunk.length;
    while (at < chunk.length) {
      const lineStart = at;
      at = this.skipOperation(chunk, at);
      this.missing = Math.max(0, at - chunk.length);
      if (this.missing === 0 || this.lastNumber > ASSEMBLED_BYTES_MAX) continue;
      this.message = new Uint8Array(at - lineStart);
      this.message.set(chunk.subarray(lineStart));
      end = lineStart;
    }
    if (start < end) ready.push(end - start === chunk.length ? chunk : chunk.subarray(start, end));
    return ready;
  }

  /** Returns the offset after the current line and its payload, which may be beyond the chunk. */
  private skipOperation(chunk: Uint8Array, start: number): number {
    const initial = (this.initial ??= chunk[start] ?? 0);
    for (let at = start; at < chunk.length; at++) {
      const byte = chunk[at] ?? 0;
      if (byte === LINE_FEED) {
        this.initial = undefined;
        return at + 1 + (MESSAGE_INITIALS.includes(initial) ? this.lastNumber + LINE_END_BYTES : 0);
      }
      if (byte >= ZERO && byte <= ZERO + 9) this.lastNumber = 10 * this.lastNumber + byte - ZERO;
      else if (byte !== CARRIAGE_RETURN) this.lastNumber = 0;
    }
    return chunk.length;
  }
}
