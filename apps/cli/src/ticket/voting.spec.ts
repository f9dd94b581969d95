import { actionDigest } from '@concordat/client';
import { ticketOf } from '@concordat/tooling/testing';
import { ticketText } from './text';
import { checkShown } from './voting';

const salt = 'sixteen or more characters';
const action = { kind: 'deploy', resource: 'web', arguments: { amount: 90 } };
const open = ticketOf({ arguments: '{"amount":90}', digest: actionDigest(action) });
const hidden = ticketOf({ arguments: null, digest: actionDigest({ ...action, salt }) });

describe('a vote', () => {
  it.each([
    ['on arguments in the log', open, {}, true, undefined],
    ['on private arguments that match', hidden, { arguments: { amount: 90 }, salt }, true, '{"amount":90}'],
    ['on a digest', hidden, { digest: hidden.digest }, true, undefined],
    ['against what it has not seen', hidden, {}, false, undefined],
  ])('is cast %s', (_, ticket, shown, approve, text) => expect(checkShown(ticket, shown, approve)).toBe(text));

  it.each([
    ['unseen arguments', hidden, {}, 'are private'],
    ['other arguments', hidden, { arguments: { amount: 9000 }, salt }, 'differ from those that you passed'],
    [
      'other arguments beside the right digest',
      hidden,
      { arguments: null, salt, digest: hidden.digest },
      'differ from those',
    ],
    ['arguments without their salt', hidden, { arguments: { amount: 90 } }, 'a different salt'],
    ['other arguments than the log has', open, { arguments: { amount: 9 } }, 'differ from those that you passed'],
    ['another digest', hidden, { digest: open.digest }, 'differs from --digest'],
  ])('does not approve %s', (_, ticket, shown, says) => expect(() => checkShown(ticket, shown, true)).toThrow(says));
});

it('an approver sees every character that a requester wrote', () => {
  const [written, shown] = ['a\u001b[2J\u009b\u202e\u{e0041}\nb', String.raw`a\u001b[2J\u009b\u202e\udb40\udc41\nb`];
  const text = ticketText(ticketOf({ arguments: written, purpose: written, resource: written, key: written }));
  expect(text.split(shown)).toHaveLength(4);
  expect(text).toContain('purpose:\n  │ a‹U+001B›[2J‹U+009B›‹U+202E›‹U+E0041›\n  │ b');
});
