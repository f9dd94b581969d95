import { coerceMessageLikeToMessage, ToolMessage } from '@langchain/core/messages';
import type { TicketedResult } from '../index';
import { fieldsOf, internals } from './internals';
import { loadLangGraph } from './langgraph-module';
import { asText, storedNote } from './tool-gate';

/** A LangChain tool's output in the form that the ticket store keeps. */
export interface StoredOutput {
  readonly content?: unknown;
  readonly artifact?: unknown;
  readonly status?: string | undefined;
  /** A LangGraph `Command` that the tool returned, and the id of the call that it answers. */
  readonly command?: { readonly json: string; readonly callId: string | undefined };
}

export function toStored(content: unknown, artifact: unknown, callId: string | undefined): StoredOutput {
  if (ToolMessage.isInstance(content))
    return { content: content.content, artifact: content.artifact, status: content.status };
  const { lg_name: type, lc_direct_tool_output: isDirect, graph, update, goto } = fieldsOf(content);
  if (type !== 'Command' || isDirect !== true) return { content, artifact };
  try {
    const messages = [fieldsOf(update)['messages']].flat().map(fieldsOf);
    const reply = messages.find((message) => message['tool_call_id'] === callId);
    const omitted = new Set<string>();
    internals.resultJson({ update, goto }, { changed: new Set(), omitted });
    if (omitted.size > 0) return { content: update };
    return { content: reply?.['content'], command: { json: JSON.stringify({ graph, update, goto }), callId } };
  } catch {
    // The effect has happened, so it must be recorded as done. The store warns of the values that JSON lacks.
    return { content: update };
  }
}

function reviveMessage(_: string, value: unknown): unknown {
  const { lc, id } = fieldsOf(value);
  return lc === 1 && Array.isArray(id) && id[1] === 'messages' ? coerceMessageLikeToMessage(value) : value;
}

/**
 * Returns the output for a call whose action has already run. A replay of the same call gets its `Command` again,
 * because LangGraph discarded the first one. Any other call must not update the graph's state a second time.
 */
export async function fromStored(
  outcome: TicketedResult<StoredOutput>,
  callId: string | undefined,
): Promise<StoredOutput> {
  const { content, command, ...rest } = outcome.result;
  if (command !== undefined && command.callId === callId) {
    const { Command } = await loadLangGraph();
    return { content: new Command(JSON.parse(command.json, reviveMessage) as object), command };
  }
  const text = storedNote(outcome);
  const hasBlocks = Array.isArray(content) && content.length > 0 && content.every((each) => 'type' in fieldsOf(each));
  return {
    ...rest,
    content: hasBlocks ? [{ type: 'text', text }, ...(content as unknown[])] : `${text} ${asText(content)}`,
  };
}
