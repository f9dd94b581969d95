import { toBase64Url } from '../bytes';
import { purposeDigest, purposeHash, type Hash } from '../hash';
import { isId, type Digest, type NodeId, type View } from '../ids';
import { LayoutError, Reader, Writer } from '../wire';
import { readRequest, REQUEST_BYTES_MIN, skipRequest, writeRequest, type Request } from './request';
import { RequestSummary } from './request-summary';
import { pooledBytes } from '../pooled-bytes';

/** The signer of an envelope: a client with its own key, or a member's gateway on behalf of callers without a key. */
export type Signer =
  | { readonly kind: 'client'; readonly publicKey: Uint8Array }
  | {
      readonly kind: 'gateway';
      readonly nodeId: NodeId;
      /** The view when the gateway accepted the request. It is part of the proposal id. */ readonly acceptedView: View;
    };

/**
 * One or more requests under one signature (Spec §9.2). Members order whole envelopes.
 *
 * A decoded envelope keeps its requests as bytes until `requests` is read. Code that runs for every envelope should use
 * `summary`, because objects that live as long as an envelope are expensive for the garbage collector.
 */
export class Envelope {
  readonly signer: Signer;
  /** The 64-bit nonce of the first request. Request i has the nonce `firstNonce` + i. */
  readonly firstNonce: bigint;
  readonly summary: Readonly<Omit<RequestSummary, 'add'>>;
  readonly signature: Uint8Array;
  /** The canonical encoding, including the signature. */
  readonly bytes: Uint8Array;
  /** The hash of `bytes`. Envelopes that differ in any byte, even only in the signature, have different ids. */
  readonly id: Digest;
  /**
   * The hash of all fields before the signature. The signature covers this hash, a domain separator and the swarm id.
   */
  readonly bodyHash: Uint8Array;
  /** The signer's identity, used to detect duplicate requests: `c:<client id>` or `g:<node id>`. */
  readonly signerKey: string;
  #requests: readonly Request[] | undefined;

  constructor(fields: Omit<Envelope, 'requests' | 'decodeRequests'>, requests?: readonly Request[]) {
    this.signer = fields.signer;
    this.firstNonce = fields.firstNonce;
    this.summary = fields.summary;
    this.signature = fields.signature;
    this.bytes = fields.bytes;
    this.id = fields.id;
    this.bodyHash = fields.bodyHash;
    this.signerKey = fields.signerKey;
    this.#requests = requests;
  }

  /** The requests. The envelope decodes them at the first access, and then keeps them. */
  get requests(): readonly Request[] {
    return (this.#requests ??= this.decodeRequests());
  }

  /** Decodes the requests without keeping them, for a caller that reads them once. */
  decodeRequests(): Request[] {
    return decodeEnvelopeRequests(this.bytes, this.summary.count);
  }
}

/** The size limits of an envelope. */
export interface EnvelopeLimits {
  readonly requestsMax: number;
  readonly envelopeBytesMax: number;
  /** The maximum size of a value in the category `state`. Default: that of the newest protocol. */
  readonly stateBytesMax?: number;
}

const LAYOUT = 1;
const NONCE_MAX = 0xffff_ffff_ffff_ffffn;

/** Returns a client's id: the hash of its public key in base64url, 43 characters long. */
export const clientId = (hash: Hash, publicKey: Uint8Array): string =>
  toBase64Url(purposeHash(hash, 'client', publicKey));

/** The fields of an envelope that its signature covers. */
export type EnvelopeBody = Pick<Envelope, 'signer' | 'firstNonce' | 'requests'>;

function bodySize({ signer, requests }: EnvelopeBody): number {
  let size = 12 + (signer.kind === 'client' ? 2 + signer.publicKey.length : 9 + signer.nodeId.length);
  for (const { proposer, value, metadata } of requests)
    size += REQUEST_BYTES_MIN + proposer.length + value.length + metadata.length;
  return size;
}

/**
 * Returns the canonical encoding of an envelope without its signature. Throws a RangeError if a field is out of range.
 */
export function encodeEnvelopeBody(body: EnvelopeBody): Uint8Array {
  const writer = new Writer(pooledBytes(bodySize(body))).u8(LAYOUT);
  if (body.signer.kind === 'client') writer.u8(1).short(body.signer.publicKey);
  else writer.u8(2).text(body.signer.nodeId).u64(body.signer.acceptedView);
  writer.bigU64(body.firstNonce).u16(body.requests.length);
  for (const request of body.requests) writeRequest(writer, request);
  return writer.bytes();
}

/**
 * Returns the hash of an envelope's encoded body. The envelope's signature covers this hash, a domain separator and the
 * swarm id.
 */
export const envelopeBodyHash = (hash: Hash, body: Uint8Array): Uint8Array => purposeHash(hash, 'envelope-body', body);

/** Combines a body and its signature into an Envelope. A signer passes the `bodyHash` that it has just signed. */
export function assembleEnvelope(
  hash: Hash,
  body: EnvelopeBody,
  bodyBytes: Uint8Array,
  signature: Uint8Array,
  bodyHash: Uint8Array = envelopeBodyHash(hash, bodyBytes),
): Envelope {
  const bytes = new Writer(bodyBytes.length + signature.length + 2).raw(bodyBytes).short(signature).bytes();
  const summary = new RequestSummary();
  for (const request of body.requests) summary.add(request);
  const fields = {
    signer: body.signer,
    firstNonce: body.firstNonce,
    summary,
    signature,
    bytes,
    id: purposeDigest(hash, 'envelope', bytes),
    bodyHash,
    signerKey: signerKey(hash, body.signer),
  };
  return new Envelope(fields, body.requests);
}

/**
 * Returns the string that identifies a signer when duplicate requests are detected. The prefix prevents a node id from
 * colliding with a client id.
 */
export const signerKey = (hash: Hash, signer: Signer): string =>
  signer.kind === 'client' ? `c:${clientId(hash, signer.publicKey)}` : `g:${signer.nodeId}`;

function readSigner(reader: Reader): Signer {
  const kind = reader.u8();
  if (kind === 1) {
    const publicKey = reader.short(600);
    if (publicKey.length < 32) throw new LayoutError("the client's public key is too short");
    return { kind: 'client', publicKey };
  }
  if (kind !== 2) throw new LayoutError(`signer kind ${String(kind)} is unknown`);
  const name = reader.text(63);
  if (!isId(name)) throw new LayoutError("the gateway's name is not a valid node id");
  return { kind: 'gateway', nodeId: name as NodeId, acceptedView: reader.u64() as View };
}

/** Reads the fields that precede the requests. */
function readHeader(reader: Reader, requestsMax: number): { signer: Signer; firstNonce: bigint; count: number } {
  const layout = reader.u8();
  if (layout !== LAYOUT) throw new LayoutError(`envelope layout ${String(layout)} is unknown`);
  const signer = readSigner(reader);
  const firstNonce = reader.bigU64();
  const count = reader.count(requestsMax, REQUEST_BYTES_MIN);
  if (count === 0) throw new LayoutError('the envelope contains no requests');
  if (firstNonce + BigInt(count - 1) > NONCE_MAX)
    throw new LayoutError("the envelope's last nonce exceeds the limit of 2^64-1");
  return { signer, firstNonce, count };
}

/**
 * Decodes only the requests of an envelope, which needs no hashing. Throws a LayoutError if they are malformed. Does
 * not check the envelope's size or its signature.
 */
export function decodeEnvelopeRequests(bytes: Uint8Array, requestsMax: number): Request[] {
  const reader = new Reader(bytes);
  const { count } = readHeader(reader, requestsMax);
  const requests: Request[] = [];
  for (let i = 0; i < count; i++) requests.push(readRequest(reader));
  return requests;
}

/** Like `decodeEnvelopeRequests`, but decodes only the first request. */
export function decodeFirstRequest(bytes: Uint8Array, requestsMax: number): Request {
  const reader = new Reader(bytes);
  readHeader(reader, requestsMax);
  return readRequest(reader);
}

/** Looks up an already decoded envelope by its id. Reusing it is safe, because equal ids imply equal bytes. */
export type KnownEnvelopes = (id: Digest) => Envelope | undefined;

/**
 * Decodes an envelope that fills all of `bytes`, or returns the `known` envelope with the same id. Throws a LayoutError
 * on malformed input. Does not verify the signature.
 */
export function decodeEnvelope(
  hash: Hash,
  bytes: Uint8Array,
  limits: EnvelopeLimits,
  known?: KnownEnvelopes,
): Envelope {
  if (bytes.length > limits.envelopeBytesMax)
    throw new LayoutError(
      `the envelope has ${String(bytes.length)} bytes, which exceeds the limit of ${String(limits.envelopeBytesMax)}`,
    );
  const id = purposeDigest(hash, 'envelope', bytes);
  const before = known?.(id);
  if (before !== undefined) return before;
  const reader = new Reader(bytes);
  const { signer, firstNonce, count } = readHeader(reader, limits.requestsMax);
  const summary = new RequestSummary();
  for (let i = 0; i < count; i++) summary.add(skipRequest(reader, limits.stateBytesMax));
  const bodyEnd = reader.offset;
  const signature = reader.short(512);
  reader.end();
  return new Envelope({
    signer,
    firstNonce,
    summary,
    signature,
    bytes,
    id,
    bodyHash: envelopeBodyHash(hash, bytes.subarray(0, bodyEnd)),
    signerKey: signerKey(hash, signer),
  });
}

/**
 * Returns the proposal id of the request at `index`: `<node>:<view>:<nonce>` if a gateway signed it, or
 * `<client>:<nonce>` if a client did.
 */
export function proposalId(envelope: Pick<Envelope, 'signer' | 'firstNonce' | 'signerKey'>, index: number): string {
  const nonce = (envelope.firstNonce + BigInt(index)).toString();
  return envelope.signer.kind === 'gateway'
    ? `${envelope.signer.nodeId}:${String(envelope.signer.acceptedView)}:${nonce}`
    : `${envelope.signerKey.slice(2)}:${nonce}`;
}

/** The parts of a proposal id. */
export interface ProposalKey {
  readonly signerKey: string;
  readonly nonce: bigint;
  /** The view in the id. Present only if a gateway signed the request. */
  readonly acceptedView?: View;
}

/** Parses a proposal id. Returns undefined if the text is not a valid id. */
export function parseProposalId(text: string): ProposalKey | undefined {
  const match = /^([A-Za-z0-9_-]{1,63}):(?:(0|[1-9][0-9]{0,15}):)?(0|[1-9][0-9]{0,19})$/.exec(text);
  if (match === null) return undefined;
  const [, name = '', viewText, nonceText = ''] = match;
  const nonce = BigInt(nonceText);
  if (nonce > NONCE_MAX) return undefined;
  if (viewText === undefined) return { signerKey: `c:${name}`, nonce };
  const acceptedView = Number(viewText);
  return Number.isSafeInteger(acceptedView)
    ? { signerKey: `g:${name}`, nonce, acceptedView: acceptedView as View }
    : undefined;
}

/** Returns true if the envelope contains a request of category `state`. */
export const isAboutState = ({ summary }: Envelope): boolean => summary.categories.includes('state');
