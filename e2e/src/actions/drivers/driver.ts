import type { Installation } from '../installation';

/** The parts of a call that a scenario can change. A driver ignores those that its entry point does not have. */
export interface Settings {
  /** The action's only argument. */
  readonly value: string;
  readonly cost: number | undefined;
  /** An amount among the arguments of a function, or of a tool behind the proxy or the hook. */
  readonly cents?: number;
  /** The option `key`, or `--once`. */
  readonly key?: string;
  /** Makes each call a new action: `repeat: true`, or no `--once`. */
  readonly repeats?: boolean;
  /** The option `--again`. */
  readonly again?: boolean;
  /** The id that the model gives to its tool call. */
  readonly callId: string;
  /** An agent's conversation, or a coding agent's session. */
  readonly session: string;
  /** Runs the agent from its first message, instead of resuming its paused run. */
  readonly startsOver?: boolean;
  /** The credential for the bank. */
  readonly token: string;
  /** Selects one of two functions that have the same name. */
  readonly code: 'original' | 'changed';
  /** Names the directory of the store. A new name is an empty disk. */
  readonly disk: string;
  /** Calls with different numbers run in different processes. */
  readonly replica: number;
  /** Waits in the call, instead of returning when the action cannot run yet. */
  readonly waits?: boolean;
  /** The response does not reach the model. An MCP host then cancels its request. */
  readonly losesResponse?: boolean;
  /** Selects the swarm by its directory, instead of by an address and a genesis. */
  readonly isLocal?: boolean;
}

export interface SwarmAccess {
  readonly folder: string;
  readonly server: string;
  readonly genesisFile: string;
  readonly keyFile: string;
  /** If set, the caller selects the swarm by this context file. */
  readonly context?: string;
}

export interface Call extends Settings {
  readonly kind: string;
  readonly swarm: SwarmAccess;
  readonly bankUrl: string;
  /** The absolute path of `disk`. */
  readonly store: string;
}

/** Why a call did not succeed. */
export type Refusal =
  'waiting' | 'running' | 'unsure' | 'rejected' | 'key reused' | 'blocked' | 'over budget' | 'ended';

export interface Reply {
  readonly status: 'success' | Refusal | 'unexpected';
  /** What the program or the model received. */
  readonly text: string;
}

/** Makes calls through one entry point, as its users do. */
export interface Driver {
  call(call: Call, installation: Installation): Promise<Reply>;
  /** Returns the warnings that the entry point has printed. */
  log(): string;
  /** Sends SIGKILL to the entry point's processes. The next call starts a new one. */
  kill(): Promise<void>;
  /** Ends a scenario that has passed. */
  release(): Promise<void>;
}

export const WAIT_MS = 120_000;

/** Programs receive the error codes, and models receive the sentences. */
const REFUSALS: readonly (readonly [Refusal, RegExp])[] = [
  ['waiting', /STILL_WAITING|is waiting for (approval|votes)/],
  ['running', /STILL_RUNNING|still running|is running|is started/],
  ['unsure', /UNSURE|is unsure|may have had/],
  ['over budget', /OVER_BUDGET|budget/],
  ['rejected', /REJECTED|REFUSED|was rejected|is refused/],
  ['key reused', /KEY_REUSED|key has ticket/],
  ['ended', /LAPSED|NO_EFFECT/],
];

/** Returns the reply for an error. Its code takes precedence over its text. */
export function refusal(text: string, code = text): Reply {
  const [status = 'unexpected'] = REFUSALS.find(([, pattern]) => pattern.test(code)) ?? [];
  return { status, text };
}
