import { actionDigest } from '@concordat/client';
import { ticketOf } from '@concordat/tooling/testing';
import { ticketText } from './text';
import { checkShown } from './voting';

const salt = 'sixteen or more characters';
const action = { kind: 'deploy', resource: 'web', arguments: { amount: 90 } };
const open = ticketOf({ arguments: '{"amount":90}', digest: actionDigest(action) });
const hidden = ticketOf({ arguments: null, digest: actionDigest({ ...action, salt }) });

describe("an approver's vote on a ticket for an action with public or private (hashed) arguments", () => {
  it.each([
    ['on public arguments', open, {}, true, undefined],
    ['on matching private arguments', hidden, { arguments: { amount: 90 }, salt }, true, '{"amount":90}'],
    ['on a matching digest', hidden, { digest: hidden.digest }, true, undefined],
    ['as a rejection without seeing the private arguments', hidden, {}, false, undefined],
  ])('is allowed %s', (_, ticket, shown, approve, text) => expect(checkShown(ticket, shown, approve)).toBe(text));

  it.each([
    ['private arguments without seeing them', hidden, {}, 'are private'],
    [
      'mismatched private arguments',
      hidden,
      { arguments: { amount: 9000 }, salt },
      'differ from those that you passed',
    ],
    [
      'mismatched arguments even with the correct digest',
      hidden,
      { arguments: null, salt, digest: hidden.digest },
      'differ from those',
    ],
    ['arguments without their salt', hidden, { arguments: { amount: 90 } }, 'a different salt'],
    ['mismatched public arguments', open, { arguments: { amount: 9 } }, 'differ from those that you passed'],
    ['a mismatched digest', hidden, { digest: open.digest }, 'differs from --digest'],
  ])('cannot approve %s', (_, ticket, shown, says) => expect(() => checkShown(ticket, shown, true)).toThrow(says));
});

it('the terminal display of a ticket shows control and invisible characters from a requester as escape codes', () => {
  const [written, shown] = ['a\u001b[2J\u009b\u202e\u{e0041}\nb', String.raw`a\u001b[2J\u009b\u202e\udb40\udc41\nb`];
  const text = ticketText(ticketOf({ arguments: written, purpose: written, resource: written, key: written }));
  expect(text.split(shown)).toHaveLength(4);
  expect(text).toContain('purpose:\n  │ a‹U+001B›[2J‹U+009B›‹U+202E›‹U+E0041›\n  │ b');
});
