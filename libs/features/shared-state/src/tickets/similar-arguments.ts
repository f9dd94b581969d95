import { endOfValue } from '@concordat/protocol';
import { pointerTokens } from './json-pointer';

/** The differences between two actions' arguments that a caller declares irrelevant (Spec §15.12). */
export interface Tolerance {
  /** JSON pointers to values that describe a call's surroundings. With `by_position`, they start with a position. */
  readonly ignore?: readonly string[] | undefined;
  /** If true, the arguments are a function's parameters: a list of them, or the only one. A list may be longer. */
  readonly by_position?: boolean | undefined;
}

/** The ignored values below a name. Null means the value with that name itself. */
type Ignored = Map<string, Ignored | null>;

function ignoredAt(pointers: readonly string[]): Ignored {
  const root: Ignored = new Map();
  for (const pointer of pointers) {
    const tokens = pointerTokens(pointer);
    let below: Ignored | null = root;
    for (const [depth, token] of tokens.entries()) {
      if (below === null) break;
      const known: Ignored | null | undefined = below.get(token);
      const next: Ignored | null = depth === tokens.length - 1 ? null : known === undefined ? new Map() : known;
      below.set(token, next);
      below = next;
    }
  }
  return root;
}

/** Reads canonical JSON from left to right. */
class Cursor {
  at = 0;
  /** True once this side had a field or parameter that the other side lacks. */
  hasMore = false;

  constructor(readonly text: string) {}

  /** Returns the text of the next value, and moves past it. */
  value(): string {
    const start = this.at;
    this.at = endOfValue(this.text, start);
    return this.text.slice(start, this.at);
  }

  /** Enters a list or object. Yields each name that is not ignored, whose value the caller must then consume. */
  *names(ignored: Ignored | undefined): Generator<string, undefined> {
    const end = this.text[this.at++] === '[' ? ']' : '}';
    for (let index = 0; this.text[this.at] !== end; index++) {
      if (index > 0) this.at++;
      const name = end === ']' ? String(index) : (JSON.parse(this.value()) as string);
      if (end === '}') this.at++;
      if (ignored?.get(name) === null) this.value();
      else yield name;
    }
    this.at++;
    return undefined;
  }
}

/** Which values may have more entries on one side: objects, also the list of parameters, or none inside another list. */
type Extensible = 'objects' | 'parameters' | 'none';

/** Compares the next values of both sides in one pass. Building 1 MiB of small objects would take much longer. */
function matches(one: Cursor, other: Cursor, ignored: Ignored | undefined, extensible: Extensible): boolean {
  const bracket = one.text[one.at];
  const isList = bracket === '[' && extensible !== 'parameters';
  const isStrict = isList || extensible === 'none';
  const isContainer = (bracket === '[' || bracket === '{') && other.text[other.at] === bracket;
  if (!isContainer || (isStrict && ignored === undefined)) return one.value() === other.value();
  const ours = one.names(ignored);
  const theirs = other.names(ignored);
  let name = ours.next().value;
  let otherName = theirs.next().value;
  // Every object would otherwise extend an empty one.
  if ((name === undefined) !== (otherName === undefined)) return false;
  while (name !== undefined || otherName !== undefined) {
    const isOurs = otherName === undefined || (name !== undefined && name <= otherName);
    const isTheirs = name === undefined || (otherName !== undefined && otherName <= name);
    if (isOurs && isTheirs) {
      if (!matches(one, other, ignored?.get(name ?? '') ?? undefined, isStrict ? 'none' : 'objects')) return false;
    } else {
      const longer = isOurs ? one : other;
      longer.value();
      longer.hasMore = true;
      if (isStrict || (one.hasMore && other.hasMore)) return false;
    }
    if (isOurs) name = ours.next().value;
    if (isTheirs) otherName = theirs.next().value;
  }
  return true;
}

/**
 * Returns a test for canonical arguments that are the same as `text`, or differ only by additional fields on one side,
 * as after a deployment that adds an optional parameter.
 */
export function similarTo(text: string, tolerance: Tolerance): (other: string) => boolean {
  const { ignore = [], by_position: byPosition = false } = tolerance;
  const cursorOf = (json: string): Cursor => new Cursor(byPosition && !json.startsWith('[') ? `[${json}]` : json);
  const ignored = ignore.length === 0 ? undefined : ignoredAt(ignore);
  return (other) => matches(cursorOf(text), cursorOf(other), ignored, byPosition ? 'parameters' : 'objects');
}
