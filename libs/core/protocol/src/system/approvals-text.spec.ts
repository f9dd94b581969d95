import { approvalsText, parseApprovalsText } from './approvals-text';

const approval = (byte: number, length = 64) => ({
  publicKey: new Uint8Array(32).fill(byte),
  signature: new Uint8Array(length).fill(byte + 1),
});
const key = 'AQ';

it.each([1, 2, 7])('a list of %d approval signatures round-trips through one line of text', (count) => {
  const approvals = Array.from({ length: count }, (_, index) => approval(index));
  expect(parseApprovalsText(approvalsText(approvals))).toEqual(approvals);
});

it('the parser for lists of approval signatures accepts extra spaces around items and parameters', () => {
  const [a, b] = [approval(1), approval(2)];
  const text = approvalsText([a, b]).replace(', ', ',  ').replaceAll(';', '; ');
  expect(parseApprovalsText(` ${text} `)).toEqual([a, b]);
});

it.each([
  ['', 1],
  ['key', 1],
  [`key=${key}`, 1],
  [`signature=${key};key=${key}`, 1],
  [`key=${key};signature=${key},`, 2],
  [`key=${key};signature=${key};more=1`, 1],
  [`key=${key};signature="${key}"`, 1],
  [`key=A;signature=${key}`, 1],
  [`key=${key};signature=AR==`, 1],
  [`key=${key};signature=${key}, key=${key};signature=AB`, 2],
])('the parser for lists of approval signatures rejects %j and reports item %d as malformed', (text, item) =>
  expect(parseApprovalsText(text)).toEqual({
    refused: `item ${String(item)} must be key=<base64url>;signature=<base64url>`,
  }),
);

it('the parser for lists of approval signatures rejects more than 1024 items', () => {
  const text = approvalsText(Array.from({ length: 1025 }, () => approval(1, 1)));
  expect(parseApprovalsText(text)).toEqual({ refused: 'must have at most 1024 items' });
});
