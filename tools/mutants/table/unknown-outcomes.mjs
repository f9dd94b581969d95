import { patch, test } from './build.mjs';

/** Mutants that report an unknown outcome as known, in the MCP proxy, the hook and `ticket run`. */
export const UNKNOWN_OUTCOMES = [
  {
    name: 'mcp-proxy-error-is-failure',
    section: '15',
    rule: 'A JSON-RPC error that is no rejection leaves the outcome unknown.',
    patches: [patch('agent-tools/proxy/reply-outcome', "!isRejectionCode(errorOf(reply)['code'])", 'false')],
    killers: [
      test('agent-tools/proxy/reply-outcome', 'makes the ticket unsure, and blocks a retry, if it has error -32001'),
    ],
  },
  {
    name: 'mcp-proxy-tool-timeout-is-failure',
    section: '15',
    rule: "A tool's error about a timeout leaves the outcome unknown.",
    patches: [patch('agent-tools/proxy/reply-outcome', 'showsUnknownOutcome(text)', 'false')],
    killers: [
      test(
        'agent-tools/proxy/reply-outcome',
        'makes the ticket unsure, and blocks a retry, if it has a tool error about a timeout',
      ),
    ],
  },
  {
    name: 'mcp-proxy-empty-reply-is-done',
    section: '15',
    rule: 'A response without a result is no success.',
    patches: [patch('agent-tools/proxy/json-rpc', "members.get('result') ?? 'null'", "members.get('result') ?? '{}'")],
    killers: [
      test('agent-tools/proxy/reply-outcome', 'makes the ticket unsure, and blocks a retry, if it has no result'),
    ],
  },
  {
    name: 'mcp-proxy-unknown-result-is-done',
    section: '15',
    rule: 'A result of an unknown type is no success.',
    patches: [patch('agent-tools/proxy/reply-outcome', ' || !isFinalResult(result)', '')],
    killers: [
      test(
        'agent-tools/proxy/reply-outcome',
        'makes the ticket unsure, and blocks a retry, if it has a result of an unknown type',
      ),
    ],
  },
  {
    name: 'mcp-proxy-failed-task-is-done',
    section: '15',
    rule: 'A failed task is no success.',
    patches: [patch('agent-tools/proxy/follow-up', "status === 'completed' || reply.field === 'error'", 'true')],
    killers: [
      test('agent-tools/proxy/follow-up', 'reports a task that ends with a failure without an error as unsure'),
    ],
  },
  {
    name: 'mcp-proxy-resend-after-rate-limit',
    section: '15',
    rule: 'Status 429 does not prove that the tool did not run.',
    patches: [patch('agent-tools/proxy/http-errors', '413, 415]', '413, 415, 429]')],
    killers: [test('agent-tools/proxy/call-sender', 'is unsure after HTTP 429, and is not sent again')],
  },
  {
    name: 'mcp-proxy-resend-after-any-403',
    section: '15',
    rule: 'Status 403 is a refusal only with the challenge for a missing scope.',
    patches: [patch('agent-tools/proxy/http-errors', 'statusCode === 403 &&', 'statusCode === 403 ||')],
    killers: [test('agent-tools/proxy/call-sender', 'is unsure after HTTP 403, and is not sent again')],
  },
  {
    name: 'mcp-proxy-undeclared-refusal',
    section: '15',
    rule: 'Only the declared error codes are refusals.',
    patches: [patch('agent-tools/proxy/reply-outcome', 'refusalCodes.includes(code)', 'refusalCodes.length > 0')],
    killers: [
      test('agent-tools/proxy/call-sender', 'is unsure after a timeout error with HTTP 200, and is not sent again'),
    ],
  },
  {
    name: 'mcp-proxy-any-404-is-lost-session',
    section: '15',
    rule: 'Status 404 alone does not show a lost session.',
    patches: [
      patch('agent-tools/proxy/http-session', 'in used && /session/i.test(texts.join()) && isOfTransport', 'in used'),
    ],
    killers: [test('agent-tools/proxy/call-sender', 'is unsure after HTTP 404, and is not sent again')],
  },
  {
    name: 'mcp-proxy-foreign-404-is-lost-session',
    section: '15',
    rule: "Another service's 404 about a session does not show that the tool has not run.",
    patches: [patch('agent-tools/proxy/http-session', ' && isOfTransport', '')],
    killers: [
      test(
        'agent-tools/proxy/http-session',
        'does not send a call again if a gateway passes on HTTP 404 with No such checkout session',
      ),
    ],
  },
  {
    name: 'mcp-proxy-refusal-without-session',
    section: '15',
    rule: 'A server without sessions cannot refuse a call for its session.',
    patches: [patch('agent-tools/proxy/http-session', "'mcp-session-id' in used && LOSS_STATUSES", 'LOSS_STATUSES')],
    killers: [
      test(
        'agent-tools/proxy/http-session',
        'does not send a call again after HTTP 400 if the server has issued no session id',
      ),
    ],
  },
  {
    name: 'mcp-proxy-resend-after-loss-with-200',
    section: '15',
    rule: 'A session that is lost with status 200 may have run the call.',
    patches: [patch('agent-tools/proxy/http-session', 'in used && LOSS_STATUSES.includes(status)', 'in used')],
    killers: [
      test(
        'agent-tools/proxy/http-session',
        'does not send a call again, and runs the next one in a new session, after an unknown session',
      ),
    ],
  },
  {
    name: 'mcp-proxy-stuck-after-loss-with-200',
    section: '15',
    rule: 'A session that is lost with status 200 is replaced.',
    patches: [patch('agent-tools/proxy/http-upstream', 'this.mayShowLoss(messages, post)', 'false')],
    killers: [
      test(
        'agent-tools/proxy/http-session',
        'opens one new session before the ticket starts, after an uninitialized server',
      ),
    ],
  },
  {
    name: 'mcp-proxy-refusal-after-resumption',
    section: '15',
    rule: 'A session that is lost after the server has accepted a call is no refusal.',
    patches: [patch('agent-tools/proxy/http-upstream', 'response === first', 'true')],
    killers: [
      test(
        'agent-tools/proxy/http-session',
        'does not send the call again if the declared error code comes when its stream is resumed',
      ),
    ],
  },
  {
    name: 'hook-signal-is-failure',
    section: '15',
    rule: 'The hook does not report a killed command as failed.',
    patches: [patch('agent-tools/hook/call-outcome', ' && !isAbnormalExit(Number(code))', '')],
    killers: [
      test(
        'agent-tools/hook/agent-events',
        "records a call's outcome as unknown unless the tool's report proves that the call ended (tool: Bash, report: a signal)",
      ),
    ],
  },
  {
    name: 'hook-internal-error-is-failure',
    section: '15',
    rule: "The hook does not report a server's internal error as failed.",
    patches: [patch('agent-tools/tool-errors', '!isRejectionCode(Number(code))', 'false')],
    killers: [
      test(
        'agent-tools/hook/agent-events',
        "records a call's outcome as unknown unless the tool's report proves that the call ended (tool: mcp__a__b, report: an internal error)",
      ),
    ],
  },
  {
    name: 'interrupted-command-is-failure',
    section: '15',
    rule: 'A command that fails after a signal has no known outcome.',
    patches: [patch('cli/ticket/run-command', 'wasInterrupted || isAbnormalExit', 'isAbnormalExit')],
    killers: [
      test('cli/ticket/run-command', 'has a known outcome after a forwarded SIGTERM only if it succeeds (exit code 1)'),
    ],
  },
  {
    name: 'timed-out-command-is-failure',
    section: '15',
    rule: 'A command that reports a timeout or a killed child has no known outcome.',
    patches: [patch('cli/ticket/run-command', ' || isAbnormalExit(exitCode)', '')],
    killers: [test('cli/ticket/run-command', 'has no known outcome when the command reports a timeout')],
  },
];
