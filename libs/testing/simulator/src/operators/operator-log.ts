import type { CommittedBlock } from '@concordat/consensus';
import { toBase64Url, utf8Text, type MemberIndex } from '@concordat/protocol';
import { isFailure, type AdmittedClient, type Result } from '@concordat/shared-state';
import { requestsIn } from '../state/executed-requests';
import { StateLog } from '../state/state-log';
import { resultOfChange } from './authority';
import { replacedIn } from './request-effects';

/** An executed state or system request. */
export interface ExecutedRequest {
  readonly id: string;
  /** The revisions of the state before and after the request. */
  readonly before: number;
  readonly revision: number;
  readonly isSystem: boolean;
  /** The request as JSON. */
  readonly text: string;
  /** The public key that signed the envelope. It is empty for a gateway. */
  readonly sender: string;
  /** The error code, the status of an approval, `ok`, or `invalid` for a rejected system request. */
  readonly status: string;
  /** The client whose key has been replaced. */
  readonly replaced?: AdmittedClient | undefined;
}

function statusOf(result: Result | undefined): string {
  if (result === undefined) return 'ok';
  if (isFailure(result)) return result.error;
  return 'status' in result ? result.status : 'ok';
}

/** An executed block, with the revision after it. */
export interface ExecutedBlock extends Pick<CommittedBlock, 'sequence' | 'logTime'> {
  readonly requests: readonly ExecutedRequest[];
  readonly revision: number;
}

/** Listens to the correct nodes, and collects each executed block once, in log order. */
export class OperatorLog extends StateLog {
  readonly blocks: ExecutedBlock[] = [];
  /** The number of process crashes so far. */
  stops = 0;
  private sequence = 0;
  private revision = 0;

  override stopped(member: MemberIndex): void {
    super.stopped(member);
    this.stops++;
  }

  executed(_member: MemberIndex, block: CommittedBlock): void {
    const { sequence, logTime } = block;
    if (sequence <= this.sequence) return;
    this.sequence = sequence;
    const requests: ExecutedRequest[] = [];
    for (const { id, envelope, value, isSystem, isInvalid, result } of requestsIn(block)) {
      const sender = envelope.signer.kind === 'client' ? toBase64Url(envelope.signer.publicKey) : '';
      const status = isInvalid ? 'invalid' : statusOf(result);
      const before = this.revision;
      this.revision = Math.max(before, result?.revision ?? 0);
      const replaced = result && replacedIn(resultOfChange(result) ?? result);
      requests.push({ id, before, revision: this.revision, isSystem, text: utf8Text(value), sender, status, replaced });
    }
    this.blocks.push({ sequence, logTime, requests, revision: this.revision });
  }
}
