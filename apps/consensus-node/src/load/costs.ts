import { type Category, ORDINARY_CATEGORIES, type Request } from '@concordat/protocol';
import { answerBytes, BOUNDS, operationNames, type UnorderedRead } from '@concordat/shared-state';

// Estimates of the work that a call causes at every member. The unit is the cost of one small write. On a busy machine
// a window stays at its lower limit, so an estimate that is too high makes batches small and costs throughput.

const BYTES_PER_UNIT = 512;
/** The cost of creating and verifying the members' signatures on one result. */
export const SIGNATURES_COST = 8;
/**
 * The cost of an envelope whose result is not signed. Each member verifies only the client's signature. All envelopes in
 * flight can end up in one HotStuff block, so a slow machine must be able to verify them within one view.
 */
const UNATTESTED_ENVELOPE_COST = 5;
/** Members store an ordinary proposal without executing it, which takes this share of the time of an equal write. */
const ORDINARY_SHARE = 1 / 4;
const ORDINARY: ReadonlySet<Category> = new Set(ORDINARY_CATEGORIES);
/** The cost of the largest result that one envelope or question can have. */
export const FULL_RESULT_COST = BOUNDS.answerBytes / BYTES_PER_UNIT;
/** The small requests that can read or change a whole page of entries. */
const BULK = new RegExp(String.raw`"op"\s*:\s*"(?:${operationNames(({ bulk }) => bulk === true).join('|')})"`);
const BULK_BYTES_MAX = 4_096;
const SMOOTHING = 1 / 4;

const isBulk = ({ category, value }: Pick<Request, 'category' | 'value'>): boolean =>
  category === 'state' &&
  value.length <= BULK_BYTES_MAX &&
  BULK.test(Buffer.from(value.buffer, value.byteOffset, value.length).toString('latin1'));

type Content = Pick<Request, 'category' | 'value' | 'metadata'>;

const isOrdinary = ({ category }: Content): boolean => ORDINARY.has(category);

/** Returns the cost of ordering and executing requests, without that of signatures on envelopes and results. */
export function orderingCost(requests: readonly Content[]): number {
  const bytes = requests.reduce((sum, { value, metadata }) => sum + value.length + metadata.length, 0);
  const cost = requests.length + Math.floor(bytes / BYTES_PER_UNIT);
  if (requests.every(isOrdinary)) return ORDINARY_SHARE * cost;
  const changes = requests.filter(({ category }) => category === 'system').length;
  return cost + changes * SIGNATURES_COST + (requests.some(isBulk) ? FULL_RESULT_COST / 2 : 0);
}

/** Returns the cost of an envelope that a client has signed. */
export const envelopeCost = (requests: readonly Content[]): number =>
  (requests.every(isOrdinary) ? UNATTESTED_ENVELOPE_COST : SIGNATURES_COST) + orderingCost(requests);

/** Returns the cost of computing and hashing a result. A list is estimated from its first item. */
export function resultCost(result: object): number {
  let bytes = 0;
  for (const field of Object.values(result))
    bytes += Array.isArray(field) ? field.length * answerBytes(field[0]) : answerBytes(field);
  return Math.min(FULL_RESULT_COST, 1 + Math.floor(bytes / BYTES_PER_UNIT));
}

/** Predicts the cost of unordered reads from the recent results of the same operations. */
export class ReadCosts {
  private readonly averages = new Map<UnorderedRead['op'], number>([['list', FULL_RESULT_COST]]);

  of(reads: readonly UnorderedRead[]): number {
    const cost = reads.reduce((sum, { op }) => sum + (this.averages.get(op) ?? 1), 0);
    return Math.min(FULL_RESULT_COST, Math.round(cost));
  }

  record({ op }: UnorderedRead, result: object): void {
    const average = this.averages.get(op) ?? 1;
    this.averages.set(op, average + SMOOTHING * (resultCost(result) - average));
  }
}
