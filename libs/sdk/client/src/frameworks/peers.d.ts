// The parts of the optional peer dependencies that the adapters use, so that a build does not need those packages.
// e2e/installed/frameworks.spec.ts tests the adapters and their public types with the real packages.

declare module '@langchain/core/messages' {
  export function coerceMessageLikeToMessage(value: unknown): object;
  export class ToolMessage {
    static isInstance(value: unknown): value is ToolMessage;
    readonly content: unknown;
    readonly artifact: unknown;
    readonly status: string | undefined;
    constructor(fields: object);
  }
}

declare module '@langchain/langgraph' {
  export const Command: new (fields: object) => object;
  export function interrupt(value: unknown): unknown;
}

declare module '@openai/agents-core/utils/internal' {
  type Parsed = { readonly success: true; readonly value: unknown } | { readonly success: false };
  export const prepareFunctionToolInput:
    ((tool: object, input: string) => { readonly result: Parsed } | undefined) | undefined;
  export const setFunctionToolPreparedInput:
    ((details: object, input: { readonly result: Parsed }) => void) | undefined;
}
