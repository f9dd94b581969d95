import { parseArgs } from 'node:util';
import {
  ATTACKS,
  BENIGN_FAULTS,
  attackFigures,
  falseAlarmsIn,
  framedBy,
  honestFigures,
  tryOut,
} from '../../../libs/testing/simulator/src/threats';

const table = (rows) => {
  const widths = rows[0].map((_, at) => Math.max(...rows.map((row) => row[at].length)));
  const line = (row) =>
    `| ${row.map((cell, at) => (at === 0 ? cell.padEnd(widths[at]) : cell.padStart(widths[at]))).join(' | ')} |`;
  const rule = `| ${widths.map((width, at) => (at === 0 ? '-'.repeat(width) : `${'-'.repeat(width - 1)}:`)).join(' | ')} |`;
  console.log([line(rows[0]), rule, ...rows.slice(1).map(line)].join('\n'));
};
const share = (value) => value.toFixed(3);
const seconds = (ms) => (ms / 1_000).toFixed(2);

/**
 * Measures how well attacks are detected in simulator traces. The thresholds were tuned on seeds below 1000 and on the
 * attack strengths of `--tuned`.
 */
export function main(...args) {
  const { values } = parseArgs({
    args,
    options: {
      seeds: { type: 'string', default: '20' },
      from: { type: 'string' },
      tuned: { type: 'boolean', default: false },
      protection: { type: 'string', default: 'standard' },
      engine: { type: 'string', default: 'pbft' },
      'protocol-version': { type: 'string' },
      distance: { type: 'string', default: '0' },
      only: { type: 'string' },
    },
  });
  const first = Number(values.from ?? (values.tuned ? 1 : 1_000));
  const seeds = Array.from({ length: Number(values.seeds) }, (_, index) => first + index);
  const protocol = values['protocol-version'] === undefined ? {} : { protocol: Number(values['protocol-version']) };
  const only = values.only?.split(',');

  const corpus = [];
  for (const scenario of [...ATTACKS, ...BENIGN_FAULTS]) {
    const group = scenario.truth === undefined ? 'honest' : 'attacks';
    if (only !== undefined && !only.some((part) => part === group || scenario.name.includes(part))) continue;
    for (const strength of values.tuned ? scenario.tuned : scenario.fresh)
      for (const seed of seeds) {
        const outcome = tryOut(scenario, strength, seed, {
          protection: values.protection,
          engine: values.engine,
          distanceMs: Number(values.distance),
          ...protocol,
        });
        corpus.push(outcome);
        const about = `${scenario.name} ${strength}, seed ${seed}`;
        for (const violation of outcome.trace.violations) console.error(`${about}: ${violation}`);
        for (const { kind, level, members, reasons } of framedBy(outcome))
          console.error(`${about}: ${kind} (${level}) names ${members.join(', ')}: ${reasons[0]}`);
        const [alarm] = falseAlarmsIn(outcome);
        if (alarm !== undefined) console.error(`${about}: ${alarm.kind} (${alarm.level}): ${alarm.reasons[0]}`);
        if (scenario.truth !== undefined && !outcome.reports.some(({ threat }) => threat.kind === scenario.truth))
          console.error(`${about}: missed`);
        const { truth, also } = scenario;
        const wrong = new Map(outcome.reports.map(({ threat }) => [threat.kind, threat]));
        for (const [kind, { reasons }] of wrong)
          if (kind !== truth && !also.includes(kind)) console.error(`${about}: misreported as ${kind}: ${reasons[0]}`);
      }
  }

  console.log(`Seeds ${seeds[0]} to ${seeds.at(-1)}, ${values.engine}, protection level ${values.protection}.\n`);
  table([
    ['attack', 'reported as', 'runs', 'recall', 'precision', 'p50 s', 'p95 s', 'weakest found'],
    ...attackFigures(corpus).map((row) => [
      row.name,
      row.kind,
      String(row.runs),
      share(row.recall),
      share(row.precision),
      seconds(row.detectP50Ms),
      seconds(row.detectP95Ms),
      row.weakest === undefined ? 'none' : `${row.weakest} ${row.unit}`,
    ]),
  ]);
  console.log('');
  const honest = honestFigures(corpus);
  table([
    [
      'honest members',
      'runs',
      'member-days',
      'runs with a report',
      'above low',
      'accused',
      'at high or above',
      'proven',
    ],
    ...honest.map((row) => [
      row.name,
      String(row.runs),
      row.memberDays.toFixed(3),
      ...[row.alarms, row.aboveLow, row.accused, row.accusedHigh, row.accusedProven].map(String),
    ]),
  ]);
  const days = honest.reduce((sum, { memberDays }) => sum + memberDays, 0);
  const accused = honest.reduce((sum, row) => sum + row.accused, 0);
  console.log(`\nFalse accusations: ${accused} in ${days.toFixed(2)} member-days.`);
}
