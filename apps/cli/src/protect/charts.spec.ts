import { COUNTERMEASURES, THREAT_KINDS } from '@concordat/guards';
import { type Assessment } from './assessment';
import { countsChart, timelineChart } from './charts';

interface Box {
  readonly text: string;
  readonly left: number;
  readonly right: number;
  readonly y: number;
}

const LETTER_WIDTH = 6.8;
const LINE_HEIGHT = 12;
const attribute = (tag: string, name: string): string => new RegExp(` ${name}="([^"]*)"`).exec(tag)?.[1] ?? '';

/** Returns the bounding boxes of the texts in an SVG image, estimated for a common font. */
function textsIn(svg: string): Box[] {
  return [...svg.matchAll(/<text([^>]*)>([^<]*)</g)].map(([, tag = '', text = '']) => {
    const [x = 0, y = 0] = (/translate\(([^)]*)\)/.exec(tag)?.[1] ?? '').split(' ').map(Number);
    const width = text.length * LETTER_WIDTH;
    const at = x + Number(attribute(tag, 'x'));
    const anchor = attribute(tag, 'text-anchor');
    const left = anchor === 'end' ? at - width : anchor === 'middle' ? at - width / 2 : at;
    return { text, left, right: left + width, y: y + Number(attribute(tag, 'y')) };
  });
}

/** Returns the pairs of overlapping texts, and the texts that are cut off. */
function faultsOf(svg: string): string[] {
  const [, width = 0, height = 0] = (/<svg width="(\d+)" height="(\d+)"/.exec(svg) ?? []).map(Number);
  const texts = textsIn(svg);
  const cut = texts.filter(({ left, right, y }) => left < 0 || right > width || y < 6 || y > height - 6);
  const pairs = texts.flatMap((one, index) =>
    texts
      .slice(index + 1)
      .filter(
        (other) => one.left < other.right && other.left < one.right && Math.abs(one.y - other.y) < LINE_HEIGHT - 1,
      )
      .map((other) => `${one.text} on ${other.text}`),
  );
  return [...cut.map(({ text }) => `${text} is cut off`), ...pairs];
}

const watched = (seconds: number, perSecond: number, threats = 0): Assessment => {
  const looks = Math.min(seconds, 400) + 1;
  const timeline = Array.from({ length: looks }, (_, look) => {
    const atMs = (look * seconds * 1_000) / Math.max(1, looks - 1);
    return {
      timestamp: new Date(Date.UTC(2026, 0, 2, 3, 4, 5) + atMs).toISOString(),
      sequence_number: Math.round((atMs * perSecond) / 1_000),
      ...{ connected_nodes: 4, active_threats: look % 7 === 0 ? threats : 0 },
    };
  });
  return { threat_analysis: { timeline } } as unknown as Assessment;
};

it.each<[string, Assessment]>([
  ['one sample', watched(0, 3)],
  ['ten seconds', watched(10, 3)],
  ['a minute', watched(60, 3, 1)],
  ['an hour with many threats', watched(3_600, 900, 1_000)],
  ['a day with millions of decisions', watched(86_400, 1_000, 3)],
])('the timeline chart of %s has no overlapping or clipped labels', (_, assessment) => {
  const svg = timelineChart(assessment);
  expect(textsIn(svg).map(({ text }) => text)).toEqual(expect.arrayContaining(['decided sequences', 'sequence']));
  expect(faultsOf(svg)).toEqual([]);
});

it.each<[string, readonly string[]]>([
  ['one threat', ['equivocation']],
  ['all threats', THREAT_KINDS],
  ['all countermeasures', COUNTERMEASURES],
])('the counts chart of %s has no overlapping or clipped labels', (_, names) => {
  const svg = countsChart(Object.fromEntries(names.map((name, index) => [name, index * 97 + 1])));
  expect(textsIn(svg).map(({ text }) => text)).toEqual(expect.arrayContaining([...names]));
  expect(faultsOf(svg)).toEqual([]);
});
