import { toBase64Url } from '../bytes';
import { hadFeature } from '../protocol-version';
import type { EpochTable } from './epoch-table';

/** The fields that protocol 3 adds to the member table (Spec §2.4). */
export type OperatorFields = Pick<EpochTable, 'operatorThreshold' | 'operatorNames' | 'guards'>;

/** Returns the fields of protocol 3 that differ from their defaults. */
export const operatorFieldsOf = ({
  operatorThreshold = 1,
  operatorNames = [],
  guards = [],
}: OperatorFields): OperatorFields => ({
  ...(operatorThreshold === 1 ? {} : { operatorThreshold }),
  ...(operatorNames.length === 0 ? {} : { operatorNames }),
  ...(guards.length === 0 ? {} : { guards }),
});

/** Returns the number of operators that must approve a change. */
export const operatorThresholdOf = (table: Pick<EpochTable, 'operatorThreshold'>): number =>
  table.operatorThreshold ?? 1;

/** An operator or a member, with its public key. */
export interface NamedKey {
  /** The operator's name, or the member's node id. */
  readonly name: string;
  /** The public key in base64url. */
  readonly key: string;
}

/** Returns the operators in table order. If the table has no names, they are operator-1, operator-2 and so on. */
export const namedOperators = ({
  operators,
  operatorNames,
}: Pick<EpochTable, 'operators' | 'operatorNames'>): NamedKey[] =>
  operators.map((key, index) => ({
    name: operatorNames?.[index] ?? `operator-${String(index + 1)}`,
    key: toBase64Url(key),
  }));

/**
 * Returns the keys that always have room in the client table (Spec §9.5). A party could otherwise fill that table to
 * prevent its own removal.
 */
export const reservedClientKeys = (table: EpochTable): Uint8Array[] =>
  hadFeature(table, 'reservedClientKeys')
    ? [...table.operators, ...table.members.map(({ publicKey }) => publicKey)]
    : [];
