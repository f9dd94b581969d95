import { nativeHash, signatureSuite, type StoredKey } from '@concordat/crypto';
import { clientId, fromBase64Url, type Genesis, swarmId, toBase64Url } from '@concordat/protocol';
import { admissionBytes, type AdmitClient } from '@concordat/shared-state';
import { readJson, usageError } from '@concordat/tooling';
import { z } from 'zod';
import { parsed, partyName } from '../party/public-file';

/** A client's public key, and its signature that it wants to be this party's client under this name. */
export type AdmissionRequest = Required<Pick<AdmitClient, 'party' | 'name' | 'key' | 'proof'>>;
/** What a party decides about its client. */
export type ClientTerms = Pick<AdmitClient, 'role' | 'quota' | 'expires_at'>;

const REQUEST_BYTES_MAX = 16 * 1024;
const base64Url = z.string().refine((text) => Buffer.from(text, 'base64url').toString('base64url') === text);
const requestFile = z.object({ key: base64Url, proof: base64Url });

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

/** Reads the output of `concordat party request`. Throws a CliError unless it is signed for this swarm and name. */
export function readAdmissionRequest(genesis: Genesis, party: string, name: string, file: string): AdmissionRequest {
  const { key, proof } = parsed(requestFile, readJson(file, 'request', REQUEST_BYTES_MAX), `the request ${file}`);
  const signed = admissionBytes(swarmId(nativeHash, genesis), party, name);
  const suite = signatureSuite(genesis.table.signatureScheme);
  const isSigned = suite.verify(fromBase64Url(key), signed, fromBase64Url(proof));
  if (isSigned) return { party, name, key, proof };
  throw usageError(
    `${file} is not signed for ${party}/${name} in this swarm: the client must run \`concordat party request ${party}/${name}\` with your genesis.`,
  );
}

/** Returns the operation that admits a new client. A late copy of it cannot undo a later change of that client. */
export const firstAdmission = (request: AdmissionRequest, terms: ClientTerms): AdmitClient => ({
  ...terms,
  ...request,
  op: 'admit_client',
  if_revision: 0,
});
