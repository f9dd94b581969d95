import {
  fromBase64Url,
  namedOperators,
  operatorFieldsOf,
  operatorThresholdOf,
  refuse,
  type AppointChange,
  type DismissChange,
  type EpochTable,
  type OperatorFields,
  type OperatorsChange,
  type Refusal,
} from '@concordat/protocol';

/** Replaces fields of a table, and omits those that have their default, as in a decoded table. */
function withFields(table: EpochTable, fields: OperatorFields): EpochTable {
  const { operatorThreshold, operatorNames, guards, ...rest } = { ...table, ...fields };
  return { ...rest, ...operatorFieldsOf({ operatorThreshold, operatorNames, guards }) };
}

/** Applies a change of the operators or their threshold (Spec §16.2). The caller validates the resulting table. */
export function withOperators(table: EpochTable, change: OperatorsChange): EpochTable | Refusal {
  const { remove = [], add = [], threshold = operatorThresholdOf(table) } = change;
  const before = namedOperators(table);
  const isOperator = (key: string): boolean => before.some((operator) => operator.key === key);
  if (!remove.every(isOperator)) return refuse('a key to remove does not belong to an operator');
  const present = add.find(({ key }) => isOperator(key));
  if (present !== undefined) return refuse(`the key for ${present.name} already belongs to an operator`);
  if (remove.length + add.length === 0 && threshold === operatorThresholdOf(table))
    return refuse(`the operator threshold is already ${String(threshold)}`);
  const after = [...before.filter(({ key }) => !remove.includes(key)), ...add];
  if (after.length === 0) return refuse('the last operator cannot be removed');
  if (threshold > after.length)
    return refuse(
      `the threshold ${String(threshold)} would exceed the number of operators: the change must set a threshold of at most ${String(after.length)}`,
    );
  return withFields(
    { ...table, operators: after.map(({ key }) => fromBase64Url(key)) },
    { operatorThreshold: threshold, operatorNames: after.map(({ name }) => name) },
  );
}

/** Appoints or dismisses a guard (Spec §16.2). The caller validates the resulting table. */
export function withGuard(table: EpochTable, change: AppointChange | DismissChange): EpochTable | Refusal {
  const { guards = [] } = table;
  const others = guards.filter(({ nodeId }) => nodeId !== change.node_id);
  if (change.kind === 'dismiss')
    return others.length < guards.length
      ? withFields(table, { guards: others })
      : refuse(`${change.node_id} is not a guard in the member table`);
  const { node_id: nodeId, role, until } = change;
  return withFields(table, {
    guards: [...others, { nodeId, role, publicKey: fromBase64Url(change.public_key), until }],
  });
}
