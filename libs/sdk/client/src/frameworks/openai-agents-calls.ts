import { randomUUID } from 'node:crypto';
import { conversationOf, digestOf, type NamedConversation } from './conversation';
import { checkMembers } from './framework-members';
import type { ToolCall } from './tool-call';

type Decisions = Record<string, { readonly approved: boolean | string[]; readonly rejected: boolean | string[] }>;

export interface RunContext {
  readonly context?: unknown;
  toJSON?(): { readonly approvals?: Decisions };
  _mergeApprovals?(decisions: Decisions): void;
}

interface CallRecord {
  /** Makes the record unique, because the SDK drops duplicates. */
  readonly turn: string;
  /** Fixed when the model makes the call, because the context can change during a pause. */
  readonly conversation: string | undefined;
  readonly tool: string | undefined;
  readonly hasEnded?: true;
}

type Origin = Pick<ToolCall, 'conversation' | 'pause'>;

/**
 * Identifies one call within a run. The SDK shows a tool neither the messages nor an id of the run, so each new call
 * gets a random value. The run's approval decisions hold it, under a name that no tool can have: they are the only part
 * of a saved `RunState` that a tool can extend without changing the user's context.
 */
export class RunCall {
  private readonly name: string;

  constructor(
    private readonly run: RunContext | undefined,
    private readonly id: string | undefined,
    tool: string,
    sent: unknown,
    private readonly named?: NamedConversation,
  ) {
    this.name = `concordat/${digestOf([tool, id, sent]).slice(0, 32)}`;
  }

  /** Returns true if the run has paused for this call, and the program has approved it. */
  isApproved(): boolean {
    return Object.values(this.decisions()).some(
      ({ approved }) => Array.isArray(approved) && approved.includes(this.id ?? ''),
    );
  }

  /** Records a call that the model has just made, unless the run has already paused for it. */
  begin(tool: string | undefined): Origin {
    const known = this.record();
    if (known !== undefined && !known.hasEnded) return this.origin(true);
    const turn = randomUUID();
    this.save({ turn, tool, conversation: this.conversation(turn) });
    return this.origin(false);
  }

  origin(isResumed: boolean): Origin {
    const record = this.record();
    const pause = { tool: record?.tool, ownsUnmarked: record === undefined, mayHaveChanged: record === undefined };
    return {
      conversation: record ? record.conversation : this.conversation(),
      pause: isResumed ? pause : undefined,
    };
  }

  /** A later run with the same `RunContext`, such as that of a nested agent, may use the call's id again. */
  end(): void {
    const record = this.record();
    if (record !== undefined) this.save({ ...record, hasEnded: true });
  }

  private conversation(turn?: string): string | undefined {
    const context = this.run?.context;
    return this.named?.(context) ?? conversationOf(this.id, { context, turn });
  }

  private decisions(): Decisions {
    return this.run?.toJSON?.().approvals ?? {};
  }

  private record(): CallRecord | undefined {
    const last = [this.decisions()[this.name]?.rejected].flat().at(-1);
    return typeof last === 'string' ? (JSON.parse(last) as CallRecord) : undefined;
  }

  private save(record: CallRecord): void {
    if (this.run === undefined) return;
    checkMembers('OpenAI Agents', this.run, ['_mergeApprovals']);
    checkMembers('OpenAI Agents', this.run.toJSON?.() ?? {}, ['approvals']);
    this.run._mergeApprovals?.({ [this.name]: { approved: [], rejected: [JSON.stringify(record)] } });
  }
}
