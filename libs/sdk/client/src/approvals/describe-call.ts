import { randomUUID } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import type { ActionCall } from '../actions/action-call';
import { defaultKey, isRecord } from '../actions/equal-tickets';
import { invalid } from '../state/state-error';
import { argumentsText } from '../tickets/swarm-tickets';
import type { PerCall, RequireApprovalOptions } from './approval-options';

/** Returns true if the arguments end with an element, its index and its array, as those of a callback of `map` do. */
function isFromArrayMethod(args: readonly unknown[]): boolean {
  const [element, index, array] = args.slice(-3);
  return (
    Array.isArray(array) && typeof index === 'number' && index in array && isDeepStrictEqual(array[index], element)
  );
}

/** Version 0.3.0 accepted calls from array methods. Their tickets count as equal to the corrected call. */
function intendedArguments(args: unknown): unknown {
  if (!Array.isArray(args) || args.length !== 3 || !isFromArrayMethod(args)) return args;
  return isRecord(args[0]) ? args[0] : [args[0]];
}

/**
 * Throws a TypeError if an array method passed arguments that the function does not declare. The index and the whole
 * array would be part of the action, so a retry with another array would run it again.
 */
export function checkIntended(kind: string, parameters: number, args: readonly unknown[]): void {
  if (args.length > parameters && isFromArrayMethod(args))
    throw new TypeError(
      `${kind} received an index and an array from an array method, so a retry would not be recognised: ` +
        'pass only the element, as in items.map((item) => protectedFunction(item))',
    );
}

/**
 * Returns the description of a call, and a function that returns new copies of the call's arguments. The caller can
 * modify the originals during the wait, and the function must still receive what the approvers saw.
 */
export function describeCall<Arguments extends unknown[]>(
  kind: string,
  options: RequireApprovalOptions<Arguments>,
  given: Arguments,
): { readonly call: ActionCall; readonly copy: () => Arguments } {
  const args = [...given];
  while (args.length > 0 && args.at(-1) === undefined) args.pop();
  const isSingle = args.length === 1 && isRecord(args[0]);
  const text = argumentsText(isSingle ? args[0] : args);
  const copy = (): Arguments => JSON.parse(isSingle ? `[${text}]` : text) as Arguments;
  const valueOf = <T extends string | number>(
    name: string,
    option?: PerCall<Arguments, T | undefined>,
  ): T | undefined => {
    const value = typeof option === 'function' ? option(...copy()) : option;
    if (option === undefined || typeof value === (name === 'cost' ? 'number' : 'string')) return value;
    throw invalid(name, `must be a ${name === 'cost' ? 'number' : 'string'}, not ${typeof value}`);
  };
  const action = { kind, resource: valueOf('resource', options.resource), arguments: JSON.parse(text) as unknown };
  const request = {
    ...action,
    key: valueOf('key', options.key) ?? (options.repeat === true ? `repeat/${randomUUID()}` : defaultKey(action)),
    costMax: valueOf('cost', options.cost),
    purpose: valueOf('purpose', options.purpose),
    again: options.again,
  };
  const keyedBy = options.repeat === true ? 'call' : options.key === undefined ? 'default' : 'user';
  return { call: { request, keyedBy, comparable: intendedArguments }, copy };
}
