import { actionDigest } from '@concordat/client';
import { ticketOf } from '@concordat/tooling/testing';
import { ticketText } from './text';
import { checkShown } from './voting';

const salt = 'sixteen or more characters';
const action = { kind: 'deploy', resource: 'web', arguments: { amount: 90 } };
const open = ticketOf({ arguments: '{"amount":90}', digest: actionDigest(action) });
const hidden = ticketOf({ arguments: null, digest: actionDigest({ ...action, salt }) });

describe('an approver who reviews a requested action', () => {
  it.each([
    ['approve it if its arguments are public', open, {}, true, undefined],
    [
      'approve it by supplying a matching copy of its private arguments',
      hidden,
      { arguments: { amount: 90 }, salt },
      true,
      '{"amount":90}',
    ],
    [
      "approve it without seeing its private arguments, by supplying the action's correct hash",
      hidden,
      { digest: hidden.digest },
      true,
      undefined,
    ],
    ['reject it without seeing its private arguments', hidden, {}, false, undefined],
  ])('can %s', (_, ticket, shown, approve, text) => expect(checkShown(ticket, shown, approve)).toBe(text));

  it.each([
    ['without supplying either its private arguments or its hash', hidden, {}, 'are private'],
    [
      'by supplying values that differ from its private arguments',
      hidden,
      { arguments: { amount: 9000 }, salt },
      'differ from those that you passed',
    ],
    [
      'by supplying the wrong arguments, even with the correct hash',
      hidden,
      { arguments: null, salt, digest: hidden.digest },
      'differ from those',
    ],
    [
      'by supplying its private arguments without the salt used to hash them',
      hidden,
      { arguments: { amount: 90 } },
      'a different salt',
    ],
    [
      'by supplying values that differ from its public arguments',
      open,
      { arguments: { amount: 9 } },
      'differ from those that you passed',
    ],
    ['by supplying the wrong hash of the action', hidden, { digest: open.digest }, 'differs from --digest'],
  ])('cannot approve it %s', (_, ticket, shown, says) => expect(() => checkShown(ticket, shown, true)).toThrow(says));
});

it('the terminal display of a ticket shows control and invisible characters from a requester as escape codes', () => {
  const [written, shown] = ['a\u001b[2J\u009b\u202e\u{e0041}\nb', String.raw`a\u001b[2J\u009b\u202e\udb40\udc41\nb`];
  const text = ticketText(ticketOf({ arguments: written, purpose: written, resource: written, key: written }));
  expect(text.split(shown)).toHaveLength(4);
  expect(text).toContain('purpose:\n  │ a‹U+001B›[2J‹U+009B›‹U+202E›‹U+E0041›\n  │ b');
});
