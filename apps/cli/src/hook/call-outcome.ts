import { type TicketEnd } from '@concordat/client';
import { textOf } from './rules';
import { type ToolCall } from './tool-call';

/** The events that report on a call after PreToolUse. */
export const REPORT_EVENTS = ['PostToolUse', 'PostToolUseFailure', 'PermissionDenied'] as const;

/** One of REPORT_EVENTS. */
export type ReportEvent = (typeof REPORT_EVENTS)[number];

const SHELL_TOOLS: readonly string[] = ['Bash', 'PowerShell'];
const FOREGROUND_VALUES: readonly unknown[] = [undefined, null, false, 'false'];
/** A tool's response has one of these fields when its work continues as a background task. */
const BACKGROUND_FIELDS = ['backgroundTaskId', 'backgroundedByUser', 'timedOutAfterMs', 'isAsync'];
/** The response for an MCP call that moved to the background is only a notice in text. */
const BACKGROUND_NOTICE = /moved to (the )?background|running in (the )?background/i;
/** The second form is that of older versions of Claude Code. */
const EXIT_LINE = /^(Exit code|Command exited with non-zero status code) -?\d+/;
const SHELL_TIMEOUT_LINE = /^Command timed out/m;
/** The agent stopped waiting for a tool, whose server may still work on the call. */
const NO_RESPONSE = /timed? ?out|connection (closed|lost)|disconnected|aborted/i;

/** True if the tool would return before its work ends. Monitor always does. */
export const startsInBackground = ({ tool_name: tool, tool_input: input }: ToolCall): boolean =>
  tool === 'Monitor' || !FOREGROUND_VALUES.includes(input['run_in_background']);

function movedToBackground({ tool_name: tool, tool_response: response = {} }: ToolCall): boolean {
  const fields = Object(response) as Readonly<Record<string, unknown>>;
  if (BACKGROUND_FIELDS.some((field) => Boolean(fields[field]))) return true;
  if (typeof fields['status'] === 'string' && /_(launched|spawned)$/.test(fields['status'])) return true;
  return (tool.startsWith('mcp__') || typeof response === 'string') && BACKGROUND_NOTICE.test(textOf(response));
}

const wasInterrupted = ({ is_interrupt: isInterrupt, tool_response: response }: ToolCall): boolean =>
  isInterrupt === true || (Object(response) as { readonly interrupted?: unknown }).interrupted === true;

function errorProvesEnd({ tool_name: tool, error }: ToolCall): boolean {
  if (error === undefined) return true;
  const text = textOf(error);
  // At a timeout the shell gets a signal and reports an exit code, but its children may continue.
  return SHELL_TOOLS.includes(tool) ? EXIT_LINE.test(text) && !SHELL_TIMEOUT_LINE.test(text) : !NO_RESPONSE.test(text);
}

const unsure = (reason: string): TicketEnd => ({ outcome: 'unsure', reason });

/**
 * The outcome that an event proves. A call that may still run is `unsure`, which keeps its resource taken. Reasons are public, so they never
 * quote the tool's input or output.
 */
export function outcomeOf(event: ReportEvent, call: ToolCall): TicketEnd {
  if (event === 'PermissionDenied') return { outcome: 'no_effect', reason: 'the agent denied the call before it ran' };
  if (startsInBackground(call) || movedToBackground(call))
    return unsure('the call moved to the background and may still run');
  if (wasInterrupted(call)) return unsure('the call was interrupted and may still run');
  if (event === 'PostToolUse') return { outcome: 'done' };
  return errorProvesEnd(call) ? { outcome: 'failed' } : unsure('the error of the call does not show that it ended');
}
