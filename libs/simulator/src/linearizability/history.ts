// What clients asked of keys and what they were told, in the words of the wire. Nothing here comes from the state machine that is judged by it.

/** A key's value, and the revision of its last change. */
export interface SeenEntry {
  readonly value: string;
  readonly revision: number;
}

/** A key has that value, or that revision: 0 while it is absent. */
export type KeyCondition = { readonly key: string } & ({ readonly value: string } | { readonly revision: number });

/** One operation of a transaction. A branch writes each key once at most. */
export type KeyStep =
  | { readonly op: 'get'; readonly key: string }
  | { readonly op: 'put'; readonly key: string; readonly value: string }
  | { readonly op: 'delete'; readonly key: string };

export interface KeyTransaction {
  readonly op: 'txn';
  readonly if?: readonly KeyCondition[];
  readonly then?: readonly KeyStep[];
  readonly else?: readonly KeyStep[];
}

/** `if_revision` makes a compare-and-set of a put or a delete. */
export type KeyCall = (KeyStep & { readonly if_revision?: number }) | KeyTransaction;

/** `entry` of a get, `deleted` of a delete. */
export interface StepAnswer {
  readonly entry?: SeenEntry | null;
  readonly deleted?: number;
}

/** What a call came to, and the state's revision after it. */
export interface KeyAnswer extends StepAnswer {
  readonly revision: number;
  /** A compare-and-set that lost, with `entry`. */
  readonly error?: 'CONFLICT';
  readonly succeeded?: boolean;
  readonly results?: readonly StepAnswer[];
}

/** One call of one client. All times of a history are read from one clock. */
export interface KeyOperation {
  readonly call: KeyCall;
  readonly startMs: number;
  readonly endMs: number;
  /** `unknown`: it may take effect at any time after its start, also after its end, or never. `refused`: it has none. */
  readonly answer: KeyAnswer | 'unknown' | 'refused';
}

const TEXT_SHOWN = 24;

/** An operation in one line, for people. Long texts are cut in the middle. */
export function operationText({ call, startMs, endMs, answer }: KeyOperation): string {
  const cut = (_: string, value: unknown): unknown =>
    typeof value === 'string' && value.length > 2 * TEXT_SHOWN
      ? `${value.slice(0, TEXT_SHOWN)}...${value.slice(-TEXT_SHOWN)}`
      : value;
  return `${JSON.stringify(call, cut)} from ${startMs.toFixed(1)} to ${endMs.toFixed(1)} ms -> ${JSON.stringify(answer, cut)}`;
}
