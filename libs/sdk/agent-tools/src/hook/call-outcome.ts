import { type TicketEnd } from '@concordat/client';
import { isAbnormalExit } from '@concordat/tooling';
import { showsUnknownOutcome } from '../tool-errors';
import { textOf } from './rules';
import { type ToolCall } from './tool-call';

/** The hook events that report the outcome of a tool call. They follow PreToolUse. */
export const REPORT_EVENTS = ['PostToolUse', 'PostToolUseFailure', 'PermissionDenied'] as const;

/** One of REPORT_EVENTS. */
export type ReportEvent = (typeof REPORT_EVENTS)[number];

const SHELL_TOOLS: readonly string[] = ['Bash', 'PowerShell'];
const FOREGROUND_VALUES: readonly unknown[] = [undefined, null, false, 'false'];

// Frozen (specification 20.1): no list of other programs' wording can be complete, and a match only adds caution.

/** A tool's response has one of these fields when its work continues as a background task. */
const BACKGROUND_FIELDS = ['backgroundTaskId', 'backgroundedByUser', 'timedOutAfterMs', 'isAsync'];
/**
 * When an MCP call moves to the background, its response contains only a text notice. This pattern matches the notice.
 */
const BACKGROUND_NOTICE = /moved to (the )?background|running in (the )?background/i;
/** Matches the exit code line in the error of a shell tool. Older versions of Claude Code use the second form. */
const EXIT_LINE = /^(?:Exit code|Command exited with non-zero status code) (-?\d+)/;
const SHELL_TIMEOUT_LINE = /^Command timed out/m;

// End of the frozen rules.

/** Returns true if the tool would return before its work ends. The Monitor tool always does so. */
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
  const text = textOf(error ?? '');
  if (!SHELL_TOOLS.includes(tool)) return !showsUnknownOutcome(text);
  const code = EXIT_LINE.exec(text)?.[1];
  // On a timeout the shell receives a signal and reports an exit code, but its child processes may still be running.
  return code !== undefined && !isAbnormalExit(Number(code)) && !SHELL_TIMEOUT_LINE.test(text);
}

const unsure = (reason: string): TicketEnd => ({ outcome: 'unsure', reason });

/**
 * Returns the ticket outcome that a hook event proves. A call that may still be running is `unsure`, which keeps the
 * ticket's resource reserved. The reasons are public, so they never quote the tool's input or output.
 */
export function outcomeOf(event: ReportEvent, call: ToolCall): TicketEnd {
  if (event === 'PermissionDenied') return { outcome: 'no_effect', reason: 'the agent denied the call before it ran' };
  if (startsInBackground(call) || movedToBackground(call))
    return unsure('the call moved to the background and may still run');
  if (wasInterrupted(call)) return unsure('the call was interrupted and may still run');
  if (event === 'PostToolUse') return { outcome: 'done' };
  return errorProvesEnd(call) ? { outcome: 'failed' } : unsure('the error of the call does not show that it ended');
}
