import type { Driver } from './drivers/driver';
import { HookDriver } from './drivers/hook';
import { LibraryDriver } from './drivers/library';
import { ProxyDriver } from './drivers/proxy';
import { TicketRunDriver } from './drivers/ticket-run';

/** The entry points of one family must behave alike, in both languages. */
export type Family = 'function' | 'adapter' | 'proxy' | 'hook' | 'run';

export interface EntryPoint {
  readonly name: string;
  readonly family: Family;
  readonly driver: () => Driver;
}

export const ENTRY_POINTS: readonly EntryPoint[] = [
  { name: 'requireApproval', family: 'function', driver: () => new LibraryDriver('node', []) },
  { name: '@require_approval', family: 'function', driver: () => new LibraryDriver('python', ['sync']) },
  { name: 'async @require_approval', family: 'function', driver: () => new LibraryDriver('python', ['async']) },
  { name: 'LangGraph', family: 'adapter', driver: () => new LibraryDriver('node', ['langchain', 'graph']) },
  { name: 'AI SDK', family: 'adapter', driver: () => new LibraryDriver('node', ['ai-sdk', 'ai']) },
  { name: 'OpenAI Agents', family: 'adapter', driver: () => new LibraryDriver('node', ['openai-agents']) },
  { name: 'LangGraph for Python', family: 'adapter', driver: () => new LibraryDriver('python', ['langgraph']) },
  { name: 'the MCP proxy', family: 'proxy', driver: () => new ProxyDriver() },
  { name: 'the hook', family: 'hook', driver: () => new HookDriver() },
  { name: 'ticket run', family: 'run', driver: () => new TicketRunDriver() },
];
