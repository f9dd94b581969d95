import { type SwarmSource } from '../lasting-connection';
import { type Answer } from './answer';
import { withNames } from './client-names';
import { type LinkOf, linked } from './shown-ticket';
import { stateTools } from './state-tools';
import { ticketTools } from './ticket-tools';
import { errorResultOf } from './tool';
import { inputReader, type InputSchema, inputSchemaOf } from './tool-input';

/** The result of `tools/call`. */
type ToolResult = {
  readonly content: { readonly type: 'text'; readonly text: string }[];
  readonly structuredContent: Answer;
  readonly isError?: true;
};

/** A tool in the form that the MCP server registers. */
export interface ServedTool {
  readonly name: string;
  readonly description: string;
  readonly inputSchema: InputSchema;
  readonly isRead: boolean;
  /** Validates the arguments and runs the tool. Never rejects: errors are returned as results. */
  call(args: unknown, signal: AbortSignal): Promise<ToolResult>;
}

/**
 * Returns the result both as text and as structured content, because some MCP hosts read the text and others the
 * structured content. A host passes only one form to the model, so the two forms do not count together toward the size
 * limit.
 */
const resultOf = (answer: Answer): ToolResult => ({
  content: [{ type: 'text', text: JSON.stringify(answer) }],
  structuredContent: answer,
});

const withLink = (answer: Answer, linkOf: LinkOf | undefined): Answer =>
  answer['ticket'] === undefined ? answer : { ...answer, ticket: linked(answer['ticket'] as Answer, linkOf) };

/** Returns all MCP tools. Listing them needs no connection to a swarm; each call borrows a client from `source`. */
export const servedTools = (source: SwarmSource, timeoutMs: number, linkOf?: LinkOf): ServedTool[] =>
  [...ticketTools(linkOf), ...stateTools()].map((tool) => {
    const read = inputReader(tool.input);
    return {
      name: tool.name,
      description: tool.description,
      inputSchema: inputSchemaOf(tool.input),
      isRead: tool.isRead === true,
      async call(args, signal) {
        try {
          const input = read(args);
          return await source.use(async (swarm) => {
            const answer = withLink(await tool.run(input, { timeoutMs, signal }, swarm), linkOf);
            return resultOf(await withNames(answer, swarm, signal));
          }, signal);
        } catch (thrown) {
          return { ...resultOf(withLink(errorResultOf(thrown), linkOf)), isError: true };
        }
      },
    };
  });
