import { toBase64Url, utf8Bytes, type Hash } from '@concordat/protocol';
import { argumentsDigest } from './arguments';
import { TICKET_BOUNDS } from './bounds';
import type { Ask, UploadArguments } from './requests';
import { partHash } from './uploads';

/** The requests that create a ticket with large arguments. `uploads[i]` contains the part `ask.parts[i]`. */
export interface SplitRequest {
  readonly ask: Ask;
  readonly uploads: readonly UploadArguments[];
}

/**
 * Splits a ticket request whose arguments are the canonical JSON `text` (Spec §15.9). Each upload must fit into a
 * batch, so the parts are small unless `batchBytesMax` is known to allow large ones.
 */
export function splitArguments(hash: Hash, ask: Ask, text: string, batchBytesMax = 0): SplitRequest {
  const { kind, key, resource = '' } = ask;
  const { partBytes, smallPartBytes } = TICKET_BOUNDS;
  const size = batchBytesMax >= 2 * partBytes ? partBytes : smallPartBytes;
  const bytes = utf8Bytes(text);
  const parts = Array.from({ length: Math.ceil(bytes.length / size) }, (_, at) =>
    bytes.subarray(at * size, (at + 1) * size),
  );
  const digest = argumentsDigest(hash, { kind, resource, arguments: text, salt: '' });
  return {
    ask: { ...ask, digest, parts: parts.map((part) => partHash(hash, part)) },
    uploads: parts.map((part) => ({ op: 'upload_arguments', kind, key, data: toBase64Url(part) })),
  };
}
