import { type LogHead, signedHead, signedTicketPage } from '@concordat/audit-log';
import { type LogHeader, logHeaderIn, logItemIn } from '@concordat/client/internal';
import { canonicalJson, unlessThrown } from '@concordat/protocol';
import { validated } from '@concordat/protocol/checks';
import { newestKept, type Supersedes } from '../output/earlier-file';
import { jsonValuesIn } from './json-values';

// These rules compare entries and not only headers, so the export of a log that was rewritten since is kept.

interface Entry {
  readonly index: number;
  readonly text: string;
}

/** An export whose entries can be read once, in the order of their indexes. */
interface Export extends Disposable {
  /** Equal for two exports of the same log, with the same selection. */
  readonly subject: string;
  readonly head: LogHead;
  readonly entries: Iterator<Entry, undefined> & Iterable<Entry>;
}

type Reader = (first: string, rest: Generator<string>) => Omit<Export, typeof Symbol.dispose>;

function open(file: string, read: Reader): Export {
  using stack = new DisposableStack();
  const values = stack.use(jsonValuesIn(file));
  const content = read(String(values.next().value), values);
  const owned = stack.move();
  return { ...content, [Symbol.dispose]: () => owned.dispose() };
}

function* logEntries(header: LogHeader, texts: Iterable<string>): Generator<Entry, undefined> {
  const { archived = 0, receipts } = header;
  const oldest = receipts.at(-1)?.value.size ?? 0;
  let at = 0;
  for (const text of texts) {
    const item = at < archived ? logItemIn(text, at, header) : text;
    yield typeof item === 'string' ? { index: oldest + at - archived, text } : { index: item.index, text: item.entry };
    at++;
  }
}

const readLog: Reader = (first, rest) => {
  const header = logHeaderIn(first);
  const head = header.head.value;
  return { subject: `${header.swarm_id} ${head.log}`, head, entries: logEntries(header, rest) };
};

function* listEntries(texts: Iterable<string>): Generator<Entry, undefined> {
  for (const text of texts) {
    const value = JSON.parse(text) as { readonly entry?: Pick<Entry, 'index'> };
    if (value.entry === undefined) validated(signedTicketPage, value, 'page');
    else yield { index: value.entry.index, text: canonicalJson(value.entry) };
  }
}

const readList: Reader = (first, rest) => {
  const { format, head } = JSON.parse(first) as Readonly<Record<string, unknown>>;
  const { key, value } = validated(signedHead, head, 'head');
  const { query } = validated(signedTicketPage, JSON.parse(String(rest.next().value)), 'page').value;
  return { subject: canonicalJson([format, key, value.log, query]), head: value, entries: listEntries(rest) };
};

/** Returns a function that finds entries in an export. It must be called in the order of their indexes. */
function finderIn({ entries }: Export): (entry: Entry) => boolean {
  let current = entries.next().value;
  return ({ index, text }) => {
    while (current !== undefined && current.index < index) current = entries.next().value;
    return current?.index === index && current.text === text;
  };
}

function isCovered(earlier: Export, next: Export, others: readonly Export[]): boolean {
  if (earlier.subject !== next.subject || earlier.head.size > next.head.size) return false;
  const finders = [next, ...others.filter(({ subject }) => subject === next.subject)].map(finderIn);
  return Iterator.from(earlier.entries).every((entry) => finders.some((has) => has(entry)));
}

/** A list of tickets supersedes an older list with the same selection, if it has all of that list's entries. */
export const supersedesList: Supersedes = (earlierFile, nextFile) => {
  using earlier = open(earlierFile, readList);
  using next = open(nextFile, readList);
  return isCovered(earlier, next, []);
};

/**
 * An export supersedes an older one of the same log, if each older entry is in the new export or in the newest kept
 * copy. A daily export of a log that is pruned thus keeps one copy for each turnover of the log, and not one a day.
 */
export const supersedesLog: Supersedes = (earlierFile, nextFile, target) => {
  using stack = new DisposableStack();
  const opened = (file: string): Export => stack.use(open(file, readLog));
  const kept = newestKept(target);
  const others = kept === undefined ? undefined : unlessThrown(() => [opened(kept)]);
  return isCovered(opened(earlierFile), opened(nextFile), others ?? []);
};
