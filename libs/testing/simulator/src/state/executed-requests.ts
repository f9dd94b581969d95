import { resultsOf, type CommittedBlock } from '@concordat/consensus';
import { sharedStateModule } from '@concordat/modules';
import { OUTCOMES, type Envelope, type Request } from '@concordat/protocol';
import type { Result } from '@concordat/shared-state';

/** A request in the log. */
export interface OrderedRequest extends Pick<Request, 'category' | 'value'> {
  /** Identifies the request's position in the log. */
  readonly id: string;
  readonly envelope: Envelope;
  readonly outcome: number;
  readonly isSystem: boolean;
  readonly isInvalid: boolean;
  /** Only an executed state request has a result. */
  readonly result: Result | undefined;
}

/** Yields all requests of a block, including those that were not executed. */
export function* orderedIn(block: CommittedBlock): Generator<OrderedRequest> {
  let position = 0;
  for (const envelope of block.batch?.envelopes ?? []) {
    const results = resultsOf(sharedStateModule, block).find((each) => each.envelope === envelope.id)?.results;
    for (const [index, { category, value }] of envelope.requests.entries()) {
      const outcome = block.outcomes[position++] ?? OUTCOMES.refused;
      const isInvalid = outcome === OUTCOMES.invalid;
      const isSystem = category === 'system';
      const result = results?.[index] ?? undefined;
      yield { id: `${block.sequence}/${position}`, envelope, category, value, outcome, isSystem, isInvalid, result };
    }
  }
}

/** Yields the state and system requests that a block executed. */
export function* requestsIn(block: CommittedBlock): Generator<OrderedRequest> {
  for (const request of orderedIn(block)) {
    const { category, outcome, isSystem, isInvalid } = request;
    if ((outcome === OUTCOMES.decided || isInvalid) && (category === 'state' || isSystem)) yield request;
  }
}
