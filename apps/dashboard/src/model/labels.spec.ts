import { type Caption, type Label, labelsOf, shortName, type TypeSize } from './labels';
import { seatRadiusFor, seats } from './ring';

const RING = { centre: { x: 340, y: 270 }, radius: 176, width: 680, top: -60, bottom: 600 };
const HALO = 6;
const TYPE: TypeSize = { letterWidths: [10, 8], lineHeight: 18 };
const LARGE_TYPE: TypeSize = { letterWidths: [15, 11], lineHeight: 27 };

/** A rectangle as left, top, right and bottom coordinates. */
type Box = readonly [number, number, number, number];

function boxOf({ name, notes, anchor, x, y }: Label, { letterWidths: [wide, narrow], lineHeight }: TypeSize): Box {
  const width = Math.max(name.length * wide, ...notes.map(({ length }) => length * narrow));
  const left = anchor === 'start' ? x : anchor === 'end' ? x - width : x - width / 2;
  const top = y - lineHeight * 0.76;
  return [left, top, left + width, top + lineHeight * (1 + notes.length)];
}

/** Lists the labels that overlap another label, overlap a member, or lie outside the drawing. */
function faultsOf(labels: readonly (Label | undefined)[], type: TypeSize): string[] {
  const shown = labels.flatMap((label) => (label === undefined ? [] : [{ name: label.name, box: boxOf(label, type) }]));
  const seatRadius = seatRadiusFor(labels.length, RING.radius);
  return shown.flatMap(({ name, box: [left, top, right, bottom] }, index) => {
    const onOthers = shown
      .slice(index + 1)
      .filter(({ box: [l, t, r, b] }) => left < r - 0.1 && l < right - 0.1 && top < b - 0.1 && t < bottom - 0.1);
    const onSeats = seats(labels.length, RING).filter(({ x, y }) => {
      const [dx, dy] = [Math.max(left - x, 0, x - right), Math.max(top - y, 0, y - bottom)];
      return Math.hypot(dx, dy) < seatRadius + HALO;
    });
    const isOutside = left < -0.1 || top < RING.top - 0.1 || right > RING.width + 0.1 || bottom > RING.bottom + 0.1;
    return [
      ...onOthers.map((other) => `${name} on ${other.name}`),
      ...onSeats.map(() => `${name} on a member`),
      ...(isOutside ? [`${name} outside`] : []),
    ];
  });
}

const place = (captions: readonly (Caption | undefined)[], type: TypeSize): readonly (Label | undefined)[] =>
  labelsOf(captions, { ...RING, labelRadius: RING.radius + seatRadiusFor(captions.length, RING.radius) + 12 }, type);

describe("member labels in the dashboard's ring diagram of the cluster", () => {
  const sizes = Array.from({ length: 25 }, (_, index) => index + 1);

  it.each([
    ['short names', 'node-', ''],
    ['long names', 'planning-agent-eu-west-', ''],
    ['long names, all with a note', 'planning-agent-eu-west-', 'catching up'],
    ['a long note', 'node-', 'leads, proven Byzantine'],
    ['the longest note', 'node-', 'leads, not voting: its clock is wrong'],
  ])('stay inside the diagram without overlap for 1 to 25 members: %s', (_, name, note) => {
    for (const type of [TYPE, LARGE_TYPE])
      for (const count of sizes) {
        const labels = place(
          Array.from({ length: count }, (__, index) => ({ name: `${name}${index}`, note })),
          type,
        );
        expect([count, faultsOf(labels, type)]).toEqual([count, []]);
      }
  });

  it('are all shown for 13 members on a small screen', () => {
    const captions = Array.from({ length: 13 }, (_, index) => ({ name: `node-${index}`, note: 'catching up' }));
    expect(place(captions, LARGE_TYPE).map((label) => label?.name)).toEqual(captions.map(({ name }) => name));
  });

  it.each(['leads, proven Byzantine', 'leads, unreachable', 'not voting: its clock is wrong'])(
    'have the whole note %j at each of four members on a small screen',
    (note) => {
      const captions = Array.from({ length: 4 }, (_, index) => ({ name: `node-${index}`, note }));
      expect(place(captions, LARGE_TYPE).map((label) => label?.notes.join(' '))).toEqual(captions.map(() => note));
    },
  );

  it('keep the distinguishing suffix of nine long names', () => {
    const captions = Array.from({ length: 9 }, (_, index) => ({
      name: `planning-agent-eu-west-${index}`,
      note: 'leads',
    }));
    const names = place(captions, TYPE).map((label) => label?.name);
    expect(names.every((name, index) => name?.endsWith(`-${index}`))).toBe(true);
  });

  it('stay next to their members when other members have no label', () => {
    const labels = place([undefined, { name: 'b', note: '' }, undefined, { name: 'd', note: '' }], TYPE);
    expect(labels.map((label) => label?.name)).toEqual([undefined, 'b', undefined, 'd']);
    expect(labels.map((label) => label?.anchor)).toEqual([undefined, 'start', undefined, 'end']);
  });

  it.each([
    ['node-7', 6, 'node-7'],
    ['planning-agent-eu-west-8', 12, 'plan…-west-8'],
  ])(
    'are shortened in the middle only if the name is too long (name %s, limit %d characters)',
    (name, letters, short) => expect(shortName(name, letters)).toBe(short),
  );
});
