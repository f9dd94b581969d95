import { resultsOf, type CommittedBlock } from '@concordat/consensus';
import { sharedStateModule } from '@concordat/modules';
import { isFailure } from '@concordat/shared-state';
import { type NodeMetrics } from '@concordat/telemetry';

/** Counts the outcomes of a block's shared-state requests. */
export function countStateResults({ requests }: NodeMetrics['state'], block: Pick<CommittedBlock, 'results'>): void {
  for (const { results } of resultsOf(sharedStateModule, block))
    for (const result of results) if (result !== null) requests.inc(isFailure(result) ? result.error : 'ok');
}
