import { type ClientSigner, createClientSigner, nativeHash, readKeyFile, signatureSuite } from '@concordat/crypto';
import { type Genesis, swarmId } from '@concordat/protocol';
import { checkedPin, type EpochPin } from '../epochs/epoch-pin';
import { fileEpochStore } from '../epochs/file-epoch-store';
import type { VerifierPrimitives } from '../verifier';
import { checkedClientId, type Trust } from './trust';

/** The options of `connect` that select the client's key and its oldest trusted epoch. */
export interface TrustOptions {
  readonly privateKey?: Uint8Array;
  readonly clientId?: string | undefined;
  readonly keyFile?: string;
  readonly accessKeyFile?: string | undefined;
  readonly pin?: EpochPin | undefined;
}

type OwnKey = Pick<TrustOptions, 'privateKey' | 'clientId'>;

function keyOf(options: TrustOptions, genesis: Genesis): OwnKey {
  const { privateKey, keyFile } = options;
  checkedClientId(options);
  if (keyFile === undefined) return options;
  if (privateKey !== undefined) throw new TypeError('keyFile: pass either keyFile or privateKey, not both');
  return keyIn('keyFile', keyFile, genesis);
}

function keyIn(option: string, file: string, { table }: Genesis): OwnKey {
  const key = readKeyFile(file);
  if (key.scheme !== table.signatureScheme)
    throw new TypeError(`${option}: the key is for ${key.scheme}, but the swarm signs with ${table.signatureScheme}`);
  return key;
}

/** Creates a client's identity in a swarm. Throws a TypeError or a KeyFileError for an unusable option. */
export function trustOf(genesis: Genesis, primitives: VerifierPrimitives, options: TrustOptions): Trust {
  const { privateKey, clientId } = keyOf(options, genesis);
  const pin = options.pin === undefined ? undefined : checkedPin(options.pin);
  const suite = signatureSuite(genesis.table.signatureScheme);
  const id = swarmId(nativeHash, genesis);
  const signerOf = (key = suite.generate().privateKey): ClientSigner =>
    createClientSigner({ suite, privateKey: key, hash: nativeHash, swarmId: id });
  const sessions = {
    createSession: () => signerOf(),
    isKeyShared: privateKey !== undefined,
    isKeyTemporary: privateKey === undefined,
  };
  return {
    genesis,
    pin,
    primitives,
    epochStore: fileEpochStore(),
    signer: signerOf(privateKey),
    clientId,
    ...sessions,
  };
}

/** Returns the identity whose key the client proves to members. */
export function accessIdentityOf(trust: Trust, { accessKeyFile }: TrustOptions): Pick<Trust, 'signer' | 'clientId'> {
  const { genesis, primitives } = trust;
  if (accessKeyFile === undefined) return trust;
  return trustOf(genesis, primitives, keyIn('accessKeyFile', accessKeyFile, genesis));
}
