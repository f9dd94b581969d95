import { isId, type Millis } from '../ids';
import { LayoutError, type Reader, type Writer } from '../wire';

/** The categories of proposals that clients may submit. */
export const CLIENT_CATEGORIES = [
  'general',
  'model_update',
  'strategy_change',
  'resource_allocation',
  'safety_critical',
  'configuration',
  /** A request to change the member table (Spec §7.1). */
  'system',
] as const;
/** The client categories that members order without interpreting them: all except `system`. */
export const ORDINARY_CATEGORIES = CLIENT_CATEGORIES.filter((category) => category !== 'system');
/** All request categories. A category's index in this list is its wire code. */
export const CATEGORIES = [
  ...CLIENT_CATEGORIES,
  /**
   * A member's contribution to generating the swarm key (Spec §9.9). Members interpret the requests in `system`, in
   * this category, and in the categories that follow it in this list.
   */
  'swarm_key',
  /** A request that opens, votes in, closes or tallies a ballot (Spec §9.10). */
  'ballot',
  /** A member's contribution to generating the key that encrypts secret votes (Spec §9.10). */
  'ballot_key',
  /**
   * The size and Merkle root of an audit log. Members order it so that any later rewrite of the log is detected (Spec
   * §12.6).
   */
  'log_head',
  /** An operation on keys, leases, locks or tickets. Requires protocol 2 (Spec §14). */
  'state',
] as const;
/**
 * The categories that only members may submit: contributions to key generation, and audit log heads that the member has
 * verified.
 */
export const MEMBER_CATEGORIES = [
  'swarm_key',
  'ballot_key',
  'log_head',
] as const satisfies readonly (typeof CATEGORIES)[number][];
/** One of CATEGORIES. */
export type Category = (typeof CATEGORIES)[number];

/** The priorities of a proposal, from lowest to highest. A priority's index in this list is its wire code. */
export const PRIORITIES = ['low', 'normal', 'high', 'critical'] as const;
/** One of PRIORITIES. */
export type Priority = (typeof PRIORITIES)[number];

/** One request in an envelope. Its nonce is the envelope's `firstNonce` plus its index in the envelope. */
export interface Request {
  /** The request's value, as JSON text in UTF-8. */
  readonly value: Uint8Array;
  readonly category: Category;
  readonly priority: Priority;
  /** The name of the proposer, as stated by the signer. Empty if the signer itself is the proposer. */
  readonly proposer: string;
  /** A JSON object as UTF-8 text; empty if there is no metadata. */
  readonly metadata: Uint8Array;
  /** The deadline: the log time after which the request must not be executed. */
  readonly expiresAt: Millis;
}

/** The fields of a request that precede its value and metadata. */
export type RequestHeader = Omit<Request, 'value' | 'metadata'>;

/** The maximum size of a request's value, in bytes of JSON text. */
export const VALUE_BYTES_MAX = 64 * 1024;
/**
 * The maximum size in bytes of a request's value in the category `state`. The limit leaves room for the largest value
 * that a stored key may have, after JSON encoding.
 */
export const STATE_REQUEST_BYTES_MAX = 192 * 1024;
/**
 * From protocol 5 on, the limit for a request with an application's code. In base64, such a request fits into an HTTP
 * body, and twice into a broker's message.
 */
export const DEPLOY_REQUEST_BYTES_MAX = 320 * 1024;
/** The maximum size of a request's metadata, in bytes of JSON text. */
export const METADATA_BYTES_MAX = 8 * 1024;
/** The size in bytes of the fixed fields of an encoded request. */
export const REQUEST_BYTES_MIN = 8 + 1 + 1 + 1 + 4 + 2;

/** Appends the canonical encoding of a request. Throws a RangeError if a field is out of range. */
export function writeRequest(writer: Writer, request: Request): void {
  writer
    .u64(request.expiresAt)
    .u8(CATEGORIES.indexOf(request.category))
    .u8(PRIORITIES.indexOf(request.priority))
    .text(request.proposer)
    .long(request.value)
    .short(request.metadata);
}

function readHeader(reader: Reader): RequestHeader {
  const expiresAt = reader.u64() as Millis;
  const category = CATEGORIES[reader.u8()];
  const priority = PRIORITIES[reader.u8()];
  if (category === undefined || priority === undefined)
    throw new LayoutError("the request's category or priority is unknown");
  const proposer = reader.text(63);
  if (proposer !== '' && !isId(proposer)) throw new LayoutError("the proposer's name is not a valid id");
  return { expiresAt, category, priority, proposer };
}

function readValueLength(reader: Reader, category: Category, stateBytesMax = DEPLOY_REQUEST_BYTES_MAX): number {
  const length = reader.bounded(reader.u32(), category === 'state' ? stateBytesMax : VALUE_BYTES_MAX);
  if (length === 0) throw new LayoutError('the request has an empty value');
  return length;
}

/** Decodes a request. Throws a LayoutError on malformed input. */
export function readRequest(reader: Reader): Request {
  const { expiresAt, category, priority, proposer } = readHeader(reader);
  const value = reader.raw(readValueLength(reader, category));
  return { expiresAt, category, priority, proposer, value, metadata: reader.short(METADATA_BYTES_MAX) };
}

/** Validates a request as `readRequest` does, but returns only its header. */
export function skipRequest(reader: Reader, stateBytesMax?: number): RequestHeader {
  const header = readHeader(reader);
  reader.skip(readValueLength(reader, header.category, stateBytesMax));
  reader.skip(reader.bounded(reader.u16(), METADATA_BYTES_MAX));
  return header;
}
