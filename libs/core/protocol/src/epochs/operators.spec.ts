import { nodeId } from '../ids';
import { portableHash } from '../portable-hash';
import { GUARDS_MAX, type EpochTable, type TableGuard } from './epoch-table';
import { decodeEpochTable, encodeEpochTable, epochTableHash } from './epoch-table-codec';
import { epochTableFromJson, epochTableToJson } from './epoch-table-json';
import { createEpochTable, type TableOptions } from './genesis';

const key = (index: number) => new Uint8Array(32).fill(index);
const guard = (index: number): TableGuard => ({
  nodeId: `guard-${index}`,
  role: 'orchestrator',
  publicKey: key(index),
  until: 1,
});
const guards = (length: number) => Array.from({ length }, (_, index) => guard(index));
const tableWith = (options: Partial<TableOptions>): EpochTable =>
  createEpochTable({
    members: [{ nodeId: nodeId('n0'), publicKey: key(250) }],
    operators: [251, 252, 253].map(key),
    ...options,
  });

const VARIANTS: Partial<TableOptions>[] = [
  { operatorThreshold: 2 },
  { operatorThreshold: 3 },
  { operatorNames: ['a', 'b', 'c'] },
  { guards: [guard(0)] },
  { guards: [{ ...guard(0), until: 2 }] },
  { guards: guards(GUARDS_MAX) },
];

describe('the cluster settings for operators and monitoring services', () => {
  it('are covered by the configuration hash', () => {
    const hashes = [{}, ...VARIANTS].map((options) => epochTableHash(portableHash, tableWith(options)));
    expect(new Set(hashes).size).toBe(hashes.length);
  });

  it.each(VARIANTS)(
    'round-trip through bytes and JSON, and are rejected before protocol version 3 (sample %#)',
    (options) => {
      const table = tableWith(options);
      expect(decodeEpochTable(encodeEpochTable(table))).toEqual(table);
      expect(epochTableFromJson(epochTableToJson(table))).toEqual(table);
      expect(() => tableWith({ ...options, protocol: 2 })).toThrow('needs protocol 3');
    },
  );

  it('are not encoded when they have default values, and an explicitly encoded default is rejected', () => {
    const plain = tableWith({});
    expect(encodeEpochTable(tableWith({ operatorThreshold: 1, operatorNames: [], guards: [] }))).toEqual(
      encodeEpochTable(plain),
    );
    for (const field of [{ operator_threshold: 1 }, { operator_names: [] }, { guards: [] }])
      expect(() => epochTableFromJson({ ...epochTableToJson(plain), ...field })).toThrow('absent');
    const bytes = encodeEpochTable(tableWith({ operatorThreshold: 2 }));
    bytes[bytes.lastIndexOf(2)] = 1;
    expect(() => decodeEpochTable(bytes)).toThrow('must be omitted');
  });

  it.each<[string, Partial<TableOptions>]>([
    ['operator_threshold', { operatorThreshold: 0 }],
    ['operator_threshold', { operatorThreshold: 4 }],
    ['operator_names length', { operatorNames: ['a'] }],
    ['a appears twice', { operatorNames: ['a', 'b', 'a'] }],
    ['guards length', { guards: guards(GUARDS_MAX + 1) }],
    ['guards: a key appears twice', { guards: [guard(0), { ...guard(0), nodeId: 'other' }] }],
  ])('are rejected if out of range or duplicated (expected error text: "%s")', (message, options) =>
    expect(() => tableWith(options)).toThrow(message),
  );
});
