import { sign, verify, X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { checkBlsPossession, signatureSuite, type StoredKey } from '@concordat/crypto';
import { GUARD_ROLES } from '@concordat/guards';
import { canonicalJson, fromBase64Url, toBase64Url, utf8Bytes } from '@concordat/protocol';
import { cellText, readJson, sha256, usageError } from '@concordat/tooling';
import { z } from 'zod';

const PARTY_FORMAT = 'concordat-party/1';
/** The signature scheme of a swarm that parties found. */
export const SCHEME = 'ed25519';
const FILE_BYTES_MAX = 16 * 1024;

/** Names become file names, so two names must not differ only in case. The length leaves room for a guard's role. */
export const partyName = z
  .string()
  .regex(/^[a-z][a-z0-9-]{0,39}$/, 'must be 1 to 40 characters from a-z 0-9 -, and start with a letter');
export const ipAddress = z.string().refine((text) => isIP(text) !== 0 && !text.includes('%'), 'must be an IP address');
/** A host becomes part of every other party's NATS configuration. */
export const host = z
  .string()
  .refine(
    (text) => /^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$/.test(text) || ipAddress.safeParse(text).success,
    'must be a host name in lower case, or an IP address',
  );
export const port = z.int().min(1).max(65_535);

const bytes = (length: number): z.ZodString =>
  z.string().refine((text) => {
    const decoded = Buffer.from(text, 'base64url');
    return decoded.length === length && decoded.toString('base64url') === text;
  }, `must be ${length} bytes in base64url`);

const ownedKey = z.strictObject({ public_key: bytes(32), proof: bytes(64) });
type OwnedKey = z.output<typeof ownedKey>;

const description = z.strictObject({
  name: partyName,
  host,
  route_port: port,
  /** The port of the member's API. Files of release 0.3.0 lack it. */
  http_port: port.optional(),
  ca: z.string(),
  member: ownedKey,
  bls_key: bytes(48),
  bls_possession: bytes(96),
  operator: ownedKey,
  guards: z.partialRecord(z.enum(GUARD_ROLES), ownedKey),
  /** Present if the party joins an existing swarm: the member's proof of possession for that swarm. */
  join: z.strictObject({ swarm_id: z.string().regex(/^[0-9a-f]{64}$/), proof: bytes(64) }).optional(),
});
const publicFile = z.strictObject({ format: z.literal(PARTY_FORMAT), party: description, signature: bytes(64) });

/** What a party tells the other parties about itself. */
export type Party = z.output<typeof description>;
/** A party's description, signed by its certificate authority. */
export type PublicFile = z.output<typeof publicFile>;

/** Validates a value. Throws a CliError that starts with `what` and names the invalid field. */
export function parsed<T>(schema: z.ZodType<T>, value: unknown, what: string): T {
  const result = schema.safeParse(value);
  if (result.success) return result.data;
  const problems = result.error.issues.map(({ path, message }) => [...path, message].join(': '));
  throw usageError(`${what} is invalid: ${cellText(problems.join('; '))}.`);
}

/** Returns the public key of a party's certificate authority, which stays the same when its certificate is renewed. */
export const authorityKeyOf = ({ ca }: Pick<Party, 'ca'>): string =>
  canonicalJson(new X509Certificate(ca).publicKey.export({ format: 'jwk' }));

/** Returns when a party's certificate authority expires, in milliseconds since 1970. */
export const expiryOf = ({ ca }: Party): number => Date.parse(new X509Certificate(ca).validTo);

/** Returns the party's signing keys, each with its role. */
export const keysOf = ({ member, operator, guards }: Party): [role: string, key: OwnedKey][] =>
  Object.entries({ member, operator, ...guards });

const ownershipBytes = (party: Pick<Party, 'name' | 'ca'>, role: string): Uint8Array =>
  utf8Bytes(canonicalJson([PARTY_FORMAT, 'key', party.name, role, authorityKeyOf(party)]));
const signedText = (party: Party): string => canonicalJson([PARTY_FORMAT, 'party', party]);

/** Signs that a key belongs to this party, so that no other party can list the key as its own. */
export const ownedBy = (party: Pick<Party, 'name' | 'ca'>, role: string, key: StoredKey): OwnedKey => ({
  public_key: toBase64Url(key.publicKey),
  proof: toBase64Url(signatureSuite(SCHEME).sign(key.privateKey, ownershipBytes(party, role))),
});

/** Signs a description with the private key of the party's certificate authority, given in PEM format. */
export const signParty = (party: Party, key: string): PublicFile => ({
  format: PARTY_FORMAT,
  party,
  signature: toBase64Url(sign('sha256', utf8Bytes(signedText(party)), { key, dsaEncoding: 'ieee-p1363' })),
});

/** Returns the hash of everything that a party has signed about itself. */
export const partyDigest = (party: Party): string => sha256(signedText(party));

/**
 * Shortens a hash for comparison by people. It keeps 160 bits, because a founder could search for two versions of its
 * own file with the same fingerprint, and that search needs only the square root of the number of fingerprints.
 */
export const fingerprintOf = (digest: string): string => digest.slice(0, 40).replace(/(.{5})(?=.)/g, '$1-');

function authorityIn({ ca, name }: Party): X509Certificate | undefined {
  try {
    const certificate = new X509Certificate(ca);
    // The parser ignores a second certificate, but the NATS server would trust it.
    const isAlone = certificate.toString() === ca;
    const isOwn = certificate.subject === `CN=Concordat ${name}` && certificate.verify(certificate.publicKey);
    const isP256 = certificate.publicKey.asymmetricKeyDetails?.namedCurve === 'prime256v1';
    return isAlone && isOwn && isP256 && certificate.ca ? certificate : undefined;
  } catch {
    return undefined;
  }
}

function problemOf({ party, signature }: PublicFile): string | undefined {
  const authority = authorityIn(party);
  if (authority === undefined) return `ca must be exactly one self-signed CA certificate of ${party.name}`;
  const signer = { key: authority.publicKey, dsaEncoding: 'ieee-p1363' } as const;
  const isSigned = verify('sha256', utf8Bytes(signedText(party)), signer, fromBase64Url(signature));
  if (!isSigned) return 'it was changed after it was signed';
  const suite = signatureSuite(SCHEME);
  for (const [role, { public_key: key, proof }] of keysOf(party)) {
    const isOwned = suite.verify(fromBase64Url(key), ownershipBytes(party, role), fromBase64Url(proof));
    if (!isOwned) return `it does not prove that the ${role} key belongs to ${party.name}`;
  }
  const refusal = checkBlsPossession(fromBase64Url(party.bls_key), fromBase64Url(party.bls_possession));
  return refusal === undefined ? undefined : 'the proof of possession of the BLS key is invalid';
}

/** Reads and verifies a public file, whose author may be hostile. Throws a CliError if it is invalid. */
export function readPublicFile(path: string): PublicFile {
  const file = parsed(publicFile, readJson(path, 'public file', FILE_BYTES_MAX), `the public file ${path}`);
  const problem = problemOf(file);
  if (problem === undefined) return file;
  throw usageError(`the public file ${path} is invalid: ${problem}. Ask the party for the original file.`);
}
