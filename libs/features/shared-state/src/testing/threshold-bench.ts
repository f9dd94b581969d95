import { Committee, toBase64Url } from '@concordat/protocol';
import type { Basis } from '../callers';
import { approvalBytes, changeId } from '../changes/signing';
import type { OperatorChange, StateChange } from '../changes/types';
import type { StateRequest } from '../requests';
import { basisOf, keyOf, signatureOf } from './bench';

export const OPERATORS = ['first', 'second'];

/** Returns a configuration in which both OPERATORS must approve a change. */
export function withThreshold(single = basisOf()): Basis {
  const table = { ...single.committee.table, operators: OPERATORS.map(keyOf), operatorThreshold: 2 };
  return { ...single, committee: new Committee(table, single.hash) };
}

export function approvalBy(operator: string, request: StateChange['request'], revision: number): StateRequest {
  const change: OperatorChange = { kind: 'state', request };
  const draft = { change, revision, expires_at: 1000 };
  const signature = toBase64Url(signatureOf(operator, approvalBytes(changeId(basisOf(), change), draft)));
  return { op: 'approve_change', ...draft, key: toBase64Url(keyOf(operator)), signature };
}
