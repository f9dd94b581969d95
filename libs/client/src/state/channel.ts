import type {
  AtRevision,
  Changes,
  Outcomes,
  StateOperation,
  StateOperationName,
  WatchQuestion,
} from '@concordat/shared-state';
import { TIMEOUT_MS, timerMs } from '../swarm/waiting';
import type { Members, Patience } from './members';
import { checkedRequest } from './state-error';
import type { CallOptions, KeyAnswer } from './types';

/** What a request of that name gives. */
export type Outcome<Op extends StateOperationName> = AtRevision & Outcomes[Op];

/** How requests reach the shared state, and how far their answers are believed. */
export interface Channel {
  /** Client id; undefined where members sign for the client, and it believes them. */
  readonly id: string | undefined;
  readonly members: Members;
  /** Longest time between two renewals that keeps this client in the members' client table. Absent for a client without a key. */
  readonly renewalMaxMs?: number;
  /** Has a valid request executed. Rejects with a StateError where it fails. */
  execute(request: StateOperation, patience: Patience): Promise<AtRevision>;
  /** What a member told a watcher, if it is to be believed. Rejects with an UnprovenError. */
  believe(question: WatchQuestion, answer: Changes, patience: Patience): Promise<Changes>;
  /** Resolves when a quorum has recently confirmed the client's epoch. Absent where no signature can be checked. */
  confirmEpoch?(patience: Patience): Promise<void>;
  /** Absent where no proof can be checked. */
  prove?(key: string, atLeast: number, patience: Patience): Promise<KeyAnswer>;
}

/** From now on. Throws a RangeError for what is no time. */
export const patienceOf = ({ timeoutMs = TIMEOUT_MS, signal }: CallOptions): Patience => ({
  timeoutMs: timerMs(timeoutMs),
  startMs: performance.now(),
  signal,
});

/** Checks a request, and has it executed. */
export async function order<Op extends StateOperationName>(
  channel: Channel,
  request: { readonly op: Op } & Readonly<Record<string, unknown>>,
  options: CallOptions,
): Promise<Outcome<Op>> {
  return (await channel.execute(checkedRequest(request), patienceOf(options))) as Outcome<Op>;
}
