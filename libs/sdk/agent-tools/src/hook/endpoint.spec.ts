import { request } from 'node:http';
import { json } from 'node:stream/consumers';
import { aborted } from '@concordat/tooling';
import { until } from '@concordat/until';
import { BODY_BYTES_MAX, CALLS_MAX, type Endpoint, openEndpoint, type CallLogEntry } from './endpoint';
import { type Gate } from './gate';
import { type Verdict } from './verdicts';

interface Sent {
  readonly body?: string | Buffer;
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal;
}

const CALL = {
  hook_event_name: 'PreToolUse',
  session_id: 's',
  tool_use_id: 'u',
  tool_name: 'Pay',
  tool_input: { a: 'secret' },
};
const callWith = (fields: object): Sent => ({ body: JSON.stringify({ ...CALL, ...fields }) });
const decided = (permissionDecision: string, words: string, status = 200) => ({
  status,
  hookSpecificOutput: {
    hookEventName: 'PreToolUse',
    permissionDecision,
    permissionDecisionReason: expect.stringContaining(words) as string,
  },
});

describe("HTTP endpoint of the approval hook for an AI agent's tool calls", () => {
  const before = jest.fn<Promise<Verdict>, Parameters<Gate['before']>>();
  const after = jest.fn<ReturnType<Gate['after']>, Parameters<Gate['after']>>();
  let told: CallLogEntry[];
  let endpoint: Endpoint;

  const send = ({ body = JSON.stringify(CALL), headers, ...more }: Sent = {}): Promise<object> =>
    new Promise((resolve, reject) => {
      const options = { method: 'POST', headers: { 'content-type': 'application/json', ...headers }, ...more };
      request(endpoint.url, options, (response) =>
        resolve(json(response).then((answer) => ({ status: response.statusCode, ...(answer as object) }))),
      )
        .on('error', reject)
        .end(body);
    });
  const holdCalls = (): unknown =>
    before.mockImplementation(async (_, gone) => {
      await aborted(gone);
      throw gone.reason as Error;
    });
  const arrived = (count: number) => until('calls', () => before.mock.calls.length === count);

  beforeEach(async () => {
    told = [];
    before.mockReset().mockResolvedValue({ decision: 'allow', reason: 'started', ticket: 7 });
    after.mockReset().mockResolvedValue(undefined);
    endpoint = await openEndpoint({ gate: { before, after }, port: 0, log: (each) => told.push(each) });
  });
  afterEach(() => endpoint.close());

  it.each<[Verdict['decision'], object]>([
    ['allow', { status: 200, systemMessage: 'Concordat: why' }],
    ['deny', decided('deny', 'why')],
    [
      'wait',
      { ...decided('deny', 'WAIT: why'), systemMessage: 'Concordat: ticket 7 is waiting; the call has not run.' },
    ],
    ['pass', { status: 200 }],
  ])(
    "responds to the agent according to the approval verdict, without logging the tool's input (verdict: %s)",
    async (decision, answer) => {
      before.mockResolvedValue({ decision, reason: 'why', ticket: 7 });
      expect(await send()).toEqual(answer);
      expect(JSON.stringify(told)).not.toContain('secret');
    },
  );

  it.each<[string, Sent, string]>([
    ['invalid JSON', { body: '{"a": secret' }, 'must be JSON'],
    ['invalid UTF-8', { body: Buffer.from(JSON.stringify(CALL).replace('secret', '\xff'), 'latin1') }, 'UTF-8'],
    ['null as its body', { body: 'null' }, 'hook_event_name'],
    ['an unsupported event', callWith({ hook_event_name: 'Stop' }), 'hook_event_name'],
    ['no session id', callWith({ session_id: undefined }), 'session_id'],
    ['a list as input', callWith({ tool_input: [] }), 'tool_input'],
    ['a content type other than JSON', { headers: { 'content-type': 'text/plain' } }, 'application/json'],
    ['the method PUT', { method: 'PUT' }, 'POST'],
    ['an oversized body', callWith({ more: 'x'.repeat(BODY_BYTES_MAX) }), `larger than ${BODY_BYTES_MAX} bytes`],
  ])('denies a request with %s', async (_, sent, words) => {
    expect(await send(sent)).toEqual(decided('deny', words));
    expect(before).not.toHaveBeenCalled();
    expect(JSON.stringify(told)).not.toContain('secret');
  });

  it('denies the call with HTTP status 200 when the approval check throws', async () => {
    before.mockRejectedValue(new Error('no member answers'));
    expect(await send()).toEqual(decided('deny', 'no member answers'));
  });

  it('rejects a request with a non-local Host header or any Origin header', async () => {
    for (const headers of [{ host: 'other.example' }, { host: 'localhost.other.example' }, { origin: 'null' }])
      expect(await send({ headers })).toEqual(decided('deny', 'rejects requests from web pages', 403));
    expect(before).not.toHaveBeenCalled();
  });

  it('passes on the outcome of a finished tool call, and warns the user if the cluster cannot record it', async () => {
    expect(await send(callWith({ hook_event_name: 'PostToolUse' }))).toEqual({ status: 200 });
    after.mockRejectedValue(new Error('no member answers'));
    expect(await send(callWith({ hook_event_name: 'PostToolUseFailure' }))).toEqual({
      status: 200,
      systemMessage: 'Concordat: the outcome of Pay could not be reported to the swarm: no member answers',
    });
    expect(after.mock.calls.map(([, event]) => event)).toEqual(['PostToolUse', 'PostToolUseFailure']);
  });

  it('aborts the approval check when the agent disconnects', async () => {
    holdCalls();
    const agent = new AbortController();
    const sent = send({ signal: agent.signal });
    await arrived(1);
    agent.abort();
    await expect(sent).rejects.toThrow('aborted');
    expect(await until('the end', () => told[0]?.outcome)).toBe('deny: the agent has disconnected');
  });

  it('denies calls above the concurrency limit, and denies waiting calls at shutdown', async () => {
    holdCalls();
    const waiting = Promise.all(Array.from({ length: CALLS_MAX }, () => send()));
    await arrived(CALLS_MAX);
    expect(await send()).toEqual(decided('deny', 'concurrent calls'));
    await endpoint.close();
    expect(await waiting).toEqual(Array(CALLS_MAX).fill(decided('deny', 'stopping')));
  });

  it('fails with an error that names the port if the port is in use', async () => {
    const port = Number(new URL(endpoint.url).port);
    await expect(openEndpoint({ gate: { before, after }, port, log: jest.fn() })).rejects.toThrow(`port ${port}`);
  });
});
