import { fromBase64Url, fromHex, type Digest } from '@concordat/protocol';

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
    if (typeof value !== 'object' || value === null || Array.isArray(value))
      throw new CertificateError(`${path === '' ? 'the input' : path} must be an object`);
    const keys = Object.keys(value);
    for (const key of keys)
      if (!required.includes(key) && !optional.includes(key))
        throw new CertificateError(`${this.name(key.slice(0, 80))} is not a known field`);
    for (const key of required) if (!keys.includes(key)) throw new CertificateError(`${this.name(key)} is missing`);
    this.values = value as Readonly<Record<string, unknown>>;
  }

  has(key: string): boolean {
    return Object.hasOwn(this.values, key);
  }

  get(key: string): unknown {
    return this.values[key];
  }

  text(key: string): string {
    const value = this.values[key];
    if (typeof value !== 'string') throw new CertificateError(`${this.name(key)} must be text`);
    return value;
  }

  count(key: string, min = 0): number {
    const value = this.values[key];
    if (typeof value !== 'number' || !Number.isSafeInteger(value) || Object.is(value, -0) || value < min)
      throw new CertificateError(`${this.name(key)} must be an integer of at least ${String(min)}`);
    return value;
  }

  digest(key: string): Digest {
    const value = this.text(key);
    if (!/^[0-9a-f]{64}$/.test(value))
      throw new CertificateError(`${this.name(key)} must be 64 lower-case hex characters`);
    return value as Digest;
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
    const value = this.values[key];
    if (!Array.isArray(value)) throw new CertificateError(`${this.name(key)} must be a list`);
    if (value.length > max)
      throw new CertificateError(
        `${this.name(key)} has ${String(value.length)} items, but the limit is ${String(max)}`,
      );
    return value;
  }

  texts(key: string, max: number): string[] {
    return this.list(key, max).map((item, index) => {
      if (typeof item !== 'string') throw new CertificateError(`${this.name(key)}[${String(index)}] must be text`);
      return item;
    });
  }

  /** Reads a list of base64url strings. If `length` is given, each must have exactly that many bytes. */
  byteStrings(key: string, max: number, length?: number): Uint8Array[] {
    return this.texts(key, max).map((text, index) => bytesOf(text, `${this.name(key)}[${String(index)}]`, length));
  }

  hashes(key: string, max: number): Uint8Array[] {
    return this.list(key, max).map((item, index) => {
      if (typeof item !== 'string' || !/^[0-9a-f]{64}$/.test(item))
        throw new CertificateError(`${this.name(key)}[${String(index)}] must be 64 lower-case hex characters`);
      return fromHex(item);
    });
  }

  private name(key: string): string {
    return this.path === '' ? key : `${this.path}.${key}`;
  }
}
