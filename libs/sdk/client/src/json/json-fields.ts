import { fromBase64Url, fromHex, type Digest } from '@concordat/protocol';
import {
  anyString,
  canonicalInteger,
  type Check,
  fieldNames,
  hexDigest,
  list,
  problemMessage,
} from '@concordat/protocol/checks';

/** An input that a verifier needs in addition to the genesis: the epoch chain, or the certificate of the swarm key. */
export type MissingPart = 'epochs' | 'swarm_key';

/** A certificate or epoch chain is invalid, or cannot be verified. The message gives the reason. */
export class CertificateError extends Error {
  override readonly name = 'CertificateError';
  constructor(
    message: string,
    /**
     * The input that the verifier lacked, if any. If this field is set, the certificate could not be verified but may
     * be valid.
     */
    readonly missing?: MissingPart,
  ) {
    super(message);
  }
}

/** Runs `decode`, and converts an error of the expected class into a CertificateError that names the field. */
export function mustDecode<T>(field: string, expected: new (...args: never[]) => Error, decode: () => T): T {
  try {
    return decode();
  } catch (error) {
    throw error instanceof expected ? new CertificateError(`${field}: ${error.message}`) : error;
  }
}

function checked<T>(check: Check<T>, value: unknown, path: string): T {
  const problem = check(value);
  if (problem !== undefined) throw new CertificateError(problemMessage(problem, path, 'the input'));
  return value as T;
}

function bytesOf(text: string, name: string, length?: number): Uint8Array {
  const bytes = mustDecode(name, RangeError, () => fromBase64Url(text));
  if (length === undefined || bytes.length === length) return bytes;
  throw new CertificateError(`${name} must have ${String(length)} bytes, not ${String(bytes.length)}`);
}

/**
 * A validating reader for the fields of one JSON object. Throws a CertificateError for an unknown, missing or malformed
 * field.
 */
export class Fields {
  private readonly values: Readonly<Record<string, unknown>>;

  /** `path` locates the object in error messages, and is empty for the top-level object. */
  constructor(
    value: unknown,
    private readonly path: string,
    required: readonly string[],
    optional: readonly string[] = [],
  ) {
    this.values = checked(fieldNames(required, optional), value, path);
  }

  has(key: string): boolean {
    return Object.hasOwn(this.values, key);
  }

  get(key: string): unknown {
    return this.values[key];
  }

  text(key: string): string {
    return this.read(key, anyString);
  }

  count(key: string, min = 0): number {
    return this.read(key, canonicalInteger(min));
  }

  digest(key: string): Digest {
    return this.read(key, hexDigest) as Digest;
  }

  /** Reads a base64url field. If `length` is given, it must have exactly that many bytes. */
  bytes(key: string, length?: number): Uint8Array {
    return bytesOf(this.text(key), this.name(key), length);
  }

  /** Reads a signature of at most 65,535 bytes, the most that the binary layout can encode. */
  signature(key = 'signature'): Uint8Array {
    const bytes = this.bytes(key);
    if (bytes.length > 0xffff)
      throw new CertificateError(`${this.name(key)} is too long: it has ${String(bytes.length)} bytes`);
    return bytes;
  }

  list(key: string, max: number): readonly unknown[] {
    return this.read(
      key,
      list(max, () => undefined),
    );
  }

  texts(key: string, max: number): string[] {
    return [...this.read(key, list(max, anyString))];
  }

  /** Reads a list of base64url strings. If `length` is given, each must have exactly that many bytes. */
  byteStrings(key: string, max: number, length?: number): Uint8Array[] {
    return this.texts(key, max).map((text, index) => bytesOf(text, `${this.name(key)}[${String(index)}]`, length));
  }

  hashes(key: string, max: number): Uint8Array[] {
    return this.read(key, list(max, hexDigest)).map(fromHex);
  }

  private read<T>(key: string, check: Check<T>): T {
    return checked(check, this.values[key], this.name(key));
  }

  private name(key: string): string {
    return this.path === '' ? key : `${this.path}.${key}`;
  }
}
