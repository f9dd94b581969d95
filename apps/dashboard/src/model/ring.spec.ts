import { chord, seatRadiusFor, seats } from './ring';

const RADIUS = 100;
const CENTRE = { x: 0, y: 0 };

describe('ring diagram layout', () => {
  it('places four members at the top, right, bottom and left', () => {
    const four = seats(4, { centre: CENTRE, radius: RADIUS });
    expect(four.map(({ x, y }) => [x + 0, y + 0])).toEqual([
      [0, -100],
      [100, 0],
      [0, 100],
      [-100, 0],
    ]);
  });

  it.each([1, 2, 4, 7, 31, 100])('keeps neighbours apart in a ring of %d members', (count) => {
    const seatRadius = seatRadiusFor(count, RADIUS);
    const [first, second] = seats(count, { centre: CENTRE, radius: RADIUS });
    const apart = second === undefined ? Infinity : Math.hypot(second.x - (first?.x ?? 0), second.y - (first?.y ?? 0));
    // With more than 60 members, each is drawn as a dot, and dots may overlap.
    expect(apart).toBeGreaterThan(count > 60 ? 0 : 2 * seatRadius);
  });

  it("ends a link at the edges of the two members' circles", () => {
    expect(chord({ x: 0, y: 0 }, { x: 30, y: 40 }, 5)).toEqual({ from: { x: 3, y: 4 }, to: { x: 27, y: 36 } });
  });
});
