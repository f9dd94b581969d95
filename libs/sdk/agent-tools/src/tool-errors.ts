// Which errors of a tool call leave its outcome unknown. The MCP proxy and the hook use the same rules.

/**
 * The JSON-RPC errors that reject the request itself: parse error, invalid request, unknown method and invalid
 * parameters, and MCP's header mismatch, missing capability, unsupported version and required visit of a URL.
 */
const REJECTION_CODES: readonly unknown[] = [-32_700, -32_600, -32_601, -32_602, -32_020, -32_021, -32_022, -32_042];

// Frozen (specification 20.1): no list of other programs' wording can be complete, and a match only adds caution.

/**
 * The official SDKs turn any exception of a tool into an error text. These texts mean that the tool has no response
 * from the service behind it, or that the call failed only after the tool had returned.
 */
const UNKNOWN_OUTCOME = [
  /timed?[ -]?out|deadline[ _]?exceeded|aborted|(request|operation|context|task|call)( was)? cancell?ed|cancell?ederror/i,
  /(connection|transport|stream|socket)( was)? ?(closed|lost|reset|error|failed|hang up)|closed (the )?connection/i,
  /disconnected|broken pipe|fetch failed|failed to fetch|network ?error|(no|empty) (response|reply)|other side closed/i,
  /\b(ECONNRESET|EPIPE|EOF|ReadError|RemoteProtocolError)\b|(^|: )terminated$/,
  /(not|n't|never) (respond|answer|repl[iy])|no answer|took too long|lost (the )?connection/i,
  /bad gateway|service unavailable|internal (server )?error|\b(http|status|code|error)\W{1,3}(408|5\d\d)\b/i,
  /\b(returned|responded with) 50[0234]\b|\b5\d\d server error/i,
  /connection broken|premature close|unexpected end of|IncompleteRead|(Closed|Broken)ResourceError/i,
  /error posting to endpoint|session (not found|expired|terminated|closed)/i,
  /output (validation|schema)|structured content|invalid tools\/call result/i,
  /\bunsure\b|unknown (outcome|result)|(outcome|result)( is)? unknown|still running/i,
  // In Python, the timeouts of asyncio and httpx have an empty message.
  /^(error (executing|calling) tool \S+)?$/i,
];

/** The SDKs validate the input before they call the tool. Their message may name a parameter such as `timeout`. */
const INVALID_INPUT = /^(MCP error -32602: )?Input validation error/;

// End of the frozen rules.

/** Returns true for a code that JSON-RPC or MCP defines as a rejection. Any other code may follow the tool's effect. */
export const isRejectionCode = (code: unknown): boolean => REJECTION_CODES.includes(code);

/** Returns true if the text of a tool's error shows that the call may have succeeded, or may still run. */
export function showsUnknownOutcome(error: string): boolean {
  const text = error.trim();
  if (INVALID_INPUT.test(text)) return false;
  const code = /\bMCP error (-?\d+)/.exec(text)?.[1];
  return (code !== undefined && !isRejectionCode(Number(code))) || UNKNOWN_OUTCOME.some((words) => words.test(text));
}
