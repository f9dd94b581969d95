import { type Category, type HistoryCursor, OUTCOMES, proposalId } from '@concordat/protocol';
import { executedIn, settledRequest, type DecisionsView, type SettledRequest } from './lookup';

/** One result page of decided requests, newest first. */
export interface HistoryPage {
  readonly decisions: readonly SettledRequest[];
  /** The cursor of the next page. Undefined at the end of the history. */
  readonly next: HistoryCursor | undefined;
}

/** The limits of one result page. */
export interface HistoryBounds {
  readonly requestsMax: number;
  /** The maximum total size of the values. The first value is always included. */
  readonly valueBytesMax: number;
  /** The maximum number of blocks that one page reads, including blocks without decided requests. */
  readonly blocksMax: number;
  /** The categories to skip. Skipped requests do not count towards the request and size limits. */
  readonly without?: ReadonlySet<Category>;
}

const isBelow = (position: HistoryCursor, cursor: HistoryCursor): boolean => {
  if (position.sequence !== cursor.sequence) return position.sequence < cursor.sequence;
  if (position.envelopeIndex !== cursor.envelopeIndex) return position.envelopeIndex < cursor.envelopeIndex;
  return position.requestIndex < cursor.requestIndex;
};

const positionOf = ({ block, envelopeIndex, requestIndex }: SettledRequest): HistoryCursor => ({
  sequence: block.sequence,
  envelopeIndex,
  requestIndex,
});

/** Reads one page of decided requests, newest first, block by block. Throws if the store fails. */
export async function readHistory(
  decisions: Pick<DecisionsView, 'recent'>,
  from: HistoryCursor | undefined,
  bounds: HistoryBounds,
): Promise<HistoryPage> {
  const page: SettledRequest[] = [];
  let bytes = 0;
  let before = from === undefined ? undefined : from.sequence + 1;
  for (let blocks = 0; blocks < bounds.blocksMax; blocks++) {
    const [record] = await decisions.recent(1, before);
    if (record === undefined) return { decisions: page, next: undefined };
    before = record.sequence;
    for (const settled of decidedNewestFirst(record)) {
      if (bounds.without?.has(settled.request.category) === true) continue;
      if (from !== undefined && !isBelow(positionOf(settled), from)) continue;
      bytes += settled.request.value.length;
      const last = page.at(-1);
      if (last !== undefined && (page.length >= bounds.requestsMax || bytes > bounds.valueBytesMax))
        return { decisions: page, next: positionOf(last) };
      page.push(settled);
    }
  }
  // The block limit was reached before the page was full. The caller continues from the last block that was read.
  return { decisions: page, next: { sequence: before ?? 1, envelopeIndex: 0, requestIndex: 0 } };
}

function* decidedNewestFirst(record: Parameters<typeof executedIn>[0]): Generator<SettledRequest> {
  for (let envelopeIndex = (record.batch?.envelopes.length ?? 0) - 1; envelopeIndex >= 0; envelopeIndex--) {
    const executed = executedIn(record, envelopeIndex);
    if (executed === undefined) continue;
    for (let requestIndex = executed.outcomes.length - 1; requestIndex >= 0; requestIndex--) {
      if (executed.outcomes[requestIndex] !== OUTCOMES.decided) continue;
      const settled = settledRequest(executed, requestIndex, proposalId);
      if (settled !== undefined) yield settled;
    }
  }
}
