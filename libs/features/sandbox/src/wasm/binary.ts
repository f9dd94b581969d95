/** Reads the WebAssembly binary format. */
export class WasmReader {
  position = 0;

  constructor(private readonly bytes: Uint8Array) {}

  get isDone(): boolean {
    return this.position >= this.bytes.length;
  }

  byte(): number {
    const byte = this.bytes[this.position++];
    if (byte === undefined) throw new Error('the WebAssembly binary is truncated');
    return byte;
  }

  /** Reads an unsigned LEB128 number, or skips a signed one. */
  number(): number {
    let value = 0;
    for (let scale = 1; ; scale *= 128) {
      const byte = this.byte();
      value += (byte & 127) * scale;
      if (byte < 128) return value;
    }
  }

  take(length: number): Uint8Array {
    this.position += length;
    return this.bytes.subarray(this.position - length, this.position);
  }

  /** Reads bytes that follow their length. */
  sized(): Uint8Array {
    return this.take(this.number());
  }

  /** Appends the bytes from `start` up to the current position. */
  copySince(start: number, target: number[]): void {
    const end = this.position;
    for (this.position = start; this.position < end;) target.push(this.byte());
  }

  vector<Item>(read: (index: number) => Item): Item[] {
    return Array.from({ length: this.number() }, (_, index) => read(index));
  }
}

/** Encodes a number below 2^31 so that it reads the same as signed and as unsigned LEB128. */
export function leb(value: number): number[] {
  const bytes: number[] = [];
  let rest = value;
  for (; rest >= 64; rest >>>= 7) bytes.push((rest & 127) | 128);
  bytes.push(rest);
  return bytes;
}

export type Bytes = ArrayLike<number>;

export function join(parts: readonly Bytes[]): Uint8Array {
  const joined = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0));
  let position = 0;
  for (const part of parts) {
    joined.set(part, position);
    position += part.length;
  }
  return joined;
}

export const sized = (bytes: Bytes): Uint8Array => join([leb(bytes.length), bytes]);
export const vector = (items: readonly Bytes[]): Uint8Array => join([leb(items.length), ...items]);
