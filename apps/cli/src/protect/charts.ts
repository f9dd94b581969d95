import { type BarSeriesOption, init, type EChartsOption } from 'echarts';
import { type Assessment } from './assessment';

const WIDTH = 720;
const TIMELINE_HEIGHT = 280;
const BAR_HEIGHT = 32;
/** The width of the label column, which fits the longest name of a threat or countermeasure. */
const NAME_WIDTH = 180;

function draw(height: number, option: EChartsOption): string {
  const chart = init(null, null, { renderer: 'svg', ssr: true, width: WIDTH, height });
  // Use UTC like the rest of the report, regardless of the local time zone.
  chart.setOption({ animation: false, useUTC: true, ...option });
  const svg = chart.renderToSVGString();
  chart.dispose();
  return svg;
}

/**
 * Chart margins. They leave a line for the legend at the top, and room for the first and last time labels, which extend
 * past the axis.
 */
const GRID = { left: 32, right: 32, top: 64, bottom: 8, containLabel: true };
/** The maximum number of time labels on the axis. Each label takes about a tenth of its width. */
const TIMES_MAX = 7;

function spanMs(timeline: Assessment['threat_analysis']['timeline']): number {
  const [first, last] = [timeline[0], timeline.at(-1)];
  return first === undefined || last === undefined ? 0 : Date.parse(last.timestamp) - Date.parse(first.timestamp);
}

/** Renders an SVG chart of decided sequences and active threats over the monitoring period. */
export const timelineChart = ({ threat_analysis: { timeline } }: Assessment): string =>
  draw(TIMELINE_HEIGHT, {
    grid: GRID,
    legend: { top: 4, left: 'center', itemGap: 24 },
    xAxis: {
      ...{ type: 'time', minInterval: spanMs(timeline) / TIMES_MAX },
      axisLabel: { formatter: '{HH}:{mm}:{ss}', hideOverlap: true },
    },
    yAxis: [
      { type: 'value', name: 'sequence', nameTextStyle: { align: 'left' }, scale: true, minInterval: 1 },
      {
        ...{ type: 'value', name: 'threats', nameTextStyle: { align: 'right' }, min: 0, minInterval: 1 },
        // Grid lines for two different scales would be confusing.
        splitLine: { show: false },
      },
    ],
    series: [
      {
        type: 'line',
        name: 'decided sequences',
        showSymbol: timeline.length < 2,
        data: timeline.map((sample) => [sample.timestamp, sample.sequence_number]),
      },
      {
        type: 'line',
        name: 'active threats',
        step: 'end',
        showSymbol: false,
        yAxisIndex: 1,
        color: '#c2410c',
        data: timeline.map((sample) => [sample.timestamp, sample.active_threats]),
      },
    ],
  });

/** Renders an SVG bar chart of the count for each name. */
export const countsChart = (counts: Readonly<Record<string, number>>): string =>
  draw(BAR_HEIGHT * (Object.keys(counts).length + 1), {
    grid: { left: NAME_WIDTH, right: 48, top: 8, bottom: 24 },
    xAxis: { type: 'value', minInterval: 1 },
    yAxis: { type: 'category', data: Object.keys(counts), inverse: true },
    series: [
      { type: 'bar', barMaxWidth: 18, data: Object.values(counts), label: { show: true, position: 'right' } },
    ] satisfies BarSeriesOption[],
  });
