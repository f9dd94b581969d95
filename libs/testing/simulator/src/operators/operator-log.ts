import { resultsOf, type CommittedBlock } from '@concordat/consensus';
import { sharedStateModule } from '@concordat/modules';
import { OUTCOMES, toBase64Url, utf8Text, type MemberIndex } from '@concordat/protocol';
import { isFailure, type Result } from '@concordat/shared-state';
import { StateLog } from '../state/state-log';

/** An executed state or system request. */
export interface ExecutedRequest {
  readonly isSystem: boolean;
  /** The request as JSON. */
  readonly text: string;
  /** The public key that signed the envelope. */
  readonly sender: string;
  /** The error code, the status of an approval, `ok`, or `invalid` for a rejected system request. */
  readonly status: string;
}

function statusOf(result: Result | null | undefined): string {
  if (result === null || result === undefined) return 'ok';
  if (isFailure(result)) return result.error;
  return 'status' in result ? result.status : 'ok';
}

/** Yields the state and system requests that a block executed. */
export function* requestsIn(block: CommittedBlock): Generator<ExecutedRequest> {
  let position = 0;
  for (const { id, signer, requests } of block.batch?.envelopes ?? []) {
    const results = resultsOf(sharedStateModule, block).find(({ envelope }) => envelope === id)?.results;
    for (const [index, { category, value }] of requests.entries()) {
      const outcome = block.outcomes[position++];
      if (outcome !== OUTCOMES.decided && outcome !== OUTCOMES.invalid) continue;
      if (signer.kind !== 'client' || (category !== 'state' && category !== 'system')) continue;
      const status = outcome === OUTCOMES.invalid ? 'invalid' : statusOf(results?.[index]);
      yield { isSystem: category === 'system', text: utf8Text(value), sender: toBase64Url(signer.publicKey), status };
    }
  }
}

/** Listens to the correct nodes, and collects each executed block once, in log order. */
export class OperatorLog extends StateLog {
  readonly blocks: CommittedBlock[] = [];
  /** The number of process crashes so far. */
  stops = 0;
  private sequence = 0;

  override stopped(member: MemberIndex): void {
    super.stopped(member);
    this.stops++;
  }

  override executed(member: MemberIndex, block: CommittedBlock): void {
    super.executed(member, block);
    if (block.sequence > this.sequence) this.blocks.push(block);
    this.sequence = Math.max(this.sequence, block.sequence);
  }
}
