import { showsUnknownOutcome } from './tool-errors';

describe("the text of a tool's error", () => {
  it.each([
    'Request timed out',
    'java.net.SocketTimeoutException',
    'connect ETIMEDOUT',
    'context deadline exceeded',
    'context canceled',
    'This operation was aborted',
    'Connection closed',
    'socket hang up',
    'Remote end closed connection without response',
    'Server disconnected without sending a response.',
    'fetch failed',
    'The bank did not answer within 30 s',
    'TypeError: terminated',
    'read ECONNRESET',
    'Post "https://bank.example/pay": EOF',
    'Request failed with status code 500',
    '502 Bad Gateway',
    'upstream returned 504',
    'The bank responded with 503',
    '520 Server Error: for url: https://bank.example/pay',
    'Connection broken: IncompleteRead(0 bytes read)',
    'Premature close',
    'ClosedResourceError',
    'Unexpected end of JSON input',
    'Error POSTing to endpoint: slow down',
    'Session terminated',
    'MCP error -32603: the database is busy',
    'Output validation error: Invalid structured content for tool pay',
    'MCP error -32600: Tool pay has an output schema but did not return structured content',
    'Concordat: ticket 7 is unsure',
    'Error executing tool pay: ',
    "Error calling tool 'pay'",
    '',
  ])('leaves the outcome unknown if it is "%s"', (text) => expect(showsUnknownOutcome(text)).toBe(true));

  it.each([
    'Insufficient funds: 500 cents are missing',
    'The order is already cancelled',
    'The contract was terminated in May',
    "ENOENT: no such file or directory, open '/srv/files/a'",
    'Error executing tool pay: no such account',
    'MCP error -32602: Tool pay not found',
    'MCP error -32602: Input validation error: timeout must be a number',
  ])('shows a failure if it is "%s"', (text) => expect(showsUnknownOutcome(text)).toBe(false));
});
