import {
  BigValueColorMode,
  BigValueGraphMode,
  GraphThresholdsStyleConfigBuilder,
  GraphThresholdsStyleMode,
  LegendDisplayMode,
  LegendPlacement,
  ReduceDataOptionsBuilder,
  StackingConfigBuilder,
  StackingMode,
  VisibilityMode,
  VizLegendOptionsBuilder,
} from '@grafana/grafana-foundation-sdk/common';
import {
  FieldColorBuilder,
  FieldColorModeId,
  MappingType,
  type Panel,
  SpecialValueMatch,
  type Threshold,
  ThresholdsConfigBuilder,
  ThresholdsMode,
  type ValueMapping,
} from '@grafana/grafana-foundation-sdk/dashboard';
import { DataqueryBuilder } from '@grafana/grafana-foundation-sdk/prometheus';
import { PanelBuilder as StatBuilder } from '@grafana/grafana-foundation-sdk/stat';
import { PanelBuilder as TimelineBuilder } from '@grafana/grafana-foundation-sdk/statetimeline';
import { PanelBuilder as GraphBuilder } from '@grafana/grafana-foundation-sdk/timeseries';
import { Seconds } from '@grafana/grafana-foundation-sdk/units';
import { type Condition, merged, type Query, type Word } from './queries';

/** The options that all panels share. */
export interface PanelOptions {
  readonly title: string;
  /** Explains what the panel shows, and what to do if it looks wrong. */
  readonly description: string;
  /** A unit from @grafana/grafana-foundation-sdk/units. */
  readonly unit: string;
  readonly queries: readonly Query[];
  /** The width in columns, out of 24. */
  readonly width?: number;
  /**
   * The colour thresholds. Each colour applies from its threshold value upwards. The first colour applies to all values
   * below the second threshold.
   */
  readonly colors?: readonly Threshold[];
  /** Labels to show in place of specific values. */
  readonly words?: Readonly<Record<string, Word>>;
}

/** A builder that produces a panel in Grafana's format. */
export interface BuiltPanel {
  build(): Panel;
}

/** Returns thresholds that are green below `warning`, orange from `warning`, and red from `alarm`. */
export const lowIsGood = (warning: number, alarm: number): readonly Threshold[] => [
  { value: null, color: 'green' },
  { value: warning, color: 'orange' },
  { value: alarm, color: 'red' },
];
/** Returns thresholds that are red below `warning`, orange from `warning`, and green from `good`. */
export const highIsGood = (warning: number, good: number): readonly Threshold[] => [
  { value: null, color: 'red' },
  { value: warning, color: 'orange' },
  { value: good, color: 'green' },
];
const PLAIN: readonly Threshold[] = [{ value: null, color: 'blue' }];
const SOURCE = { type: 'prometheus', uid: '${datasource}' };
const HEIGHT = 8;
const NO_DATA: Word = { text: 'NO DATA', color: 'red' };

const targets = (queries: readonly Query[], toExpr = merged): DataqueryBuilder[] =>
  queries.map((query, index) =>
    new DataqueryBuilder()
      .datasource(SOURCE)
      .refId(String.fromCharCode(65 + index))
      .expr(toExpr(query))
      .legendFormat(query.legend),
  );
const thresholds = (steps: readonly Threshold[]): ThresholdsConfigBuilder =>
  new ThresholdsConfigBuilder().mode(ThresholdsMode.Absolute).steps([...steps]);
const coloredBy = (mode: FieldColorModeId): FieldColorBuilder => new FieldColorBuilder().mode(mode);
const mapping = (words: PanelOptions['words']): ValueMapping => ({
  type: MappingType.ValueToText,
  options: { ...words },
});
const legend = (): VizLegendOptionsBuilder => new VizLegendOptionsBuilder().showLegend(true);

/** The options of a figure. Its value must not be negative, because negative values stand for the conditions. */
export interface FigureOptions extends PanelOptions {
  /** Conditions under which the value is missing or misleading. The first one that applies replaces the value. */
  readonly unless: readonly Condition[];
  /** The condition to show if there is no value. If it does not apply either, the panel shows NO DATA in red. */
  readonly otherwise?: Condition;
}

/** Creates a panel that shows the current value as one number. */
export function figure({ width = 4, colors = PLAIN, unless, otherwise, ...options }: FigureOptions): BuiltPanel {
  const conditions = otherwise === undefined ? unless : [...unless, otherwise];
  const codes = conditions.map(({ when }, index) => `group(${when}) * ${-1 - index}`);
  const words = Object.fromEntries(conditions.map(({ text, color }, index) => [-1 - index, { text, color }]));
  const toExpr = (query: Query): string => codes.toSpliced(unless.length, 0, merged(query)).join(' or on () ');
  return (
    new StatBuilder()
      .title(options.title)
      .description(options.description)
      .datasource(SOURCE)
      // A range query would show the last value of a dead process until it leaves the dashboard's time range.
      .targets(targets(options.queries, toExpr).map((target) => target.instant()))
      .unit(options.unit)
      .span(width)
      .height(5)
      .thresholds(thresholds(colors))
      .mappings([
        mapping({ ...options.words, ...words }),
        // Without this mapping, a missing value has the colour of the lowest threshold, which is often green.
        { type: MappingType.SpecialValue, options: { match: SpecialValueMatch.NullAndNan, result: NO_DATA } },
      ])
      .colorScheme(coloredBy(FieldColorModeId.Thresholds))
      .graphMode(BigValueGraphMode.None)
      .colorMode(BigValueColorMode.Background)
      .reduceOptions(new ReduceDataOptionsBuilder().calcs(['last']))
  );
}

const DAY_SECONDS = 86_400;

/** Returns the options of a figure that shows the time until the earliest of some timestamps, in seconds since 1970. */
export const timeLeft = (timestamps: string): Pick<PanelOptions, 'unit' | 'queries' | 'colors' | 'words'> => ({
  unit: Seconds,
  queries: [{ expr: `clamp_min((${timestamps}) - time(), 0)`, legend: 'left', merge: 'min' }],
  colors: highIsGood(DAY_SECONDS, 14 * DAY_SECONDS),
  words: { 0: { text: 'EXPIRED', color: 'red' } },
});

/** The options of a time series panel. `colors` draws the thresholds as lines. */
export interface LinesOptions extends PanelOptions {
  readonly stacked?: boolean;
  /** The text of an empty panel, if a working swarm may have no such series. */
  readonly empty?: string;
}

/** Creates a time series panel. */
export function lines({ width = 12, colors, stacked = false, empty, ...options }: LinesOptions): BuiltPanel {
  // `lastNotNull` would show the last value of a dead process. A narrow panel has no room for a table.
  const names =
    width < 12
      ? legend().displayMode(LegendDisplayMode.List).calcs(['last'])
      : legend().displayMode(LegendDisplayMode.Table).placement(LegendPlacement.Right).calcs(['last', 'max']);
  const panel = new GraphBuilder()
    .title(options.title)
    .description(options.description)
    .datasource(SOURCE)
    .targets(targets(options.queries))
    .unit(options.unit)
    .span(width)
    .height(HEIGHT)
    .colorScheme(coloredBy(FieldColorModeId.PaletteClassic))
    .axisSoftMin(0)
    .fillOpacity(stacked ? 40 : 8)
    .showPoints(VisibilityMode.Never)
    .legend(names);
  if (stacked) panel.stacking(new StackingConfigBuilder().mode(StackingMode.Normal));
  if (empty !== undefined) panel.noValue(empty);
  if (colors === undefined) return panel;
  return panel
    .thresholds(thresholds(colors))
    .thresholdsStyle(new GraphThresholdsStyleConfigBuilder().mode(GraphThresholdsStyleMode.Dashed));
}

/** Creates a state timeline panel, with one bar per series whose colour shows the value over time. */
export function timeline({ width = 12, ...options }: Omit<PanelOptions, 'colors'>): BuiltPanel {
  return (
    new TimelineBuilder()
      .title(options.title)
      .description(options.description)
      .datasource(SOURCE)
      .targets(targets(options.queries))
      .unit(options.unit)
      .span(width)
      .height(HEIGHT)
      .mappings([mapping(options.words)])
      // A timeline that is coloured by thresholds ignores its mappings.
      .colorScheme(coloredBy(FieldColorModeId.Fixed).fixedColor('gray'))
      .showValue(VisibilityMode.Auto)
      .mergeValues(true)
      .legend(legend().displayMode(LegendDisplayMode.List))
  );
}
