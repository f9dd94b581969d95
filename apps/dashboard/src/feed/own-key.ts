const STORAGE_KEY = 'concordat.key';
const SEED_BYTES = 32;

type Kept = Pick<Storage, 'getItem' | 'setItem'>;

/**
 * Returns the Ed25519 seed that this browser stores for the page's origin, or undefined if there is none. Throws if the
 * stored value is damaged.
 */
export function keptKey(storage: Kept): Uint8Array | undefined {
  const hex = storage.getItem(STORAGE_KEY);
  if (hex === null) return undefined;
  if (!/^[0-9a-f]{64}$/.test(hex))
    throw new RangeError(`${STORAGE_KEY} in this browser's local storage is not a valid key`);
  return Uint8Array.fromHex(hex);
}

/**
 * Generates and stores a signing key, unless another tab has already stored one. An existing key must not be replaced,
 * because a policy may already list it as an approver.
 */
export function createKey(storage: Kept): void {
  if (storage.getItem(STORAGE_KEY) !== null) return;
  const seed = crypto.getRandomValues(new Uint8Array(SEED_BYTES));
  storage.setItem(STORAGE_KEY, seed.toHex());
}
