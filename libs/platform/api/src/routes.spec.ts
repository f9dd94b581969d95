import { httpCall, responseTimeoutMs, routeOf } from './routes';

it.each([
  ['get_history', { limit: 5, cursor: undefined }, { path: '/api/v1/history?limit=5' }],
  ['explain_proposal', { proposal_id: 'a&b=c +' }, { path: '/api/v1/why?proposal_id=a%26b%3Dc%20%2B' }],
  ['get_proposal', { proposal_id: 'a/b?c' }, { path: '/api/v1/consensus/a%2Fb%3Fc' }],
  ['propose', { value: null, wait: true }, { path: '/api/v1/propose?wait=true', body: { value: null } }],
  ['cast_vote', { ballot: 'n:0:1', voter: 2 }, { path: '/api/v1/ballots/n%3A0%3A1/votes', body: { voter: 2 } }],
  ['ballots', {}, { path: '/api/v1/ballots' }],
  ['ballots', { ballot: 'b' }, { path: '/api/v1/ballots/b' }],
])(
  'an API call is mapped to an HTTP request with its arguments in the path, query or body (%s with %j gives %j)',
  (name, request, call) => {
    expect(httpCall(routeOf(name, request), request)).toEqual(call);
  },
);

it.each([
  ['constructor', {}, 'unknown operation constructor'],
  ['get_proposal', {}, 'proposal_id is required'],
  ['get_ballot', { ballot: '' }, "ballot cannot be ''"],
  ['get_ballot_record', { ballot: '..' }, "ballot cannot be '..'"],
  ['get_partial_signature', {}, 'cluster.sign is available only over NATS'],
])(
  'mapping an API call to HTTP throws if the operation has no HTTP route or a path argument is invalid (%s with %j: %s)',
  (name, request, message) => {
    expect(() => httpCall(routeOf(name), request)).toThrow(new TypeError(message));
  },
);

it.each([
  ['get_history', {}, 5_000],
  ['propose', {}, 35_000],
  ['propose', { timeout_ms: 60_000 }, 65_000],
  ['propose', { timeout_ms: 'soon' }, 35_000],
  ['follow_decisions', { wait_ms: 2_000 }, 7_000],
])(
  "an API call's response timeout is 5 s longer than the time that the server may wait (%s with %j: %d ms)",
  (name, request, ms) => {
    expect(responseTimeoutMs(routeOf(name), request)).toBe(ms);
  },
);
