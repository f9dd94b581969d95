import { randomUUID } from 'node:crypto';
import { isRecord } from '@concordat/protocol';
import type { ActionCall } from '../actions/action-call';
import { defaultKey } from '../actions/equal-tickets';
import { arrayCallCheck } from '../old-keys/array-calls';
import { invalid } from '../state/state-error';
import { argumentsText } from '../tickets/action-digest';
import { checkIntended } from './accidental-arguments';
import type { PerCall, RequireApprovalOptions } from './approval-options';

/**
 * Returns the description of a call, and a function that returns new copies of the call's arguments. The caller can
 * modify the originals during the wait, and the function must still receive what the approvers saw.
 */
export function describeCall<Arguments extends unknown[]>(
  kind: string,
  fn: (...args: Arguments) => unknown,
  options: RequireApprovalOptions<Arguments, never>,
  given: Arguments,
): { readonly call: ActionCall; readonly copy: () => Arguments } {
  const keyedBy = options.repeat === true ? 'call' : options.key === undefined ? 'default' : 'user';
  const readsSecond = Object.values(options).some(
    (option: unknown) => typeof option === 'function' && option.length > 1,
  );
  checkIntended(kind, fn, given, keyedBy !== 'default' || readsSecond);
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
  const call: ActionCall = { request, keyedBy, tolerance: { byPosition: true }, reuse: options.reuse };
  if (keyedBy !== 'default' || readsSecond) return { call, copy };
  return { call: { ...call, ...arrayCallCheck(fn) }, copy };
}
