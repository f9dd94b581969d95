import { endOfValue } from '@concordat/protocol';
import { TICKET_BOUNDS } from './bounds';

const WORDS: ReadonlySet<string> = new Set(['true', 'false', 'null']);

/**
 * Checks JSON text in one pass without building its value. Every member checks every ticket request, and building 1 MiB
 * of small objects would block the member for much longer. Each method consumes one item, and returns false or
 * undefined if it is not canonical.
 */
class Scanner {
  at = 0;

  constructor(private readonly text: string) {}

  /** `levels` is the number of nested lists and objects that the value may have. */
  value(levels: number): boolean {
    if (this.take('[')) return levels > 0 && this.list(levels - 1);
    if (this.take('{')) return levels > 0 && this.object(levels - 1);
    if (this.text[this.at] === '"') return this.string() !== undefined;
    const token = this.token();
    const number = Number(token);
    return WORDS.has(token) || (Math.abs(number) <= Number.MAX_SAFE_INTEGER && String(number) === token);
  }

  private list(levels: number): boolean {
    if (this.take(']')) return true;
    do {
      if (!this.value(levels)) return false;
    } while (this.take(','));
    return this.take(']');
  }

  private object(levels: number): boolean {
    if (this.take('}')) return true;
    let previous: string | undefined;
    do {
      const name = this.string();
      if (name === undefined || (previous !== undefined && name <= previous)) return false;
      if (!this.take(':') || !this.value(levels)) return false;
      previous = name;
    } while (this.take(','));
    return this.take('}');
  }

  /** Throws a SyntaxError if the string is not valid JSON. */
  private string(): string | undefined {
    if (this.text[this.at] !== '"') return undefined;
    const token = this.token();
    const value = JSON.parse(token) as string;
    return JSON.stringify(value) === token && value.isWellFormed() ? value : undefined;
  }

  private token(): string {
    const start = this.at;
    this.at = endOfValue(this.text, start);
    return this.text.slice(start, this.at);
  }

  private take(character: string): boolean {
    const isNext = this.text[this.at] === character;
    if (isNext) this.at++;
    return isNext;
  }
}

/** Returns true if `text` is in the canonical form that `canonicalArguments` produces. */
export function areCanonical(text: string): boolean {
  const scanner = new Scanner(text);
  try {
    return scanner.value(TICKET_BOUNDS.argumentDepth) && scanner.at === text.length;
  } catch (error) {
    if (error instanceof SyntaxError) return false;
    throw error;
  }
}
