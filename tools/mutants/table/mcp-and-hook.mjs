import { patch, test } from './build.mjs';

/** Mutants of the guarantees of the MCP server and of `concordat hook`. */
export const MCP_AND_HOOK = [
  {
    name: 'mcp-put-twice',
    section: '15',
    rule: 'A repeated tool call with the same idempotency key does not write again.',
    patches: [patch('agent-tools/mcp/markers', '{ key, version: 0 }, ', '')],
    killers: [test('agent-tools/mcp/state-tools')],
  },
  {
    name: 'mcp-key-for-two-calls',
    section: '15',
    rule: 'An idempotency key cannot be reused for a different call.',
    patches: [patch('agent-tools/mcp/markers', 'kept.digest === digest', 'true')],
    killers: [test('agent-tools/mcp/state-tools')],
  },
  {
    name: 'mcp-decide-twice',
    section: '15',
    rule: 'Only the call that stored the idempotency marker submits the proposal.',
    patches: [patch('agent-tools/mcp/state-tools', 'if (repeated) proposed', 'if (marker.note !== null) proposed')],
    killers: [test('agent-tools/mcp/state-tools')],
  },
  {
    name: 'mcp-claim-after-release',
    section: '15',
    rule: 'A repeated claim with the same idempotency key does not acquire the lock again.',
    patches: [
      patch('agent-tools/mcp/state-tools', 'if (lease !== granted) await state.revoke(granted, limits);', ''),
      patch('agent-tools/mcp/state-tools', 'acquire(claimed, lease,', 'acquire(claimed, granted,'),
    ],
    killers: [test('agent-tools/mcp/state-tools')],
  },
  {
    name: 'mcp-release-of-next-claim',
    section: '15',
    rule: 'A release ends only the claim that was made with the same idempotency key.',
    patches: [patch('agent-tools/mcp/state-tools', ' && claim.value === key', '')],
    killers: [test('agent-tools/mcp/state-tools')],
  },
  {
    name: 'hook-allows-twice',
    section: '15',
    rule: 'The hook allows only one tool call per ticket.',
    patches: [patch('agent-tools/hook/start-executor', 'randomBytes(12)', 'randomBytes(0)')],
    killers: [test('agent-tools/hook/gate', 'allows only one of several concurrent calls for the same ticket')],
  },
  {
    name: 'hook-passes-unknown-tool',
    section: '15',
    rule: 'The hook denies a tool call that matches no rule.',
    patches: [patch('agent-tools/hook/gate', 'rule?.pass === true', 'rule === undefined || rule.pass === true')],
    killers: [test('agent-tools/hook/gate', 'denies a call that matches no rule')],
  },
  {
    name: 'hook-repeats-unasked',
    section: '15',
    rule: 'A tool call that has already run gets another ticket only if its rule allows repeats.',
    patches: [patch('agent-tools/hook/ticket-series', '!repeat || ', '')],
    killers: [test('agent-tools/hook/gate', 'denies a call that has already run, unless its rule allows repeats')],
  },
  {
    name: 'hook-allows-late',
    section: '15',
    rule: "The hook does not allow a tool call after the receipt of the ticket's start has expired.",
    patches: [patch('agent-tools/hook/start-executor', 'ageMs(askedAt) <', '0 <')],
    killers: [
      test(
        'agent-tools/hook/gate',
        "denies an approved call if the cluster's time-limited permission to run it expires before reaching the hook",
      ),
    ],
  },
  {
    name: 'hook-binds-preview-only',
    section: '15',
    rule: 'A ticket for a large input covers the whole input, not only the preview.',
    patches: [patch('agent-tools/hook/tool-call', 'input_sha256: sha256(text)', "input_sha256: ''")],
    killers: [
      test(
        'agent-tools/hook/gate',
        'uses the approval of a preview from protocol 2 once, and not if the omitted part has changed',
      ),
    ],
  },
  {
    name: 'hook-fails-open',
    section: '15',
    rule: 'The hook responds to every internal error with a denial, not with an error status.',
    patches: [patch('agent-tools/hook/endpoint', '[200, denial(messageOf(thrown))]', '[500, {}]')],
    killers: [test('agent-tools/hook/endpoint')],
  },
  {
    name: 'hook-answers-web-pages',
    section: '15',
    rule: 'The hook rejects a request that has a foreign `Host` header or any `Origin` header.',
    patches: [patch('agent-tools/hook/endpoint', '!OWN_HOST.test(host) || origin', '!OWN_HOST.test(host) && origin')],
    killers: [test('agent-tools/hook/endpoint')],
  },
  {
    name: 'hook-repeats-after-new-cost',
    section: '15',
    rule: "A new cost or key of the hook does not let a session's call run again.",
    patches: [patch('client/old-keys/hook-series', 'key.startsWith(this.prefixFor(requester, each))', 'false')],
    killers: [
      test('agent-tools/hook/gate', 'denies an earlier run of this session, although the hook now has a higher cost'),
    ],
  },
  {
    name: 'hook-exceeds-approved-cost',
    section: '15',
    rule: "The hook does not use an approval for less than the rule's cost.",
    patches: [patch('agent-tools/hook/ticket-series', 'cost <= ticket.cost_max', 'true')],
    killers: [
      test(
        'agent-tools/hook/gate',
        "uses an approval for the cost 5 only if the rule's cost has not risen (new cost: 6)",
      ),
    ],
  },
];
