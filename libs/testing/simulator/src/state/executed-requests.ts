import { resultsOf, type CommittedBlock } from '@concordat/consensus';
import { sharedStateModule } from '@concordat/modules';
import { OUTCOMES, type Envelope } from '@concordat/protocol';
import type { Result } from '@concordat/shared-state';

/** An executed state or system request. */
export interface LoggedRequest {
  /** Identifies the request's position in the log. */
  readonly id: string;
  readonly envelope: Envelope;
  readonly value: Uint8Array;
  readonly isSystem: boolean;
  readonly isInvalid: boolean;
  /** Undefined for a system request. */
  readonly result: Result | undefined;
}

/** Yields the state and system requests that a block executed. */
export function* requestsIn(block: CommittedBlock): Generator<LoggedRequest> {
  let position = 0;
  for (const envelope of block.batch?.envelopes ?? []) {
    const results = resultsOf(sharedStateModule, block).find((each) => each.envelope === envelope.id)?.results;
    for (const [index, { category, value }] of envelope.requests.entries()) {
      const outcome = block.outcomes[position++];
      const isInvalid = outcome === OUTCOMES.invalid;
      const isSystem = category === 'system';
      if ((outcome !== OUTCOMES.decided && !isInvalid) || (category !== 'state' && !isSystem)) continue;
      const result = results?.[index] ?? undefined;
      yield { id: `${block.sequence}/${position}`, envelope, value, isSystem, isInvalid, result };
    }
  }
}
