import { type EnvelopeResults } from '@concordat/consensus';
import { answerBytes } from '@concordat/shared-state';

type Results = EnvelopeResults['results'];

/** Results above this size are kept apart: a flood of large reads must not push out what small writes came to. */
const SMALL_BYTES_MAX = 16 * 1024;
/** Of either sort. */
const BYTES_MAX = 16 * 1024 * 1024;
/** What an envelope's id and its place in a map take. */
const ITEM_BYTES = 160;

interface Shelf {
  readonly items: Map<string, { readonly results: Results; readonly bytes: number }>;
  bytes: number;
}

const createShelf = (): Shelf => ({ items: new Map(), bytes: 0 });

/** What the latest envelopes came to, for their clients and for members that ask for a signature. */
export class RecentResults {
  private readonly small = createShelf();
  private readonly large = createShelf();

  get(envelope: string): Results | undefined {
    return (this.small.items.get(envelope) ?? this.large.items.get(envelope))?.results;
  }

  /** An envelope that is ordered again keeps its first results. */
  add({ envelope, results }: EnvelopeResults): void {
    if (this.get(envelope) !== undefined) return;
    const bytes = ITEM_BYTES + answerBytes(results);
    const shelf = bytes > SMALL_BYTES_MAX ? this.large : this.small;
    shelf.items.set(envelope, { results, bytes });
    shelf.bytes += bytes;
    if (shelf.bytes <= BYTES_MAX) return;
    // Many at once: each new iterator passes over all that was deleted before.
    for (const [oldest, item] of shelf.items) {
      if (shelf.bytes <= 0.9 * BYTES_MAX) return;
      shelf.bytes -= item.bytes;
      shelf.items.delete(oldest);
    }
  }
}
