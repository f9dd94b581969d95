import { PageTrail } from './page-trail';

describe('the trail through the pages of a list', () => {
  const trail = new PageTrail();
  trail.follow('keys', trail.at('keys', undefined), 'b');
  trail.follow('keys', trail.at('keys', 'b'), 'c');
  trail.follow('keys', trail.at('keys', 'x'), 'y');

  it('numbers the pages that follow the first one, and leads back through them', () => {
    expect([undefined, 'b', 'c'].map((cursor) => trail.at('keys', cursor))).toEqual([
      { number: 1 },
      { cursor: 'b', number: 2, back: {} },
      { cursor: 'c', number: 3, back: { cursor: 'b' } },
    ]);
  });

  it.each([
    ['keys', 'x'],
    ['keys', 'y'],
    ['locks', 'c'],
  ])('has no number for %s after %s, to which a link has led, and leads back to the first page', (list, cursor) => {
    expect(trail.at(list, cursor)).toEqual({ cursor, back: {} });
  });
});
