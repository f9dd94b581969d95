import {
  fromBase64Url,
  namedOperators,
  operatorFieldsOf,
  operatorThresholdOf,
  violation,
  type AppointChange,
  type DismissChange,
  type EpochTable,
  type OperatorFields,
  type OperatorsChange,
  type Violation,
} from '@concordat/protocol';

/** Replaces fields of a table, and omits those that have their default, as in a decoded table. */
function withFields(table: EpochTable, fields: OperatorFields): EpochTable {
  const { operatorThreshold, operatorNames, guards, ...rest } = { ...table, ...fields };
  return { ...rest, ...operatorFieldsOf({ operatorThreshold, operatorNames, guards }) };
}

/** Applies a change of the operators or their threshold (Spec §16.2). The caller validates the resulting table. */
export function withOperators(table: EpochTable, change: OperatorsChange): EpochTable | Violation {
  const { remove = [], add = [], threshold = operatorThresholdOf(table) } = change;
  const before = namedOperators(table);
  const isOperator = (key: string): boolean => before.some((operator) => operator.key === key);
  if (!remove.every(isOperator)) return violation('not_operator_key');
  const present = add.find(({ key }) => isOperator(key));
  if (present !== undefined) return violation('already_operator', { name: present.name });
  if (remove.length + add.length === 0 && threshold === operatorThresholdOf(table))
    return violation('threshold_unchanged', { threshold });
  const after = [...before.filter(({ key }) => !remove.includes(key)), ...add];
  if (after.length === 0) return violation('last_operator');
  if (threshold > after.length) return violation('threshold_too_high', { threshold, max: after.length });
  return withFields(
    { ...table, operators: after.map(({ key }) => fromBase64Url(key)) },
    { operatorThreshold: threshold, operatorNames: after.map(({ name }) => name) },
  );
}

/** Appoints or dismisses a guard (Spec §16.2). The caller validates the resulting table. */
export function withGuard(table: EpochTable, change: AppointChange | DismissChange): EpochTable | Violation {
  const { guards = [] } = table;
  const others = guards.filter(({ nodeId }) => nodeId !== change.node_id);
  if (change.kind === 'dismiss')
    return others.length < guards.length
      ? withFields(table, { guards: others })
      : violation('not_guard', { node_id: change.node_id });
  const { node_id: nodeId, role, until } = change;
  return withFields(table, {
    guards: [...others, { nodeId, role, publicKey: fromBase64Url(change.public_key), until }],
  });
}
