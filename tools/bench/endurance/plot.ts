import { QUANTITIES, type Quantity, RULES, type Sample, seriesOf } from '../../../e2e/src/testing/endurance/levels';
import { type EventKind, isFailure, MINUTE_MS, type Run } from './run';

const LEFT = 60;
const WIDTH = 720;
const LEGEND_WIDTH = 220;
const HEIGHT = 200;
const PANEL_HEIGHT = HEIGHT + 64;
const QUARTERS = [0, 0.25, 0.5, 0.75, 1];
const MARKS: Partial<Record<EventKind, string>> = { restart: 'black', 'epoch change': 'blue' };

/** The golden angle gives neighbouring series very different hues. */
const colourOf = (index: number): string => `hsl(${(index * 137) % 360},70%,${index < 6 ? 32 : 52}%)`;

const text = (x: number, y: number, content: string | number, attributes = ''): string =>
  `<text x="${x}" y="${y}" ${attributes}>${content}</text>`;

function panel(quantity: Quantity, samples: readonly Sample[], { durationMs, events }: Run): string[] {
  const series = [...seriesOf(samples, quantity)];
  const highest = series.flatMap(([, points]) => points).reduce((most, { value }) => Math.max(most, value), 1);
  // Latency has a logarithmic axis from 1 ms to 10 s, so that a failover does not hide the usual values.
  const top = 20 * Math.ceil(highest / 20);
  const valueAt = (share: number): number => (quantity === 'latency' ? 10 ** (4 * share) : share * top);
  const shareOf = (value: number): number => (quantity === 'latency' ? Math.log10(value) / 4 : value / top);
  const x = (atMs: number): number => Math.round((WIDTH * atMs) / durationMs);
  const y = (value: number): number => Math.round(HEIGHT * (1 - Math.min(1, Math.max(0, shareOf(value)))));
  return [
    text(0, -12, `${quantity} (${RULES[quantity].unit})`, 'font-weight="bold"'),
    ...QUARTERS.flatMap((share) => [
      `<path d="M0 ${share * HEIGHT}H${WIDTH}M${share * WIDTH} 0V${HEIGHT}" stroke="#ddd"/>`,
      text(-6, HEIGHT * (1 - share) + 4, valueAt(share), 'text-anchor="end"'),
      text(share * WIDTH, HEIGHT + 20, `${(share * durationMs) / MINUTE_MS} min`, 'text-anchor="middle"'),
    ]),
    ...events.flatMap(({ atMs, kind }) => {
      const colour = isFailure(kind) ? 'red' : MARKS[kind];
      return colour === undefined ? [] : `<path d="M${x(atMs)} ${HEIGHT}v6" stroke="${colour}"/>`;
    }),
    ...series.flatMap(([name, points], index) => {
      const line = points.map(({ atMs, value }) => `${x(atMs)},${y(value)}`).join(' ');
      return [
        `<polyline points="${line}" fill="none" stroke="${colourOf(index)}"/>`,
        text(WIDTH + 24, 8 + 16 * index, name, `fill="${colourOf(index)}"`),
      ];
    }),
  ];
}

/** Returns an SVG image with one panel for each quantity. */
export function plot(samples: readonly Sample[], run: Run): string {
  const height = QUANTITIES.length * PANEL_HEIGHT + 24;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${LEFT + WIDTH + LEGEND_WIDTH}" height="${height}" font-family="sans-serif" font-size="12">`,
    '<rect width="100%" height="100%" fill="white"/>',
    ...QUANTITIES.flatMap((quantity, index) => [
      `<g transform="translate(${LEFT} ${32 + index * PANEL_HEIGHT})">`,
      ...panel(quantity, samples, run),
      '</g>',
    ]),
    text(LEFT, height - 10, 'Marks on the time axis: restarts (black), epoch changes (blue), failures (red).'),
    '</svg>\n',
  ].join('\n');
}
