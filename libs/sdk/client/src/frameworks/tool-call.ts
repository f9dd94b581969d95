import type { GeneratedValues } from './generated-values';

/** What a framework's saved state says about the pause that a call resumes. */
export interface Pause {
  /** The digest of the tool when the run paused. A deployment during the pause does not cost the run its ticket. */
  readonly tool?: string | undefined;
  /** False if the state shows that the call's ticket is not one of version 0.3.0, which names no caller. */
  readonly ownsUnmarked: boolean;
  /** True if the conversation's digest may have changed during the pause, for example because its history was trimmed. */
  readonly mayHaveChanged?: boolean;
  /** A random id of the pause, which then identifies the call instead. */
  readonly id?: string | undefined;
  /** The errors of the calls of a LangGraph node that had ended without an effect, by a digest of the call. */
  readonly ended?: Readonly<Record<string, string>> | undefined;
}

/** One call of a tool. Its `id` stays the same when the framework resumes or replays the call. */
export interface ToolCall {
  readonly id: string | undefined;
  readonly input: unknown;
  /** A digest of the call's place in its conversation. Null if a pause of version 0.3.0 did not record it. */
  readonly conversation?: string | null | undefined;
  readonly generated?: GeneratedValues | undefined;
  readonly pause?: Pause | undefined;
}
