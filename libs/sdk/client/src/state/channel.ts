import type {
  AtRevision,
  Changes,
  Outcomes,
  StateOperation,
  StateOperationName,
  WatchQuestion,
} from '@concordat/shared-state';
import type { ServedProtocol } from '../swarm/served-protocol';
import { TIMEOUT_MS, timerMs } from '../swarm/waiting';
import type { Members, CallLimits } from './members';
import { checkedRequest } from './state-error';
import type { CallOptions, KeyAnswer } from './types';

/** The result of the state operation `Op`. */
export type Outcome<Op extends StateOperationName> = AtRevision & Outcomes[Op];

/** A minimal read whose value is ignored. Its response names the current epoch. */
export const EPOCH_READ = { op: 'get', key: '~epoch' } as const;

/** Sends requests to the shared state and, if the client has a genesis, verifies the responses. */
export interface Channel {
  /**
   * The client id. It is undefined if the client has no genesis; members then sign its requests, and the client trusts
   * their responses.
   */
  readonly id: string | undefined;
  readonly members: Members;
  /** The timeout of a call that sets none, if the connection has its own. */
  readonly timeoutMs?: number | undefined;
  /**
   * The maximum interval between lease renewals, in milliseconds. It is a third of the idle time after which members
   * may drop this client from their table of active clients. Absent if the client has no signing key.
   */
  readonly renewalMaxMs?: number;
  /**
   * The deadline of the last request that was executed only after it was signed again, because log time was ahead of
   * this machine's clock. It exceeds log time by at most one request lifetime. Absent without a genesis.
   */
  readonly renewedDeadline?: number;
  /** Absent without a genesis. The members then reject what their protocol lacks. */
  readonly served?: Pick<ServedProtocol, 'require'>;
  /** Executes a validated request. Rejects with a StateError if the request fails. */
  execute(request: StateOperation, limits: CallLimits): Promise<AtRevision>;
  /**
   * Renews unordered leases with a keep-alive, or else with an ordered request. The timeout must not exceed their ttls.
   * The first of them expires in `remainingMs`. Absent if the client has no signing key.
   */
  keepAlive?(leases: readonly number[], limits: CallLimits, remainingMs: number): Promise<Outcomes['renew']>;
  /**
   * Verifies a member's response to a watch, and resolves with its changes. Rejects with an UnprovenError if it is
   * invalid.
   */
  verifyChanges(question: WatchQuestion, answer: Changes, limits: CallLimits): Promise<Changes>;
  /**
   * Resolves once a quorum has recently confirmed that the client's newest known epoch is still current. Absent if the
   * client has no genesis.
   */
  confirmEpoch?(limits: CallLimits): Promise<void>;
  /** Returns the client that a signed watch must name as its reader, if any. Absent without a genesis. */
  readerId?(): string | undefined;
  /** Reads a key with a Merkle proof, and verifies the proof. Absent without a genesis. */
  prove?(key: string, atLeast: number, limits: CallLimits): Promise<KeyAnswer>;
}

/** Returns only the options that every call accepts. A public call rejects others. */
export const callOptionsOf = ({ timeoutMs, signal }: CallOptions): CallOptions => ({ timeoutMs, signal });

/** Returns the limits of a call that starts now. Throws a RangeError for an invalid timeout. */
export const callLimitsOf = (
  { timeoutMs, signal }: CallOptions,
  connection?: Pick<Channel, 'timeoutMs'>,
): CallLimits => ({
  timeoutMs: timerMs(timeoutMs === undefined ? (connection?.timeoutMs ?? TIMEOUT_MS) : timeoutMs),
  startMs: performance.now(),
  signal,
});

/** Validates a request and executes it. */
export async function order<Op extends StateOperationName>(
  channel: Pick<Channel, 'execute' | 'timeoutMs'>,
  request: { readonly op: Op } & Readonly<Record<string, unknown>>,
  options: CallOptions,
): Promise<Outcome<Op>> {
  return (await channel.execute(checkedRequest(request), callLimitsOf(options, channel))) as Outcome<Op>;
}
