import { patch, test } from './build.mjs';

/** Mutants of the guarantees of the MCP proxy. */
export const MCP_PROXY = [
  {
    name: 'mcp-proxy-key-path-case',
    section: '15',
    rule: 'The proxy warns of a directory with keys in any spelling that the system accepts.',
    patches: [patch('tooling/paths', '.toLowerCase()', '')],
    killers: [test('cli/mcp-proxy/proxy-options')],
  },
  {
    name: 'mcp-proxy-record-replaced',
    section: '15',
    rule: "An equal call never replaces a call's record.",
    patches: [patch('agent-tools/proxy/directory-store', 'rmdir(to)', 'rm(to, { recursive: true })')],
    killers: [test('agent-tools/proxy/directory-store')],
  },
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
    name: 'mcp-proxy-misspelt-rule',
    section: '15',
    rule: 'A misspelt rule does not let a later rule pass the real tool.',
    patches: [patch('agent-tools/proxy/tool-check', 'if (mayBeMeant)', 'if (false)')],
    killers: [
      test('agent-tools/proxy/relay', 'refuses all calls if a misspelt rule would let a later one pass the real tool'),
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
    patches: [patch('agent-tools/proxy/call-identity', 'keyedHash(server.identity)', "keyedHash('')")],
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
    patches: [patch('agent-tools/proxy/call-identity', 'this.server.environment', 'undefined')],
    killers: [test('agent-tools/proxy/call-history', 'does not use the approval of the first call')],
  },
  {
    name: 'mcp-proxy-other-credentials',
    section: '15',
    rule: 'An approval for a named server is valid for one set of credentials.',
    patches: [patch('client/old-keys/proxy-keys', 'OLD_NONCE.test(nonce)', 'true')],
    killers: [test('agent-tools/proxy/old-keys', 'does not use its approval with other credentials')],
  },
  {
    name: 'mcp-proxy-restart-runs-again',
    section: '15',
    rule: 'A retry after a renewed token does not run again.',
    patches: [patch('agent-tools/proxy/call-identity', 'tolerance: ANY_SERVER,', '')],
    killers: [
      test(
        'agent-tools/proxy/call-history',
        "does not start after another caller's equal call has become unsure during the wait",
      ),
    ],
  },
  {
    name: 'mcp-proxy-lost-result-runs-again',
    section: '15',
    rule: 'A lost result blocks an equal call with other credentials.',
    patches: [patch('agent-tools/proxy/call-history', 'throw new EqualRunError(run)', 'return')],
    killers: [
      test('agent-tools/proxy/call-history', 'is blocked once by a lost result, which only the first caller receives'),
    ],
  },
  {
    name: 'mcp-proxy-later-run-hides-lost-result',
    section: '15',
    rule: "A lost result blocks an equal call also after another caller's run.",
    patches: [patch('agent-tools/proxy/deliveries', 'lost.add(each);', 'lost.clear();')],
    killers: [
      test(
        'agent-tools/proxy/call-history',
        'is blocked by a lost result after another caller has run the same action',
      ),
    ],
  },
  {
    name: 'mcp-proxy-new-session-runs-again',
    section: '15',
    rule: 'A call that may have run is not sent in a new session.',
    patches: [patch('agent-tools/proxy/http-upstream', 'mayHaveRun && !post.isRepeatable', 'false')],
    killers: [
      test('agent-tools/proxy/http-session', 'does not send a call again after HTTP 500 if the session is lost'),
    ],
  },
  {
    name: 'mcp-proxy-result-of-another',
    section: '15',
    rule: "A call does not continue another caller's ticket.",
    patches: [patch('agent-tools/proxy/call-history', 'identity.ownsTicket(ticket)', 'true')],
    killers: [
      test('agent-tools/proxy/call-history', 'is blocked once by a lost result, which only the first caller receives'),
    ],
  },
  {
    name: 'mcp-proxy-empty-disk-runs-again',
    section: '15',
    rule: 'A result in another store may not have been delivered.',
    patches: [patch('agent-tools/proxy/deliveries', 'return store === this.store.results.id;', 'return true;')],
    killers: [test('agent-tools/proxy/call-history', 'reports a finished action as done once, and then runs a repeat')],
  },
  {
    name: 'mcp-proxy-cancelled-ticket-stays',
    section: '15',
    rule: "A cancelled call's approval cannot be used later.",
    patches: [patch('agent-tools/proxy/protected-calls', 'graceMs === undefined', 'true')],
    killers: [
      test(
        'agent-tools/proxy/late-writes',
        'after the reason "stopped by the user" and an approval, is revoked when the proxy stops',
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
    patches: [patch('agent-tools/proxy/host', 'void this.update(delivery.record.keep());', '')],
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
    patches: [patch('agent-tools/proxy/tool-executor', 'if (call.signal.aborted) throw', 'if (false) throw')],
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
    patches: [patch('agent-tools/proxy/http-errors', '!isRefused', 'false')],
    killers: [
      test(
        'agent-tools/proxy/http-upstream',
        'sends an approved tool call only once if the server responds with a gateway timeout (resulting ticket state: "unsure")',
      ),
    ],
  },
  {
    name: 'mcp-proxy-start-during-outage',
    section: '15',
    rule: 'A ticket does not start while its server is unavailable.',
    patches: [patch('agent-tools/proxy/server-check', '!this.own.isRemote', 'true')],
    killers: [test('agent-tools/proxy/call-sender', 'keeps its ticket granted after a gateway error')],
  },
  {
    name: 'mcp-proxy-resend-in-doubt',
    section: '15',
    rule: 'A call that may have run is not sent again.',
    patches: [patch('agent-tools/proxy/call-sender', 'if (thrown.mayHaveRun)', 'if (false)')],
    killers: [test('agent-tools/proxy/call-sender', 'is unsure if the connection breaks during the second attempt')],
  },
  {
    name: 'mcp-proxy-resend-during-halt',
    section: '15',
    rule: 'A refused call is not sent again during a halt.',
    patches: [patch('agent-tools/proxy/call-sender', 'if (isResend)', 'if (false)')],
    killers: [test('agent-tools/proxy/call-sender', 'is not sent again during a halt')],
  },
  {
    name: 'mcp-proxy-resend-cancelled',
    section: '15',
    rule: 'A refused call is not sent again after its cancellation.',
    patches: [patch('agent-tools/proxy/call-sender', 'this.calls.size > 0 && this.leftMs()', 'this.leftMs()')],
    killers: [
      test('agent-tools/proxy/call-sender', 'is not sent in the new session if the host cancels it during the renewal'),
    ],
  },
  {
    name: 'mcp-proxy-resend-late',
    section: '15',
    rule: "A refused call is not sent again after the ticket's time.",
    patches: [patch('agent-tools/proxy/call-sender', ' && this.leftMs() > 0', '')],
    killers: [
      test(
        'agent-tools/proxy/call-sender',
        "is not sent in the new session if the ticket's time ends during the renewal",
      ),
    ],
  },
  {
    name: 'mcp-proxy-resend-input',
    section: '15',
    rule: 'A round that may have run is not sent again.',
    patches: [patch('agent-tools/proxy/follow-up', 'if (outcome.mayHaveRun)', 'if (false)')],
    killers: [test('agent-tools/proxy/follow-up', "sends the user's input again only after a refusal (HTTP 502)")],
  },
  {
    name: 'mcp-proxy-resend-unprotected',
    section: '15',
    rule: 'An unprotected call that may have run is not sent again.',
    patches: [patch('agent-tools/proxy/http-upstream', ' || !isSafe', '')],
    killers: [
      test(
        'agent-tools/proxy/http-upstream',
        'sends an approved tool call only once if the server responds with HTTP 503 (resulting ticket state: "unsure")',
      ),
    ],
  },
  {
    name: 'mcp-proxy-refused-resumption',
    section: '15',
    rule: 'A refusal to resume a stream does not prove that the tool did not run.',
    patches: [patch('agent-tools/proxy/http-upstream', 'new UpstreamError(cause.message, true, cause)', 'cause')],
    killers: [
      test(
        'agent-tools/proxy/http-upstream',
        'does not send a tool call again if the server refuses to resume its event stream',
      ),
    ],
  },
  {
    name: 'mcp-proxy-redirect-after-run',
    section: '15',
    rule: 'A call does not follow a redirect that may come after its run.',
    patches: [patch('agent-tools/proxy/http-endpoint', ' || !mayFollow', '')],
    killers: [
      test(
        'agent-tools/proxy/http-upstream',
        'sends an approved tool call only once if the server responds with HTTP 303 (resulting ticket state: "unsure")',
      ),
    ],
  },
  {
    name: 'mcp-proxy-other-origin',
    section: '15',
    rule: 'Credentials do not reach another origin.',
    patches: [patch('agent-tools/proxy/http-endpoint', 'target.origin !== this.url.origin', 'false')],
    killers: [test('agent-tools/proxy/http-endpoint', 'do not follow a redirect to another origin')],
  },
];
