import type { EpochStore } from './epoch-cache';

const STORAGE_KEY = 'concordat.epochs';
/** The maximum number of records for one origin. The oldest record is dropped first. */
export const BROWSER_RECORDS_MAX = 16;

interface TextStorage {
  getItem(key: string): string | null;
  setItem(key: string, value: string): void;
}

const storage = (): TextStorage => (globalThis as unknown as { readonly localStorage: TextStorage }).localStorage;
const lines = (): string[] => storage().getItem(STORAGE_KEY)?.split('\n') ?? [];

/** Keeps epoch records in the local storage of the page's origin, one per line. */
export const browserEpochStore: EpochStore = {
  read: (name) =>
    lines()
      .find((line) => line.startsWith(name))
      ?.slice(name.length + 1),
  write(name, record) {
    const others = lines().filter((line) => !line.startsWith(name));
    storage().setItem(STORAGE_KEY, [`${name} ${record}`, ...others].slice(0, BROWSER_RECORDS_MAX).join('\n'));
  },
};
