import { utf8Text, type MemberIndex } from '@concordat/protocol';
import { resultOfChange } from '../operators/authority';
import { ReadLog } from '../reads/read-log';
import { requestsIn } from '../state/executed-requests';

/** Records the decisions, and how each node last restored its state. */
export class ClientLog extends ReadLog {
  readonly restored = new Map<MemberIndex, { readonly by: 'restart' | 'snapshot'; readonly revision: number }>();
  private scanned = 0;

  stopped(member: MemberIndex): void {
    this.restored.set(member, { by: 'restart', revision: this.revision });
  }

  installed(member: MemberIndex): void {
    this.restored.set(member, { by: 'snapshot', revision: this.revision });
  }

  /** Returns the cursor of the last unfinished `free_client` for a client. */
  cursorOf(id: string): string | undefined {
    let cursor: string | undefined;
    for (const { value, result } of this.blocks.flatMap((block) => [...requestsIn(block)])) {
      const { next } = (resultOfChange(result) ?? result ?? {}) as { next?: unknown };
      if (typeof next === 'string' && utf8Text(value).includes(id)) cursor = next;
    }
    return cursor;
  }

  /** Yields the keys that have used the other workloads' keys, lock, tickets or application since the last call. */
  *newGuests(): Generator<Uint8Array> {
    const blocks = this.blocks.slice(this.scanned);
    this.scanned = this.blocks.length;
    for (const { envelope, value } of blocks.flatMap((block) => [...requestsIn(block)]))
      if (
        envelope.signer.kind === 'client' &&
        /"key":"(k\/|deed-)|"name":"lock"|"op":"(upload_arguments|call_app)"/.test(utf8Text(value))
      )
        yield envelope.signer.publicKey;
  }
}
