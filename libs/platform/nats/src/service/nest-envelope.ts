import { isRecord, memberTexts, unlessThrown } from '@concordat/protocol';

/** A request of the NestJS `ClientProxy`, which sends `{pattern, data, id}` (Spec §13.14). */
export interface NestEnvelope {
  /** The id that the response repeats. `emit` sends none. */
  readonly id: string | undefined;
  /** The JSON text of the request, exactly as the sender wrote it. */
  readonly data: Uint8Array;
}

const UTF8 = new TextDecoder('utf-8', { fatal: true });
const FIELDS: readonly string[] = ['pattern', 'data', 'id'];
const PATTERN_FIELD = Buffer.from('"pattern"');
const OPENING_BRACE = 0x7b;
const ID_LENGTH_MAX = 128;

const viewOf = (bytes: Uint8Array): Buffer => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);

const isId = (id: unknown): id is string | undefined =>
  id === undefined || (typeof id === 'string' && id.length <= ID_LENGTH_MAX);

/**
 * Returns undefined unless the payload is Nest's envelope. No valid request has this form, because no operation has a
 * field `pattern`. The subject selects the operation, so the value of `pattern` is ignored.
 */
export function readNestEnvelope(payload: Uint8Array): NestEnvelope | undefined {
  // This check spares other callers a second parse.
  if (payload[0] !== OPENING_BRACE || !viewOf(payload).includes(PATTERN_FIELD)) return undefined;
  const text = unlessThrown(() => UTF8.decode(payload)) ?? '';
  const envelope = unlessThrown(() => JSON.parse(text) as unknown);
  if (!isRecord(envelope) || typeof envelope['pattern'] !== 'string') return undefined;
  const { id } = envelope;
  if (!isId(id) || !Object.keys(envelope).every((field) => FIELDS.includes(field))) return undefined;
  return { id, data: Buffer.from(memberTexts(text).get('data') ?? '') };
}

/** Returns the reply that completes the caller's observable with a `response`, or fails it with an `err`. */
export const nestReply = ({ id }: NestEnvelope, field: 'response' | 'err', json: string): string =>
  `{"id":${JSON.stringify(id ?? null)},"${field}":${json},"isDisposed":true}`;
