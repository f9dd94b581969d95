import { type Entry } from '@concordat/shared-state';
import { jsonValuesIn } from '../log/json-values';
import { type Supersedes } from '../output/earlier-file';

const continues = (entry: Entry, earlier: Entry): boolean =>
  entry.created === earlier.created &&
  (entry.revision === earlier.revision
    ? entry.value === earlier.value
    : entry.revision > earlier.revision && entry.version > earlier.version);

/**
 * An export of keys names neither its swarm nor its prefix. It supersedes an earlier export only if it has each of that
 * export's keys, unchanged or in a later version. Keys with a lease do not count, because no import restores them.
 */
export const supersedesKeys: Supersedes = (earlierFile, nextFile) => {
  using next = jsonValuesIn(nextFile);
  return jsonValuesIn(earlierFile).every((text) => {
    const earlier = JSON.parse(text) as Entry;
    if (typeof earlier.key !== 'string' || typeof earlier.created !== 'number') return false;
    if (typeof earlier.lease === 'number') return true;
    // Both files have their keys in the same order.
    for (let line = next.next(); line.done !== true; line = next.next()) {
      const entry = JSON.parse(line.value) as Entry;
      if (entry.key === earlier.key) return continues(entry, earlier);
    }
    return false;
  });
};

/** `app export --force` asks to replace an export of the same application, whatever its data. */
export const supersedesAppExport =
  (app: unknown): Supersedes =>
  (file) => {
    const [first = ''] = jsonValuesIn(file);
    const header = JSON.parse(first) as Readonly<Record<string, unknown>>;
    return header['app'] === app && 'sha256' in header;
  };
