import { patch, test } from './build.mjs';

/** Mutants of the guarantees of the MCP proxy. */
export const MCP_PROXY = [
  {
    name: 'mcp-proxy-batch',
    section: '15',
    rule: 'A batch cannot carry a protected call.',
    patches: [patch('agent-tools/proxy/relay', "this.check(message, problem).action !== 'pass'", 'false')],
    killers: [test('agent-tools/proxy/relay', 'does not forward a protected tool call with a batch around it')],
  },
  {
    name: 'mcp-proxy-ambiguous-field',
    section: '15',
    rule: 'A message that a server could read differently is refused.',
    patches: [patch('agent-tools/proxy/screening', 'return isFound;', 'return false;')],
    killers: [test('agent-tools/proxy/relay', 'does not forward a protected tool call with a duplicate name')],
  },
  {
    name: 'mcp-proxy-carriage-return',
    section: '15',
    rule: 'One message reaches the server as one line.',
    patches: [patch('agent-tools/proxy/lines', '/[\\r\\n]/g', '/\\n/g')],
    killers: [
      test(
        'agent-tools/proxy/relay',
        'does not let a client smuggle a tool call between carriage returns inside another message',
      ),
    ],
  },
  {
    name: 'mcp-proxy-rounded-number',
    section: '15',
    rule: 'A call whose numbers would change is refused.',
    patches: [patch('agent-tools/proxy/screening', ' || !isExactJson(inputText)', '')],
    killers: [
      test('agent-tools/proxy/relay', 'does not forward a protected tool call with a number that parsing would round'),
    ],
  },
  {
    name: 'mcp-proxy-unapproved-arguments',
    section: '15',
    rule: 'The server receives only the approved arguments.',
    patches: [patch('agent-tools/proxy/tool-run', 'arguments: input', "arguments: request.params['arguments']")],
    killers: [
      test(
        'agent-tools/proxy/relay',
        'forwards or denies each call according to a rules file, and strips arguments that the approval does not cover',
      ),
    ],
  },
  {
    name: 'mcp-proxy-misspelt-tool',
    section: '15',
    rule: 'A misspelt name does not leave a tool unprotected.',
    patches: [patch('agent-tools/proxy/tool-check', 'missing.length > 0', 'false')],
    killers: [
      test(
        'agent-tools/proxy/relay',
        'rejects even a call to an existing tool if the list of protected tools names one that the server lacks',
      ),
    ],
  },
  {
    name: 'mcp-proxy-other-server',
    section: '15',
    rule: 'An approval is valid for one server.',
    patches: [patch('agent-tools/proxy/call-records', 'keyedHash(serverIdentity)', "keyedHash('')")],
    killers: [
      test(
        'agent-tools/proxy/protected-calls',
        'reuses its ticket when retried, but needs a separate approval when sent to a different MCP server',
      ),
    ],
  },
  {
    name: 'mcp-proxy-other-environment',
    section: '15',
    rule: 'An approval for a server without a name is valid for one environment.',
    patches: [patch('agent-tools/proxy/call-records', 'call + this.environment', 'call')],
    killers: [test('agent-tools/proxy/environments', 'each need their own approval for the same tool call')],
  },
  {
    name: 'mcp-proxy-restart-runs-again',
    section: '15',
    rule: 'A retry after a change of the environment does not run again.',
    patches: [patch('agent-tools/proxy/protected-calls', "state === 'no_effect'", 'true')],
    killers: [
      test(
        'agent-tools/proxy/environments',
        "do not repeat each other's interrupted tool call until its outcome is recorded manually",
      ),
    ],
  },
  {
    name: 'mcp-proxy-repeat-is-retry',
    section: '15',
    rule: 'A call after a delivered result gets a new ticket.',
    patches: [patch('agent-tools/proxy/host', 'delivery.record.release()', 'delivery.record.keep()')],
    killers: [
      test(
        'agent-tools/proxy/protected-calls',
        'is executed a second time if the client sends the same call after it has received the first result',
      ),
    ],
  },
  {
    name: 'mcp-proxy-crossed-cancellation',
    section: '15',
    rule: 'A cancelled response is not delivered.',
    patches: [patch('agent-tools/proxy/host', 'this.update(() => delivery.record.keep());', '')],
    killers: [
      test(
        'agent-tools/proxy/protected-calls',
        'returns its stored result when retried, if the client cancelled the first attempt just after the response was sent',
      ),
    ],
  },
  {
    name: 'mcp-proxy-cancelled-call-runs',
    section: '15',
    rule: 'A cancelled call does not reach the tool.',
    patches: [patch('agent-tools/proxy/protected-calls', 'if (call.signal.aborted) throw', 'if (false) throw')],
    killers: [
      test(
        'agent-tools/proxy/protected-calls',
        'is not sent to the MCP server if it is cancelled while the proxy is marking its ticket as in use',
      ),
    ],
  },
  {
    name: 'mcp-proxy-guessed-round',
    section: '15',
    rule: 'Only the answer to the open question continues a run.',
    patches: [patch('agent-tools/proxy/tool-run', '=== this.question.state', '!== undefined')],
    killers: [
      test(
        'agent-tools/proxy/protected-calls',
        "resumes after a prompt for user input only if the client sends back the proxy's continuation token",
      ),
    ],
  },
  {
    name: 'mcp-proxy-timeout-without-effect',
    section: '15',
    rule: 'A call that the server may have processed is unsure.',
    patches: [patch('agent-tools/proxy/http-exchange', '!REFUSALS.includes(statusCode)', 'false')],
    killers: [
      test(
        'agent-tools/proxy/http-upstream',
        'sends an approved tool call only once if the server responds with a gateway timeout (resulting ticket state: "unsure")',
      ),
    ],
  },
];
