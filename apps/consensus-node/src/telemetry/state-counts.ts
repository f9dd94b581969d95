import { type CommittedBlock } from '@concordat/consensus';
import { type Request } from '@concordat/protocol';
import { isFailure, readStateRequest, type Result } from '@concordat/shared-state';
import { type NodeMetrics } from '@concordat/telemetry';

/** Members say it with the highest priority: no other request is read again. */
function isExpiry({ priority, value }: Request): boolean {
  const request = priority === 'critical' ? readStateRequest(value) : undefined;
  return request !== undefined && !isFailure(request) && request.op === 'expire';
}

/** Counts what requests about the shared state came to. A batch without any costs one comparison. */
export class StateCounts {
  /** After the last request; undefined where this member has not executed that one. */
  private revision: number | undefined;

  constructor(private readonly metrics: Pick<NodeMetrics['state'], 'requests' | 'leasesExpired'>) {}

  onExecuted({ batch, results }: Pick<CommittedBlock, 'batch' | 'results'>): void {
    if (results === undefined) return;
    let at = 0;
    for (const { id, requests } of batch?.envelopes ?? []) {
      const executed = results[at];
      if (executed?.envelope !== id) continue;
      at++;
      for (const [index, request] of requests.entries()) {
        const result = executed.results[index];
        if (result !== undefined && result !== null) this.count(request, result);
      }
    }
  }

  /** A state was taken over. */
  onInstalled(): void {
    this.revision = undefined;
  }

  private count(request: Request, result: Result): void {
    this.metrics.requests.inc(isFailure(result) ? result.error : 'ok');
    // Each lease ends at a revision of its own.
    const revisions = result.revision - (this.revision ?? result.revision);
    if (revisions > 0 && isExpiry(request)) this.metrics.leasesExpired.inc(revisions);
    this.revision = result.revision;
  }
}
