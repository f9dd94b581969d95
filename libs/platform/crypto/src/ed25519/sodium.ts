import { createRequire } from 'node:module';
import type * as Sodium from 'sodium-native';
import { asBuffer } from '../bytes';
import { createBackend, type Ed25519Backend } from './backend';
import { PUBLIC_KEY_BYTES, SIGNATURE_BYTES } from './rule';

const SECRET_KEY_BYTES = 64;

/** Loads the libsodium binding. Returns undefined on a platform without its binary. */
function load(): typeof Sodium | undefined {
  try {
    // A static import would crash the process on a platform without the binary.
    return createRequire(__filename)('sodium-native') as typeof Sodium;
  } catch {
    return undefined;
  }
}

interface SodiumKeys {
  readonly publicKey: Buffer;
  readonly secretKey: Buffer;
}

function keysOf(sodium: typeof Sodium, seed: Uint8Array): SodiumKeys {
  const publicKey = asBuffer(new Uint8Array(PUBLIC_KEY_BYTES));
  const secretKey = asBuffer(new Uint8Array(SECRET_KEY_BYTES));
  sodium.crypto_sign_seed_keypair(publicKey, secretKey, asBuffer(seed));
  return { publicKey, secretKey };
}

/** Ed25519 using libsodium, the fastest backend. Returns undefined if sodium-native does not load. */
export function sodiumBackend(): Ed25519Backend | undefined {
  const sodium = load();
  if (sodium === undefined) return undefined;
  // V8 keeps an array of this size in its heap, and would have to move it out before native code can use it.
  const scratch = Buffer.alloc(SIGNATURE_BYTES);
  return createBackend<Buffer>({
    name: 'sodium-native',
    importKey: (publicKey) => asBuffer(new Uint8Array(publicKey)),
    verify(key, message, signature) {
      if (signature.length !== SIGNATURE_BYTES) return false;
      scratch.set(signature);
      return sodium.crypto_sign_verify_detached(scratch, asBuffer(message), key);
    },
    isPrimeOrderPoint: (publicKey) => sodium.crypto_core_ed25519_is_valid_point(asBuffer(publicKey)),
    prepareSigner(seed) {
      const { secretKey } = keysOf(sodium, seed);
      return (message) => {
        sodium.crypto_sign_detached(scratch, asBuffer(message), secretKey);
        return new Uint8Array(scratch);
      };
    },
    publicKeyOf: (seed) => new Uint8Array(keysOf(sodium, seed).publicKey),
  });
}
