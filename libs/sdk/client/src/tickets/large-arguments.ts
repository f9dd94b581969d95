import { type Hash, portableHash, utf8Length } from '@concordat/protocol';
import {
  argumentsDigest,
  type Ask,
  splitArguments,
  type Ticket,
  TICKET_BOUNDS,
  type UploadArguments,
} from '@concordat/shared-state';
import { callLimitsOf, type Channel, type Outcome } from '../state/channel';
import { leftMs } from '../state/members';
import { checkedRequest, StateError } from '../state/state-error';
import type { CallOptions } from '../state/types';
import { UnprovenError } from '../swarm/errors';
import { SendWindow } from '../swarm/send-window';

/** The means by which a ticket request and its parts reach the swarm. */
export interface ArgumentsSender {
  readonly hash: Hash;
  /** The swarm's `batch_bytes_max`, if it is known. */
  readonly batchBytesMax: number | undefined;
  /** Executes a request. Rejects with a StateError if the members reject it. */
  readonly execute: (request: Ask | UploadArguments) => Promise<unknown>;
}

/** One round is not always enough, because the parts of an earlier attempt can expire during this one. */
const UPLOAD_ROUNDS_MAX = 3;

/** Limits one client's concurrent uploads. A long queue of parts would delay other requests until members change views. */
const UPLOAD_WINDOW = { requestsMax: Infinity, bytesMax: 512 * 1024, spanMax: Infinity };

/** Returns a function that creates the sender for one call of a client. All its senders share one window. */
export function createSenders(
  channel: Channel,
  batchBytesMax: number | undefined,
): (options: CallOptions) => ArgumentsSender {
  const window = new SendWindow(UPLOAD_WINDOW);
  return (options) => {
    const limits = callLimitsOf(options, channel);
    const execute: ArgumentsSender['execute'] = (request) => {
      if (request.op === 'ask') return channel.execute(request, limits);
      const load = { requests: 1, bytes: request.data.length, timeoutMs: leftMs(limits), signal: limits.signal };
      return window.run(load, () => channel.execute(request, limits));
    };
    return { hash: portableHash, batchBytesMax, execute };
  };
}

/** Returns the size of canonical arguments in bytes. Throws a StateError if no swarm can store them. */
export function checkedArgumentsSize(text: string): number {
  const bytes = utf8Length(text);
  const max = TICKET_BOUNDS.largeArgumentBytes;
  if (bytes <= max) return bytes;
  throw new StateError(
    'INVALID_FIELD',
    `arguments: have ${bytes} bytes as JSON, but the limit is ${max} bytes (1 MiB): split the action into smaller ones`,
    { limit: 'arguments_bytes', max },
  );
}

/**
 * Requests a ticket whose arguments are the canonical JSON `text`. Large arguments are uploaded only when the members
 * report them as missing, so a repeated or rejected request uploads nothing (Spec §15.9).
 */
export async function askWithArguments(sender: ArgumentsSender, request: Ask, text: string): Promise<Outcome<'ask'>> {
  const { hash, batchBytesMax, execute } = sender;
  const bytes = checkedArgumentsSize(text);
  if (bytes <= TICKET_BOUNDS.argumentBytes) return (await execute({ ...request, arguments: text })) as Outcome<'ask'>;
  const { ask, uploads } = splitArguments(hash, request, text, batchBytesMax);
  for (let round = 0; ; round++) {
    try {
      return (await execute(ask)) as Outcome<'ask'>;
    } catch (thrown) {
      const missing = thrown instanceof StateError ? thrown.missing : undefined;
      if (missing === undefined || round === UPLOAD_ROUNDS_MAX) throw thrown;
      await Promise.all(uploads.filter((_, index) => missing.includes(index)).map((upload) => execute(upload)));
    }
  }
}

async function readParts(channel: Channel, id: number, options: CallOptions): Promise<string> {
  const limits = callLimitsOf(options, channel);
  let text = '';
  for (let part = 0; ; part++) {
    const request = checkedRequest({ op: 'get_arguments', ticket: id, part });
    const answer = (await channel.execute(request, limits)) as Outcome<'get_arguments'>;
    text += answer.text ?? '';
    if (!answer.more) return text;
  }
}

/** Returns a ticket's arguments after verifying them against its digest, or null if they are private. */
export async function readArguments(channel: Channel, ticket: Ticket, options: CallOptions): Promise<string | null> {
  const { id, kind, resource, digest } = ticket;
  const text =
    ticket.arguments ?? (ticket.arguments_bytes === undefined ? null : await readParts(channel, id, options));
  if (text === null || argumentsDigest(portableHash, { kind, resource, arguments: text, salt: '' }) === digest)
    return text;
  throw new UnprovenError(`the arguments of ticket ${id} do not match its digest: do not approve the ticket`);
}
