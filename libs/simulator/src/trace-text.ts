import { isRejection, type Statement } from '@concordat/protocol';
import type { Packet } from './packet';
import type { TraceEntry } from './trace';

const DIGEST = /^[0-9a-f]{64}$/;
/** Levels of a subject that a line shows; of what lies deeper, the digest. */
const DEPTH_MAX = 4;
/** Fields that say nothing which the line does not say anyway. */
const UNTOLD: ReadonlySet<string> = new Set(['kind', 'member', 'life', 'number', 'rejected', 'requests', 'table']);

/** A statement in words. */
export const statementText = ({ kind, epoch, view, sequence, digest, sender }: Statement): string =>
  `${kind} ${epoch === 0 ? '' : `e${epoch} `}v${view} s${sequence} ${digest.slice(0, 8)} of ${sender}`;

/** A trace's entry as a line: time since `start`, member, then the event or effect, whichever kinds there are. */
export const entryText = ({ at, member, subject }: TraceEntry, start: number): string =>
  `${(at - start).toFixed(2).padStart(10)}  ${member < 0 ? '-' : member} ${textOf(subject, 0) ?? ''}`;

/** Undefined for what is not worth reading: bytes, functions, and what is empty. */
function textOf(value: unknown, depth: number): string | undefined {
  if (typeof value === 'string') return DIGEST.test(value) ? value.slice(0, 8) : value;
  if (typeof value === 'number' || typeof value === 'boolean' || typeof value === 'bigint') return String(value);
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return undefined;
  if (Array.isArray(value))
    return value.length === 0 ? undefined : `[${value.map((each) => textOf(each, depth)).join(', ')}]`;
  if ('frame' in value) return packetText(value as Packet);
  if ('id' in value) return textOf(value.id, depth);
  if ('sender' in value && 'signature' in value && !('kind' in value)) return textOf(value.sender, depth);
  if (depth >= DEPTH_MAX) return 'digest' in value ? textOf(value.digest, depth) : undefined;
  const fields = Object.entries(value).flatMap(([name, field]) => {
    const text = UNTOLD.has(name) ? undefined : textOf(field, depth + 1);
    return text === undefined ? [] : `${name}=${text}`;
  });
  const words = [...('kind' in value ? [String(value.kind)] : []), ...fields].join(' ');
  return depth === 0 ? words : `(${words})`;
}

function packetText({ frame, length }: Packet): string {
  if (frame === undefined) return `${length} unopened bytes`;
  return `(${isRejection(frame) ? frame.code : statementText(frame.statement)})`;
}
