import { encodeQuestion, isBallotRefusal, parseQuestion, type BallotQuestion } from '@concordat/ballots';
import { isRefusal, refuse, type Refusal } from '@concordat/protocol';
import {
  canonicalJson,
  parseProposalId,
  toBase64Url,
  utf8Bytes,
  type BallotCast,
  type Digest,
} from '@concordat/protocol';
import { bytesOf, ifCanonical, isCount, readRequest } from '../canonical-request';

/** A request to open a ballot. The proposal id of this request becomes the ballot's id. */
export interface OpenRequest {
  readonly kind: 'open';
  readonly question: BallotQuestion;
}

/**
 * A request that casts one vote. Any client may submit it, because the voter's own signature authenticates the vote.
 */
export interface CastRequest extends BallotCast {
  readonly kind: 'cast';
  /** The ballot's id. */
  readonly ballot: string;
}

/** A request that advances log time past a ballot's deadline, so that the ballot closes even if the swarm is idle. */
interface CloseRequest {
  readonly kind: 'close';
  readonly ballot: string;
}

/** A member's signature on the record of a closed ballot, together with the member's partial decryptions. */
export interface TallyRequest {
  readonly kind: 'tally';
  readonly ballot: string;
  /** The result of `ballotRecordDigest`. */
  readonly record: Digest;
  /** The member's signature over `ballotRecordBytes`. */
  readonly signature: Uint8Array;
  /**
   * One partial decryption per choice. Empty if the ballot is not secret or the member has no share of the ballot's
   * key.
   */
  readonly parts: readonly Uint8Array[];
}

/** Value of a request of category `ballot` (Spec §9.10). */
export type BallotRequest = OpenRequest | CastRequest | CloseRequest | TallyRequest;

/** The size in bytes of one partial decryption (Spec §E.4). */
export const DECRYPTION_PART_BYTES = 101;

const SHAPES = {
  open: undefined,
  cast: ['ballot', 'voter', 'vote', 'signature'],
  close: ['ballot'],
  tally: ['ballot', 'record', 'signature', 'parts'],
} as const;

function fieldsToWrite(request: Exclude<BallotRequest, OpenRequest>): object {
  switch (request.kind) {
    case 'cast': {
      const { voter, vote, signature } = request;
      return { voter, vote: toBase64Url(vote), signature: toBase64Url(signature) };
    }
    case 'close':
      return {};
    case 'tally': {
      const { record, signature, parts } = request;
      return { record, signature: toBase64Url(signature), parts: parts.map(toBase64Url) };
    }
  }
}

/** Encodes a ballot request as canonical JSON in UTF-8. */
export function encodeBallotRequest(request: BallotRequest): Uint8Array {
  if (request.kind === 'open') return encodeQuestion(request.question);
  const { kind, ballot } = request;
  return utf8Bytes(canonicalJson({ kind, ballot, ...fieldsToWrite(request) }));
}

const isDigest = (value: unknown): value is Digest => typeof value === 'string' && /^[0-9a-f]{64}$/.test(value);

function readCast(ballot: string, { voter, ...fields }: Readonly<Record<string, unknown>>): CastRequest | Refusal {
  if (!isCount(voter, 0x1_0000)) return refuse('voter: must be a zero-based index into the list of voters');
  const [vote, signature] = [bytesOf(fields['vote']), bytesOf(fields['signature'])];
  if (vote === undefined || signature === undefined) return refuse('vote and signature: must be base64url text');
  return { kind: 'cast', ballot, voter, vote, signature };
}

function readTally(ballot: string, fields: Readonly<Record<string, unknown>>): TallyRequest | Refusal {
  const { record } = fields;
  if (!isDigest(record)) return refuse('record: must be a digest in lower-case hexadecimal');
  const signature = bytesOf(fields['signature']);
  if (signature === undefined) return refuse('signature: must be base64url text');
  const texts: unknown = fields['parts'];
  const parts = Array.isArray(texts) ? texts.flatMap((text) => bytesOf(text, DECRYPTION_PART_BYTES) ?? []) : [];
  if (!Array.isArray(texts) || parts.length !== texts.length)
    return refuse(`parts: must be a list of base64url strings that each encode ${String(DECRYPTION_PART_BYTES)} bytes`);
  return { kind: 'tally', ballot, record, signature, parts };
}

/**
 * Parses a ballot request and rejects any encoding that is not canonical. Does not check the request against the
 * ballot's state.
 */
export function parseBallotRequest(value: Uint8Array): BallotRequest | Refusal {
  const read = readRequest(value, SHAPES);
  if (isRefusal(read)) return read;
  const { kind, fields } = read;
  if (kind === 'open') {
    const question = parseQuestion(value);
    return isBallotRefusal(question) ? refuse(question.reason) : { kind, question };
  }
  const { ballot } = fields;
  if (typeof ballot !== 'string' || parseProposalId(ballot) === undefined)
    return refuse('ballot: must be a proposal id');
  if (kind === 'close') return ifCanonical<CloseRequest>({ kind, ballot }, value, encodeBallotRequest);
  const request = kind === 'cast' ? readCast(ballot, fields) : readTally(ballot, fields);
  return ifCanonical<CastRequest | TallyRequest>(request, value, encodeBallotRequest);
}
