import type { CommittedBlock } from '@concordat/consensus';
import { utf8Text, type MemberIndex } from '@concordat/protocol';
import type { Halt, Result, StateOperation, StateView, Ticket } from '@concordat/shared-state';
import { isClientKind } from '../clients/names';
import { resultOfChange } from '../operators/authority';
import { requestsIn } from '../state/executed-requests';
import { StateLog } from '../state/state-log';

/** The caller of a request inside an operators' change. */
export const BY_CHANGE = 'operators';

/** An executed request from the log. */
interface Executed {
  readonly id: string;
  readonly sequence: number;
  /** For an approval that applied a change of the state or made it fail, this is the request inside the change. */
  readonly operation: StateOperation;
  /** A client id, a member's node id, or BY_CHANGE. */
  readonly caller: string;
  readonly result: Result;
  /** The log time at which the request was executed. */
  readonly time: number;
  /** The virtual time at which the first correct member executed the request. */
  readonly atMs: number;
}

/** An executed request, with the changes that watchers see for it. */
export interface Step extends Executed {
  readonly tickets: readonly Ticket[];
  readonly halts: readonly Halt[];
}

/** Returns the tickets that changed and the halts that began between two revisions. */
export function ticketChanges(view: StateView, after: number, through: number): Pick<Step, 'tickets' | 'halts'> {
  const changed = through === after ? undefined : view.changes({ of: 'tickets', prefix: '', after, through });
  const valuesOf = <Value>(isWanted: (kind: string, key: string) => boolean): Value[] =>
    (changed?.changes ?? []).flatMap((change) =>
      'value' in change && isWanted(change.kind, change.key) ? ((JSON.parse(change.value) as Value | null) ?? []) : [],
    );
  return {
    tickets: valuesOf<Ticket>((kind) => kind === 'ticket').filter(({ kind }) => !isClientKind(kind)),
    halts: valuesOf<Halt>((_, key) => key.startsWith('~halt/')),
  };
}

function unwrapped(executed: Executed): Executed {
  const { operation } = executed;
  const result = resultOfChange(executed.result);
  if (result === undefined || operation.op !== 'approve_change' || operation.change.kind !== 'state') return executed;
  return { ...executed, operation: operation.change.request as StateOperation, caller: BY_CHANGE, result };
}

/** Listens to the correct nodes, and yields each state request once, in log order. */
export class TicketLog extends StateLog {
  /** The number of process crashes so far. */
  stops = 0;
  private readonly waiting: Executed[] = [];
  private sequence = 0;
  private revision = 0;

  constructor(private readonly nowMs: () => number) {
    super();
  }

  executed(_member: MemberIndex, block: CommittedBlock): void {
    const { sequence, logTime: time } = block;
    if (sequence <= this.sequence) return;
    this.sequence = sequence;
    for (const { id, envelope, value, result } of requestsIn(block)) {
      if (result === undefined) continue;
      const { signer, signerKey } = envelope;
      const caller = signer.kind === 'gateway' ? signer.nodeId : signerKey.slice(2);
      const operation = JSON.parse(utf8Text(value)) as StateOperation;
      this.waiting.push(unwrapped({ id, sequence, operation, caller, result, time, atMs: this.nowMs() }));
    }
  }

  override stopped(member: MemberIndex): void {
    super.stopped(member);
    this.stops++;
  }

  /** Yields the executed requests that have not been yielded yet, up to the revision of a state and up to a sequence. */
  *steps(view: StateView, sequence: number): Generator<Step> {
    for (let next = this.waiting[0]; next && next.result.revision <= view.revision; next = this.waiting[0]) {
      if (next.sequence > sequence) return;
      const after = this.revision;
      this.waiting.shift();
      // A repeated call has the revision of its first result.
      this.revision = Math.max(after, next.result.revision);
      yield { ...next, ...ticketChanges(view, after, this.revision) };
    }
  }
}
