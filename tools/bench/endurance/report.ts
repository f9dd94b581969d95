import { renderTable } from '@concordat/tooling';
import { judge, QUANTITIES, RULES, type Sample, seriesOf } from '../../../e2e/src/testing/endurance/levels';
import { EVENT_KINDS, isFailure, type Run } from './run';

/** Judges a run. It passes if it was completed without a failure, and every series levels off. */
export function report(samples: readonly Sample[], run: Run): { readonly text: string; readonly passed: boolean } {
  const rows = QUANTITIES.flatMap((quantity) =>
    [...seriesOf(samples, quantity)].map(([name, points]) => ({
      quantity,
      name,
      ...judge(quantity, points, run.durationMs),
    })),
  );
  const problems = new Set([
    ...(run.elapsedMs < run.durationMs ? ['the run was interrupted'] : []),
    ...QUANTITIES.filter((quantity) => !rows.some((row) => row.quantity === quantity)).map(
      (quantity) => `${quantity} (no samples)`,
    ),
    ...rows
      .filter(({ verdict }) => verdict !== 'levels off')
      .map(({ quantity, verdict }) => `${quantity} (${verdict})`),
    ...run.events.map(({ kind }) => kind).filter(isFailure),
  ]);
  const levels = renderTable(
    ['quantity', 'of', 'earlier', 'last quarter', 'allowed', 'verdict'],
    rows.map(({ quantity, name, earlier, last, allowed, verdict }) => [
      `${quantity} (${RULES[quantity].unit})`,
      name,
      ...[earlier, last, allowed].map((level) => (Number.isNaN(level) ? '-' : level.toFixed(1))),
      verdict,
    ]),
  );
  const counts = renderTable(
    ['event', 'count'],
    EVENT_KINDS.map((kind) => [kind, run.events.filter((event) => event.kind === kind).length]),
  );
  const passed = problems.size === 0;
  return { text: [levels, counts, passed ? 'PASSED' : `FAILED: ${[...problems].join(', ')}`].join('\n\n'), passed };
}
