import { createRequire } from 'node:module';
import { join } from 'node:path';
import { ensureGrafanaData } from '../../scripts/ensure.mjs';

// Computes the text and the colour that a panel shows. The defaults, overrides, reducers, mappings, thresholds, units
// and gaps come from @grafana/data. The panels themselves are not on npm, so `PANELS` calls the library as they do.

const load = createRequire(join(ensureGrafanaData(), 'index.cjs'));
// @grafana/data needs two of a browser's globals. react-use must load first, or it would also expect a `document`.
load('react-use');
globalThis.window = { addEventListener: () => undefined };
globalThis.navigator ??= { languages: ['en'] };
process.env.I18NEXT_NO_SUPPORT_NOTICE = '1';
const grafana = load('@grafana/data');

const theme = grafana.createTheme();
const replaceVariables = (text) => text;
const COLORS = ['red', 'orange', 'green', 'blue', 'gray'];

// Grafana's application registers the field options. The library ignores an option that is not registered.
grafana.standardFieldConfigEditorRegistry.setInit(() =>
  ['unit', 'min', 'max', 'decimals', 'noValue', 'color', 'mappings', 'thresholds', 'custom'].map((id) => ({
    id,
    name: id,
    path: id,
    process: grafana.identityOverrideProcessor,
    shouldApply: ({ type }) => type !== grafana.FieldType.time,
  })),
);
const plugin = new grafana.PanelPlugin(null).useFieldConfig();

function colorName(color) {
  const hex = (value) => grafana.colorManipulator.asHexString(value).toLowerCase();
  return COLORS.find((name) => hex(theme.visualization.getColorByName(name)) === hex(color)) ?? color;
}

const textOf = (display) => grafana.formattedValueToString(display);
const inColor = (display) => `${textOf(display)} (${colorName(display.color)})`;

/** Returns the value field of each series. As in Grafana, a missing sample within the time range becomes a null. */
function fieldsWithGaps(frames, { from, to }) {
  return frames.map((frame) => {
    const filled = grafana.applyNullInsertThreshold({ frame, refFieldPseudoMin: from, refFieldPseudoMax: to });
    const field = grafana.nullToValue(filled).fields[1];
    return { ...field, name: grafana.getFieldDisplayName(frame.fields[1], frame, frames) };
  });
}

/** For each panel type, a function that returns one line for each value, bar or legend entry. */
const PANELS = {
  stat({ frames, fieldConfig, options: { reduceOptions } }) {
    const values = grafana.getFieldDisplayValues({ data: frames, fieldConfig, reduceOptions, replaceVariables, theme });
    // A single value is shown without its name.
    return values.map(({ display }) => (values.length === 1 ? '' : `${display.title}: `) + inColor(display));
  },

  /** Returns the state at the right edge of each bar. */
  'state-timeline'({ frames, options, range }) {
    return fieldsWithGaps(frames, range).map(({ name, values, config, display }) => {
      const value = values.at(-1);
      if (value === null) return `${name}: gap`;
      if (!options.mergeValues || config.color.mode !== grafana.FieldColorModeId.Thresholds)
        return `${name}: ${inColor(display(value))}`;
      // In this mode, the panel replaces each value by its threshold, and applies no mapping.
      const step = grafana.getActiveThreshold(value, config.thresholds.steps);
      return `${name}: ${step.value}+ (${step.color})`;
    });
  },

  /** Returns the legend's names, each with the first value beside it. */
  timeseries({ frames, options: { legend }, range }) {
    if (!legend.showLegend) return [];
    const [reducer] = legend.calcs;
    return fieldsWithGaps(frames, range).map((field) => {
      const values = field.values.map((value) => (Number.isFinite(value) ? value : null));
      const reduced = grafana.reduceField({ field: { ...field, values, state: {} }, reducers: [reducer] });
      return `${field.name}: ${reduced[reducer] === null ? 'gap' : textOf(field.display(reduced[reducer]))}`;
    });
  },
};

/**
 * Returns the lines that a panel shows, such as `HEALTHY (green)` or `node-0: yes (green)`.
 *
 * @param panel a panel of a dashboard file
 * @param series the data source's frames for the panel's queries
 * @param {{ from: number, to: number }} range the dashboard's time range, in milliseconds
 */
export function showPanel(panel, series, range) {
  if (!(panel.type in PANELS) || panel.transformations !== undefined)
    throw new Error(`cannot evaluate the panel "${panel.title}": add its type or its transformations to grafana.mjs`);
  const { options, fieldConfig } = grafana.getPanelOptionsWithDefaults({
    plugin,
    currentOptions: panel.options,
    currentFieldConfig: panel.fieldConfig,
    isAfterPluginChange: false,
  });
  const data = series.map((frame) => grafana.createDataFrame(frame));
  const frames = grafana.applyFieldOverrides({ data, fieldConfig, replaceVariables, theme });
  return PANELS[panel.type]({ frames, fieldConfig, options, range });
}

/** Converts a dashboard's relative time range, such as `now-1h` to `now`, to milliseconds. */
export function timeRange(time) {
  const { from, to } = grafana.rangeUtil.convertRawToRange(time);
  return { from: from.valueOf(), to: to.valueOf() };
}
