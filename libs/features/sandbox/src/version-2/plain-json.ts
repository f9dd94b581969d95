// The offsets and tags in this file are those of the binary that quickjs-build.ts verifies.
import { APP_BOUNDS } from '@concordat/shared-state';
import { CHARGES } from '../limits';
import type { Machine } from '../wasm/machine';

/** A value has a payload of 32 bits and a tag. Any tag outside `first` to `last` is the upper half of a double. */
export const VALUE_BYTES = 8;
const TAG = { first: -9, string: -7, object: -1, integer: 0, boolean: 1, null: 2, undefined: 3, last: 7 } as const;
const DOUBLE_BIAS = 0x7ff8_000a;
const RUNTIME_ATOMS = 56;
const OBJECT = { header: 4, shape: 20, properties: 24, items: 36, itemCount: 40 } as const;
const CLASS = { object: 1, array: 2 } as const;
const SHAPE = { count: 32, prototype: 44, entries: 48, entryBytes: 8 } as const;
const STRING = { length: 4, kind: 8, units: 16 } as const;
const STRING_ATOM = 1;
/** The highest four bits of a shape's entry for an enumerable property without a getter. */
const ENUMERABLE_DATA = 1;
/** The stack limit does not count the host's frames. */
const DEPTH_MAX = 16;

/**
 * Converts plain data in the engine's memory to JSON. The engine's own conversion takes 50,000 instructions for a small
 * object, so a call could not reach its 1,000 writes. For any other value the result is undefined, and the prelude
 * converts it. The memory may be corrupted, so each read is checked, and the work is bounded and charged.
 */
export class PlainJson {
  private readonly double = new DataView(new ArrayBuffer(VALUE_BYTES));
  /** The number of values and characters that the current conversion may still read. */
  private budget = 0;

  constructor(
    private readonly machine: Machine,
    private readonly runtime: number,
    private readonly prototypes: Readonly<Record<keyof typeof CLASS, number>>,
  ) {}

  of(address: number): string | undefined {
    this.budget = APP_BOUNDS.jsonBytes;
    return this.value(address, 0);
  }

  private value(address: number, depth: number): string | undefined {
    if (!this.spend(1, CHARGES.value)) return undefined;
    const payload = this.word(address);
    const tag = this.word(address + 4);
    if (tag === TAG.integer) return String(payload);
    if (tag === TAG.boolean) return String(payload !== 0);
    if (tag === TAG.null) return 'null';
    if (tag === TAG.string) return this.string(payload);
    if (tag === TAG.object) return depth < DEPTH_MAX ? this.container(payload, depth + 1) : undefined;
    if (tag >= TAG.first && tag <= TAG.last) return undefined;
    this.machine.charge(CHARGES.double);
    this.double.setInt32(0, tag + DOUBLE_BIAS);
    this.double.setInt32(4, payload);
    const number = this.double.getFloat64(0);
    return Math.abs(number) <= Number.MAX_SAFE_INTEGER ? String(number) : undefined;
  }

  private container(object: number, depth: number): string | undefined {
    const type = this.word(object + OBJECT.header) >>> 16;
    const shape = this.word(object + OBJECT.shape);
    const prototype = this.word(shape + SHAPE.prototype);
    const values = this.word(object + OBJECT.properties);
    if (type === CLASS.object && prototype === this.prototypes.object) return this.fields(shape, values, depth);
    if (type !== CLASS.array || prototype !== this.prototypes.array) return undefined;
    // A dense array has `length` as its only property, and as many items.
    const count = this.word(object + OBJECT.itemCount);
    if (this.word(shape + SHAPE.count) !== 1 || this.word(values + 4) !== TAG.integer || this.word(values) !== count)
      return undefined;
    const items: string[] = [];
    for (let index = 0; index < count; index++) {
      const item = this.value(this.word(object + OBJECT.items) + index * VALUE_BYTES, depth);
      if (item === undefined) return undefined;
      items.push(item);
    }
    return `[${items.join()}]`;
  }

  private fields(shape: number, values: number, depth: number): string | undefined {
    const fields: string[] = [];
    for (let index = 0; index < this.word(shape + SHAPE.count); index++) {
      if (!this.spend(1, CHARGES.value)) return undefined;
      const entry = shape + SHAPE.entries + index * SHAPE.entryBytes;
      const address = values + index * VALUE_BYTES;
      const atom = this.word(entry + 4);
      if (atom === 0) continue; // The property was deleted.
      if (this.word(entry) >>> 28 !== ENUMERABLE_DATA) return undefined;
      if (this.word(address + 4) === TAG.undefined) continue;
      const name = this.name(atom);
      const json = name && this.value(address, depth);
      if (json === undefined) return undefined;
      fields.push(`${name}:${json}`);
    }
    return `{${fields.join()}}`;
  }

  /** Returns undefined for a symbol, and for an integer, which JSON lists before the other names. */
  private name(atom: number): string | undefined {
    if (atom < 0) return undefined;
    const string = this.word(this.word(this.runtime + RUNTIME_ATOMS) + 4 * atom);
    const name = this.word(string + STRING.kind) >>> 30 === STRING_ATOM ? this.string(string) : undefined;
    return name === undefined || /^"\d+"$/.test(name) ? undefined : name;
  }

  private string(string: number): string | undefined {
    const header = this.word(string + STRING.length);
    const length = header & 0x7fff_ffff;
    if (!this.spend(length, CHARGES.character)) return undefined;
    const unitBytes = header < 0 ? 2 : 1;
    const mask = header < 0 ? 0xffff : 0xff;
    let text = '';
    for (let index = 0; index < length; index++)
      text += String.fromCharCode(this.word(string + STRING.units + index * unitBytes) & mask);
    const json = JSON.stringify(text);
    // An escape has up to six characters, and each enclosing container copies them.
    const added = json.length - length - 2;
    this.machine.charge(added * CHARGES.character);
    return this.spend(added, 0) ? json : undefined;
  }

  private spend(count: number, instructionsEach: number): boolean {
    this.budget -= count;
    if (this.budget < 0) return false;
    this.machine.charge(count * instructionsEach);
    return this.machine.exports.instructionsLeft.value >= 0;
  }

  private word(address: number): number {
    return this.machine.memory.word(address);
  }
}
