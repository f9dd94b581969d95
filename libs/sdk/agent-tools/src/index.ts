// The tools for agents: the MCP server's tools, and the hook that requires tickets for tool calls.
export { openEndpoint, type CallLogEntry } from './hook/endpoint';
export { Gate } from './hook/gate';
export { readRules, type Rule, unrestrictedTools } from './hook/rules';
export { LastingConnection } from './lasting-connection';
export { servedTools } from './mcp/served-tools';
export type { serve } from './mcp/stdio.main';
export type { ServerDescription } from './proxy/call-identity';
export { DatabaseStore } from './proxy/database-store';
export { DirectoryStore } from './proxy/directory-store';
export { HttpUpstream } from './proxy/http-upstream';
export { runProxy } from './proxy/relay';
export { rulesForTools } from './proxy/screening';
export { stdioUpstream, type Upstream } from './proxy/upstream';
