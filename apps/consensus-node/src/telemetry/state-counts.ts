import { resultsOf, type CommittedBlock } from '@concordat/consensus';
import { sharedStateModule } from '@concordat/modules';
import { type Request } from '@concordat/protocol';
import { isFailure, readStateRequest, type Result } from '@concordat/shared-state';
import { type NodeMetrics } from '@concordat/telemetry';

/**
 * Returns whether a request is a member's vote that leases have expired. Members send these votes with critical
 * priority, so requests with any other priority are not parsed.
 */
function isExpiry({ priority, value }: Request): boolean {
  const request = priority === 'critical' ? readStateRequest(value) : undefined;
  return request !== undefined && !isFailure(request) && request.op === 'expire';
}

/** Counts the outcomes of shared-state requests. A batch without such requests costs only one comparison. */
export class StateCounts {
  /**
   * The revision of the shared state after the previous request. Undefined if this member did not execute that request,
   * for example after a state transfer.
   */
  private revision: number | undefined;

  constructor(private readonly metrics: Pick<NodeMetrics['state'], 'requests' | 'leasesExpired'>) {}

  onExecuted(block: Pick<CommittedBlock, 'batch' | 'results'>): void {
    const results = resultsOf(sharedStateModule, block);
    if (results.length === 0) return;
    let at = 0;
    for (const envelope of block.batch?.envelopes ?? []) {
      const executed = results[at];
      if (executed?.envelope !== envelope.id) continue;
      at++;
      for (const [index, request] of envelope.requests.entries()) {
        const result = executed.results[index];
        if (result !== undefined && result !== null) this.count(request, result);
      }
    }
  }

  /** Resets the revision after a state transfer. */
  onInstalled(): void {
    this.revision = undefined;
  }

  private count(request: Request, result: Result): void {
    this.metrics.requests.inc(isFailure(result) ? result.error : 'ok');
    // A repeated call of an application has the revision of its first result.
    if ('output' in result && result.revision < (this.revision ?? Infinity)) return;
    // Each expired lease increments the revision by one.
    const revisions = result.revision - (this.revision ?? result.revision);
    if (revisions > 0 && isExpiry(request)) this.metrics.leasesExpired.inc(revisions);
    this.revision = result.revision;
  }
}
