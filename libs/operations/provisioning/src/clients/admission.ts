import { nativeHash, signatureSuite, type StoredKey } from '@concordat/crypto';
import { clientId, fromBase64Url, type Genesis, swarmId, toBase64Url } from '@concordat/protocol';
import {
  admissionBytes,
  type AdmitClient,
  type AdmittedClient,
  fullName,
  type ReplaceClientKey,
  replacementBytes,
} from '@concordat/shared-state';
import { readJson, usageError } from '@concordat/tooling';
import { z } from 'zod';
import { parsed, partyName } from '../party/public-file';

/** A client's public key, and its signature that it wants to be this party's client under this name. */
export type AdmissionRequest = Required<Pick<AdmitClient, 'party' | 'name' | 'key' | 'proof'>>;
/** What a party decides about its client. */
export type ClientTerms = Pick<AdmitClient, 'role' | 'quota' | 'expires_at'>;

const REQUEST_BYTES_MAX = 16 * 1024;
const base64Url = z.string().refine((text) => Buffer.from(text, 'base64url').toString('base64url') === text);
const requestFile = z.object({
  key: base64Url,
  proof: base64Url,
  client_id: z.string().optional(),
  replacement_proof: base64Url.optional(),
});

const readRequest = (file: string): z.output<typeof requestFile> =>
  parsed(requestFile, readJson(file, 'request', REQUEST_BYTES_MAX), `the request ${file}`);

/** Returns the hash of a key, which is a client's id unless the key replaces an earlier one. */
export const idOf = ({ key }: Pick<AdmitClient, 'key'>): string => clientId(nativeHash, fromBase64Url(key));

/** Throws a CliError unless a client can have this name. */
export const checkName = (name: string): string => parsed(partyName, name, `the name ${name}`);

/** Signs a request for admission with the client's key. Throws a CliError if the name or the key cannot be used. */
export function requestAdmission(genesis: Genesis, party: string, name: string, key: StoredKey): AdmissionRequest {
  const scheme = genesis.table.signatureScheme;
  if (key.scheme !== scheme)
    throw usageError(`the client's key is for ${key.scheme}, but the swarm signs with ${scheme}: use another key.`);
  const signed = admissionBytes(swarmId(nativeHash, genesis), party, checkName(name));
  const proof = toBase64Url(signatureSuite(scheme).sign(key.privateKey, signed));
  return { party, name, key: toBase64Url(key.publicKey), proof };
}

/** Signs that a key is to act for the client with this id. */
export function signReplacement(genesis: Genesis, id: string, key: StoredKey): ReplaceClientKey {
  const proof = signatureSuite(key.scheme).sign(key.privateKey, replacementBytes(swarmId(nativeHash, genesis), id));
  return { op: 'replace_client_key', id, key: toBase64Url(key.publicKey), proof: toBase64Url(proof) };
}

export function isSignedReplacement(genesis: Genesis, { id, key, proof }: ReplaceClientKey): boolean {
  const signed = replacementBytes(swarmId(nativeHash, genesis), id);
  const suite = signatureSuite(genesis.table.signatureScheme);
  return suite.verify(Buffer.from(key, 'base64url'), signed, Buffer.from(proof, 'base64url'));
}

/** Returns the output of `concordat client request`. A key that names a client also asks to replace that client's key. */
export function signRequest(
  genesis: Genesis,
  party: string,
  name: string,
  key: StoredKey,
): z.input<typeof requestFile> {
  const admission = requestAdmission(genesis, party, name, key);
  if (key.clientId === undefined) return admission;
  return {
    ...admission,
    client_id: key.clientId,
    replacement_proof: signReplacement(genesis, key.clientId, key).proof,
  };
}

/** Reads the output of `concordat client request`. Throws a CliError unless it asks to replace this client's key. */
export function readReplacement(genesis: Genesis, client: AdmittedClient, file: string): ReplaceClientKey {
  const { key, replacement_proof: proof } = readRequest(file);
  const request = { op: 'replace_client_key', id: client.id, key, proof: proof ?? '' } as const;
  if (proof !== undefined && isSignedReplacement(genesis, request)) return request;
  throw usageError(
    `${file} does not ask to replace the key of ${fullName(client)} in this swarm: the client must create its key with \`concordat setup key FILE --replaces ${client.id}\`, and run \`concordat client request\` with your genesis.`,
  );
}

/** Reads the output of `concordat client request`. Throws a CliError unless it is signed for this swarm and name. */
export function readAdmissionRequest(
  genesis: Genesis,
  party: string,
  name: string,
  file: string,
): AdmissionRequest & Pick<StoredKey, 'clientId'> {
  const { key, proof, client_id: client } = readRequest(file);
  const signed = admissionBytes(swarmId(nativeHash, genesis), party, name);
  const suite = signatureSuite(genesis.table.signatureScheme);
  const isSigned = suite.verify(fromBase64Url(key), signed, fromBase64Url(proof));
  if (isSigned) return { party, name, key, proof, clientId: client };
  throw usageError(
    `${file} is not signed for ${party}/${name} in this swarm: the client must run \`concordat client request ${party}/${name}\` with your genesis.`,
  );
}

/** Returns the operation that admits a new client. A late copy of it cannot undo a later change of that client. */
export const firstAdmission = ({ party, name, key, proof }: AdmissionRequest, terms: ClientTerms): AdmitClient => ({
  ...terms,
  party,
  name,
  key,
  proof,
  op: 'admit_client',
  if_revision: 0,
});
