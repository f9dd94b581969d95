import { createKey, keptKey } from './own-key';

function storageOf(kept: string | null = null) {
  return { getItem: () => kept, setItem: (_: string, value: string) => void (kept = value) };
}

describe("the signing key in the browser's local storage", () => {
  it('is created only on request, and is never replaced', () => {
    const [storage, other] = [storageOf(), storageOf()];
    expect(keptKey(storage)).toBeUndefined();
    createKey(storage);
    const first = keptKey(storage);
    for (const each of [storage, other]) createKey(each);
    expect(first).toHaveLength(32);
    expect(keptKey(storage)).toEqual(first);
    expect(keptKey(other)).not.toEqual(first);
  });

  it('is rejected when damaged, with an error that does not reveal the key', () => {
    expect(() => keptKey(storageOf('0123'))).toThrow(
      /^concordat\.key in this browser's local storage is not a valid key$/,
    );
  });
});
