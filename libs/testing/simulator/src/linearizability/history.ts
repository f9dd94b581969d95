// Types for the history of client calls and responses, in their wire format. They deliberately share nothing with the
// state machine under test.

/** A key's value, and the revision of its last change. */
export interface SeenEntry {
  readonly value: string;
  readonly revision: number;
}

/** A condition that a key has a given value or revision. An absent key has revision 0. */
export type KeyCondition = { readonly key: string } & ({ readonly value: string } | { readonly revision: number });

/** One operation of a transaction. A branch writes each key at most once. */
export type KeyStep =
  | { readonly op: 'get'; readonly key: string }
  | { readonly op: 'put'; readonly key: string; readonly value: string }
  | { readonly op: 'delete'; readonly key: string };

interface KeyTransaction {
  readonly op: 'txn';
  readonly if?: readonly KeyCondition[];
  readonly then?: readonly KeyStep[];
  readonly else?: readonly KeyStep[];
}

/** A client's call. `if_revision` turns a put or a delete into a compare-and-set. */
export type KeyCall = (KeyStep & { readonly if_revision?: number }) | KeyTransaction;

/** The result of one step: `entry` for a get, `deleted` for a delete. */
export interface StepAnswer {
  readonly entry?: SeenEntry | null;
  readonly deleted?: number;
}

/** The response to a call, with the state's revision after it. */
export interface KeyAnswer extends StepAnswer {
  readonly revision: number;
  /** Set if a compare-and-set failed. `entry` then contains the key's current entry. */
  readonly error?: 'CONFLICT';
  readonly succeeded?: boolean;
  readonly results?: readonly StepAnswer[];
}

/** One call by one client. All times in a history come from the same clock. */
export interface KeyOperation {
  readonly call: KeyCall;
  readonly startMs: number;
  readonly endMs: number;
  /**
   * The response. `unknown` means that no response arrived: the call may take effect at any time after `startMs`, even
   * after `endMs`, or never. `refused` means that the call had no effect.
   */
  readonly answer: KeyAnswer | 'unknown' | 'refused';
}

const TEXT_SHOWN = 24;

/** Formats an operation as one human-readable line. Long strings are shortened in the middle. */
export function operationText({ call, startMs, endMs, answer }: KeyOperation): string {
  const cut = (_: string, value: unknown): unknown =>
    typeof value === 'string' && value.length > 2 * TEXT_SHOWN
      ? `${value.slice(0, TEXT_SHOWN)}...${value.slice(-TEXT_SHOWN)}`
      : value;
  return `${JSON.stringify(call, cut)} from ${startMs.toFixed(1)} to ${endMs.toFixed(1)} ms -> ${JSON.stringify(answer, cut)}`;
}
