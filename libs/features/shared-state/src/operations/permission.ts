import type { Caller } from '../namespaces';
import type { OperationName } from '../requests';
import { fail, type Failure } from '../results';
import { STATE_OPERATIONS, type MemberOperation } from './table';

/** Returns a NOT_PERMITTED failure unless the caller has the permission that the table requires for the operation. */
export function permissionRefusal(
  caller: Caller,
  op: Exclude<OperationName, MemberOperation['op']>,
): Failure | undefined {
  switch (STATE_OPERATIONS[op].permission) {
    case 'anybody':
      return undefined;
    case 'party':
      return caller.party !== undefined || caller.isOperator ? undefined : fail('NOT_PERMITTED', 'not_party_key');
    case 'operator':
      return caller.isOperator ? undefined : fail('NOT_PERMITTED', 'not_operator');
  }
}
