import { asciiBytes, invariant } from '@concordat/protocol';
import { join, leb, sized, vector, WasmReader, type Bytes } from './binary';
import { instrumentBody, type Signature } from './function-body';
import { OP, TYPE } from './opcodes';
import { bulkFunction, constant, GLOBALS, GUEST_OFFSET } from './snippets';

const HEADER_BYTES = 8;
const SECTION = { type: 1, function: 3, global: 6, export: 7, code: 10, data: 11 } as const;
const MUTABLE = 1;
const GLOBAL_EXPORT = 3;

/** The facts about a binary that the instrumenter does not derive. */
export interface BinaryLayout {
  readonly importedFunctions: number;
  /** The lowest permitted value of the stack pointer. */
  readonly stackFloor: number;
  /** Bodies that replace those of the binary, by the index of the function. */
  readonly bodies: ReadonlyMap<number, Uint8Array>;
}

/**
 * Rewrites a WebAssembly binary so that it counts its instructions and its stack, marks the pages that it writes, and
 * computes only one NaN (Spec §19.4). The binary imports its memory, and its only global is its stack pointer.
 */
export function instrument(binary: Uint8Array, layout: BinaryLayout): Uint8Array {
  const file = new WasmReader(binary);
  const header = file.take(HEADER_BYTES);
  const sections = new Map<number, Uint8Array>();
  while (!file.isDone) sections.set(file.byte(), file.sized());

  const section = (id: number): Uint8Array => sections.get(id) ?? vector([]);
  function read<Item>(id: number, item: (reader: WasmReader, index: number) => Item): Item[] {
    const reader = new WasmReader(section(id));
    return reader.vector((index) => item(reader, index));
  }
  // New items follow the existing ones, so no index changes.
  function append(id: number, items: readonly Bytes[]): void {
    const reader = new WasmReader(section(id));
    sections.set(id, join([leb(reader.number() + items.length), section(id).subarray(reader.position), ...items]));
  }

  const types = read(SECTION.type, readSignature);
  const signatures = read(SECTION.function, (reader) => types[reader.number()]);
  const copyFunction = layout.importedFunctions + signatures.length;
  const bodies = read(SECTION.code, (reader, index) => {
    const original = reader.sized();
    const body = layout.bodies.get(layout.importedFunctions + index) ?? original;
    const signature = signatures[index];
    invariant(signature !== undefined, 'each WebAssembly function must have a type');
    return instrumentBody(body, signature, { copyFunction, stackFloor: layout.stackFloor });
  });
  sections.set(SECTION.code, vector([...bodies, bulkFunction(OP.memoryCopy), bulkFunction(OP.memoryFill)].map(sized)));
  sections.set(SECTION.data, vector(read(SECTION.data, shiftedSegment)));
  append(SECTION.type, [[TYPE.function, 3, TYPE.i32, TYPE.i32, TYPE.i32, 0]]);
  append(SECTION.function, [leb(types.length), leb(types.length)]);
  // The start function runs before the host can set the counters.
  const counter = [TYPE.i32, MUTABLE, ...constant(2 ** 30), OP.end];
  append(SECTION.global, [counter, counter]);
  append(
    SECTION.export,
    Object.entries(GLOBALS).map(([name, index]) => [...sized(asciiBytes(name)), GLOBAL_EXPORT, index]),
  );
  return join([header, ...[...sections].flatMap(([id, bytes]) => [[id], sized(bytes)])]);
}

function readSignature(reader: WasmReader): Signature {
  reader.byte();
  return { parameters: reader.sized().length, result: reader.sized()[0] ?? TYPE.none };
}

function shiftedSegment(reader: WasmReader): Uint8Array {
  invariant(reader.byte() === 0 && reader.byte() === OP.i32Const, 'each data segment must have a constant address');
  return join([[0, ...constant(reader.number() + GUEST_OFFSET), reader.byte()], sized(reader.sized())]);
}
