import { createHash } from 'node:crypto';
import { nativeHash } from '@concordat/crypto';
import { tryParseJson } from '@concordat/protocol';
import { ENDS, resultDigest, type Ticket } from '@concordat/shared-state';
import { SwarmError } from '../swarm/errors';
import type { StoredOutcome } from './ticket-store';

// Detects a record that is damaged, or that belongs to another action. The Python client computes the same checks.

/** What identifies one run of an action. `result` is the swarm's digest of its result, if that is known. */
export type RunName = Pick<Ticket, 'id' | 'kind' | 'key' | 'digest'> & Partial<Pick<Ticket, 'result'>>;

/** The length of each half of a record's `check`, in hex digits. A user's column may have little room. */
const HALF_DIGITS = 16;

/** A store's record is not JSON. */
export class UnreadableRecordError extends SwarmError {}

export function parseRecord(text: string): StoredOutcome | 'begun' {
  try {
    // Null must not look like a missing record, for which the effect would run.
    const record = JSON.parse(text) as StoredOutcome | 'begun' | null;
    if (record === 'begun' || (typeof record === 'object' && record !== null)) return record;
  } catch {
    // The parser's message would quote the result.
  }
  throw new UnreadableRecordError("the store's record of this ticket is damaged");
}

/** Returns the first `digits` hex digits of a hash of the parts. */
export function hashOf(digits: number, ...parts: readonly (string | number)[]): string {
  const hash = createHash('sha256');
  for (const part of parts.map(String)) hash.update(`${Buffer.byteLength(part)}:`).update(part);
  return hash.digest('hex').slice(0, digits);
}

const runHash = (originId: string, { id, kind, key, digest }: RunName): string =>
  hashOf(HALF_DIGITS, originId, id, kind, key, digest);

function checkOf(run: string, record: StoredOutcome & { readonly python_types?: string }): string {
  const { outcome, cost, result, python_types: types, reason } = record;
  return run + hashOf(HALF_DIGITS, run, outcome, cost, result ?? '', types ?? '', reason ?? '');
}

/** Adds the `check` that binds a record to its run. */
export const withCheck = (record: StoredOutcome, originId: string, run: RunName): StoredOutcome => ({
  ...record,
  check: checkOf(runHash(originId, run), record),
});

/** Updates the `check` of a record that was changed on its way into the store. */
export const rechecked = (record: StoredOutcome): StoredOutcome =>
  record.check === undefined ? record : { ...record, check: checkOf(record.check.slice(0, HALF_DIGITS), record) };

/**
 * Returns whether a record is the unchanged record of this run. Records of version 0.4.0 have no `check`, and a user's
 * own store may not keep it. Only the swarm's digest covers those.
 */
export function isIntact(record: StoredOutcome, originId: string, run: RunName): boolean {
  const result: unknown = record.result ?? 'null';
  if (!ENDS.includes(record.outcome) || typeof result !== 'string') return false;
  if (typeof run.result === 'string' && resultDigest(nativeHash, record.result ?? '') !== run.result) return false;
  return typeof record.check === 'string'
    ? record.check === checkOf(runHash(originId, run), record)
    : tryParseJson(result) !== undefined;
}
