import {
  appoint,
  type GuardRole,
  type KeyVerifier,
  type KeySigner,
  type Signed,
  type SignedAppointment,
} from '@concordat/guards';
import { asciiBytes, digest, equalBytes, portableHash } from '@concordat/protocol';
import { LogChain } from '../chain';
import type { LogEvent } from '../entry';
import { signHead, type LogHead } from '../head';

/** The id of the test swarm. */
export const SWARM_ID = digest('a'.repeat(64));
/** The fixed current time of the tests. */
export const NOW = 1_800_000_000_000;

/** A fake verifier. The "signature" is a hash of the public key and the bytes, so it is not secure. */
export const verify: KeyVerifier = (key, bytes, signature) => equalBytes(portableHash(key, bytes), signature);
/** Returns a fake signer whose key is derived from `name`. */
export const signerOf = (name: string): KeySigner => {
  const publicKey = portableHash(asciiBytes(name));
  return { publicKey, sign: (bytes) => portableHash(publicKey, bytes) };
};

/** Returns an appointment that allows the key named `of` to write the log `log`. */
export const appointed = (
  log = 'logger',
  options: { readonly role?: GuardRole; readonly of?: string; readonly by?: string; readonly until?: number } = {},
): SignedAppointment => {
  const { role = 'memory-logger', of = log, by = 'operator', until = NOW } = options;
  return appoint(SWARM_ID, { nodeId: log, role, publicKey: signerOf(of).publicKey, until }, signerOf(by));
};

/** Returns a decision event. `batch` determines its batch digest. */
export const decision = (sequence: number, batch = 'a'): LogEvent => ({
  kind: 'decision',
  ...{ epoch: 0, sequence, view: 0, time: NOW + sequence, batch: portableHash(asciiBytes(batch)).toHex() },
});

/** Returns a log with `count` decisions, and the text of each entry. */
export function logOf(count: number): { readonly chain: LogChain; readonly texts: readonly string[] } {
  const chain = new LogChain(portableHash);
  const texts = Array.from({ length: count }, (_, index) =>
    chain.append(decision(index + 1), NOW + index, index % 5 === 0),
  );
  return { chain, texts };
}

/** Returns the signed head of the log at `size` entries. */
export const headOf = ({ tree }: LogChain, size = tree.size, log = 'logger'): Signed<LogHead> =>
  signHead(SWARM_ID, { log, size, root: tree.root(size).toHex() }, signerOf(log));
