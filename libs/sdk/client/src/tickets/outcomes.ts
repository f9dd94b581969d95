import type { Ticket } from '@concordat/shared-state';
import { itemsOr } from './lazy-results';
import { rechecked } from './record-check';
import { resultJson } from './result-json';
import type { StoredOutcome } from './ticket-store';
import type { StoredResultOptions } from './types';

/** The maximum size of a stored result's JSON text. */
const RESULT_BYTES_MAX = 16 * 1024 * 1024;
/**
 * The start of a ticket's reason if the ticket is done but its result was not stored. The Python client uses the same
 * text.
 */
export const NOT_STORED = 'the result was not stored';
/** The start of the reason if the stored result is not the effect's result. The Python client uses the same text. */
export const ALTERED = 'the stored result';
/**
 * The maximum length of a ticket's reason, in UTF-16 code units. One code unit needs at most 3 bytes in UTF-8, so the
 * reason stays within the limit of 512 bytes.
 */
const REASON_LENGTH_MAX = 170;

const reasonOf = (text: string): string => text.slice(0, REASON_LENGTH_MAX).toWellFormed();

/** Joins remarks into the ticket's reason. Every reader of the swarm sees it, so a remark must not quote a result. */
function remarks(...texts: readonly (string | undefined)[]): Pick<StoredOutcome, 'reason'> {
  const reason = reasonOf(texts.filter(Boolean).join('; '));
  return reason === '' ? {} : { reason };
}

interface StoredResult {
  readonly result?: string;
  readonly remark?: string;
}

/**
 * Serializes the effect's return value for the store. Never throws: the effect has already happened, so its outcome
 * must be recorded even if the value cannot be serialized.
 */
function serialized(value: unknown): StoredResult {
  const data = itemsOr(value);
  const changed = new Set(data === value ? [] : ['iterator']);
  const omitted = new Set<string>();
  let result: string;
  try {
    result = resultJson(data, { changed, omitted });
  } catch {
    return { remark: `${NOT_STORED}: it cannot be written as JSON` };
  }
  if (Buffer.byteLength(result) > RESULT_BYTES_MAX)
    return { remark: `${NOT_STORED}: it has more than ${RESULT_BYTES_MAX} bytes` };
  const remark = [
    omitted.size > 0 && `${ALTERED} omits objects that may hold credentials: ${[...omitted].join(', ')}`,
    changed.size > 0 && `${ALTERED} differs in values that JSON lacks: ${[...changed].join(', ')}`,
  ];
  return { result, remark: remark.filter(Boolean).join('; ') };
}

/** Applies the option `storedResult`. Its error is not quoted, because it may contain the secret that it had to omit. */
async function selected<Result>(value: Result, { storedResult }: StoredResultOptions<Result>): Promise<StoredResult> {
  if (storedResult === undefined) return serialized(value);
  try {
    return serialized(await storedResult(itemsOr(value) as Result));
  } catch {
    return { remark: `${NOT_STORED}: the function \`storedResult\` threw an error` };
  }
}

/** Throws a TypeError for an unusable `storedResult`, which would otherwise show only after the effect. */
export function checkStoredResult({ storedResult }: StoredResultOptions<never>): void {
  if (!['function', 'undefined'].includes(typeof storedResult))
    throw new TypeError('storedResult: must be a function that returns the part of a result to store');
}

/**
 * Returns the cost to record. The effect has already happened, so an invalid amount is corrected instead of rejected. A
 * fraction is rounded up, and any other invalid amount becomes the ticket's `cost_max`.
 */
function costOf(
  amount: unknown,
  { cost_max: costMax, cost_from: pointer }: Ticket,
): { readonly cost: number; readonly remark?: string } {
  const number = typeof amount === 'bigint' ? Number(amount) : amount;
  const isInRange = typeof number === 'number' && number >= 0 && number <= costMax;
  // Members charge a cost from the arguments in full.
  if (isInRange && pointer !== undefined) return { cost: costMax };
  if (isInRange && Number.isInteger(number)) return { cost: Math.abs(number) };
  const cost = isInRange ? Math.ceil(number) : costMax;
  const description = typeof number === 'number' ? String(number) : `of type ${typeof amount}`;
  return { cost, remark: `the charge ${description} is not an integer from 0 to ${costMax}: ${cost} was booked` };
}

/** Returns the outcome of an effect that returned `value` and charged `amount`. Never rejects. */
export async function done<Result>(
  value: Result,
  amount: unknown,
  ticket: Ticket,
  options: StoredResultOptions<Result> = {},
): Promise<StoredOutcome> {
  const { remark, ...result } = await selected(value, options);
  const charge = costOf(amount, ticket);
  return { outcome: 'done', ...result, cost: charge.cost, ...remarks(remark, charge.remark) };
}

/** Returns the outcome of an effect that reported a failure. */
export function failed(message: string, amount: unknown, ticket: Ticket): StoredOutcome {
  const { cost, remark } = costOf(amount, ticket);
  return { outcome: 'failed', cost, ...remarks(message, remark) };
}

/** Returns the outcome of a ticket whose effect did not happen. */
export const noEffect = (reason: string): StoredOutcome => ({
  outcome: 'no_effect',
  cost: 0,
  reason: reasonOf(reason),
});

/**
 * Returns a copy of the outcome without the effect's return value. Use it after the store failed with `error` while
 * saving that value.
 */
export function withoutResult(stored: StoredOutcome, error: unknown): StoredOutcome {
  const { result, ...rest } = stored;
  if (result === undefined) return stored;
  const code = (error as { readonly code?: unknown } | null | undefined)?.code;
  const why = typeof code === 'string' && /^\w{1,32}$/.test(code) ? ` with ${code}` : '';
  return rechecked({ ...rest, ...remarks(`${NOT_STORED}: the store failed${why}`, stored.reason) });
}
