import type { Failure, StateOperation } from '@concordat/shared-state';
import { RefusedRequest } from '../ask-members';
import { UnreachableError } from '../swarm/errors';
import { decideRetry, type FailedAttempt } from './retry-decision';

const OPERATIONS = {
  get: { op: 'get', key: 'a' },
  put: { op: 'put', key: 'a', value: '1' },
  delete: { op: 'delete', key: 'a' },
  renew: { op: 'renew', leases: [1] },
} satisfies Record<string, StateOperation>;

const signed = (error: Failure['error']): FailedAttempt['outcome'] => ({
  refusal: { error, message: error, revision: 1 },
});
const unsigned = (status: number, code: string): { doubt: Error } => ({
  doubt: new RefusedRequest(status, code, code),
});

const OUTCOMES = {
  'a signed CONFLICT': signed('CONFLICT'),
  'a signed THRESHOLD_REQUIRED': signed('THRESHOLD_REQUIRED'),
  'a signed ENVELOPE_FULL': signed('ENVELOPE_FULL'),
  'a missing result': { refusal: null },
  'an unsigned ENVELOPE_FULL': unsigned(429, 'ENVELOPE_FULL'),
  NONCE_USED: unsigned(409, 'NONCE_USED'),
  DISK_FULL: unsigned(507, 'DISK_FULL'),
  'a timeout': { doubt: new UnreachableError('no member responded') },
} satisfies Record<string, FailedAttempt['outcome']>;

const CONDITIONS = {
  'with time left': {},
  'with too little time for a write': { leftMs: 1_000 },
  'at its timeout': { leftMs: 0 },
  'in its own envelope': { wasAlone: true },
} satisfies Record<string, Partial<FailedAttempt>>;

type Row = readonly [keyof typeof OPERATIONS, keyof typeof OUTCOMES, keyof typeof CONDITIONS, string];

const ROWS: readonly Row[] = [
  ['put', 'a signed CONFLICT', 'with time left', 'StateError CONFLICT'],
  ['put', 'a signed THRESHOLD_REQUIRED', 'at its timeout', 'ask-operators'],
  ['put', 'a signed ENVELOPE_FULL', 'with time left', 'retry'],
  ['put', 'a signed ENVELOPE_FULL', 'with too little time for a write', 'StateError ENVELOPE_FULL'],
  ['get', 'a signed ENVELOPE_FULL', 'with too little time for a write', 'retry'],
  ['get', 'a signed ENVELOPE_FULL', 'at its timeout', 'StateError ENVELOPE_FULL'],
  ['put', 'an unsigned ENVELOPE_FULL', 'with time left', 'StateError UNKNOWN_OUTCOME'],
  ['put', 'a missing result', 'with time left', 'StateError UNKNOWN_OUTCOME'],
  ['get', 'a missing result', 'with too little time for a write', 'retry'],
  ['get', 'a missing result', 'at its timeout', 'UnreachableError'],
  ['put', 'NONCE_USED', 'with time left', 'StateError UNKNOWN_OUTCOME'],
  ['get', 'NONCE_USED', 'with time left', 'retry'],
  ['get', 'NONCE_USED', 'at its timeout', 'RefusedRequest NONCE_USED'],
  ['put', 'a timeout', 'with time left', 'StateError UNKNOWN_OUTCOME'],
  ['renew', 'a timeout', 'with time left', 'StateError UNKNOWN_OUTCOME'],
  ['get', 'a timeout', 'with time left', 'UnreachableError'],
  ['renew', 'DISK_FULL', 'with time left', 'retry-alone'],
  ['renew', 'DISK_FULL', 'in its own envelope', 'StateError UNKNOWN_OUTCOME'],
  ['get', 'DISK_FULL', 'with time left', 'retry-alone'],
  ['get', 'DISK_FULL', 'in its own envelope', 'RefusedRequest DISK_FULL'],
  ['put', 'DISK_FULL', 'with time left', 'StateError UNKNOWN_OUTCOME'],
  // A full disk accepts a delete, but a second one could remove a key that was written in between.
  ['delete', 'DISK_FULL', 'with time left', 'StateError UNKNOWN_OUTCOME'],
];

/** Returns the step, or the name and the code of its error. */
function decide(attempt: FailedAttempt): string {
  const decision = decideRetry(attempt);
  if (decision.step !== 'fail') return decision.step;
  const { name, code = '' } = decision.error as Error & { readonly code?: string };
  return `${name} ${code}`.trim();
}

describe('the step after a failed attempt', () => {
  it.each(ROWS)('for a %s after %s, %s, is %s', (op, outcome, condition, expected) => {
    const usual = { wasAlone: false, leftMs: 5_000, writeMinMs: 1_000 };
    const attempt = { ...usual, ...CONDITIONS[condition], operation: OPERATIONS[op], outcome: OUTCOMES[outcome] };
    expect(decide(attempt)).toBe(expected);
  });
});
