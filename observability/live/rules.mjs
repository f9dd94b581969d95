import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { parse, stringify } from 'yaml';
import { ROOT } from '../../scripts/ensure.mjs';
import { until } from '../../tools/testing/until.mjs';

const FOLDER = join(ROOT, 'observability');
const TESTS = join(FOLDER, 'prometheus/tests');

/** Returns two series of other programs that resemble one of Concordat's: one of another service, one without a swarm. */
const foreignCopies = ({ series, values }) => [
  { series: series.replace('service="', 'service="other-'), values },
  { series: series.replace('swarm="', 'cluster="'), values },
];

function promtool(binary, args, input) {
  const { status, stdout, stderr } = spawnSync(binary, args, { cwd: FOLDER, input, encoding: 'utf8' });
  return { ok: status === 0, output: `${stdout}${stderr}`.trim() };
}

/** Returns a test file whose scenarios have foreign labels, and expect neither an alert nor a recorded series. */
function foreignTests(file) {
  const { tests, rule_files: rules, ...settings } = parse(readFileSync(file, 'utf8'));
  return stringify({
    ...settings,
    rule_files: rules.map((path) => join(TESTS, path)),
    tests: tests.map((test) => ({
      ...test,
      input_series: test.input_series.flatMap(foreignCopies),
      alert_rule_test: test.alert_rule_test?.map((each) => ({ ...each, exp_alerts: [] })),
      promql_expr_test: test.promql_expr_test.map(({ eval_time: time }) => ({
        expr: '{__name__=~"ALERTS|.+:.+"}',
        eval_time: time,
        exp_samples: [],
      })),
    })),
  });
}

/** Checks the configuration, and runs each scenario with Concordat's labels and with foreign ones. */
export function checkRules(binary, folder) {
  const own = readdirSync(TESTS).map((name) => join(TESTS, name));
  const foreign = own.map((file) => {
    const copy = join(folder, `foreign-${basename(file)}`);
    writeFileSync(copy, foreignTests(file));
    return copy;
  });
  for (const args of [
    ['check', 'config', 'prometheus/prometheus.yml'],
    ['test', 'rules', ...own, ...foreign],
  ]) {
    const { ok, output } = promtool(binary, args);
    if (!ok) throw new Error(output);
  }
  console.log("ok: the rules, with Concordat's labels and with foreign ones");
}

/** Lints every process's metrics with promtool. Only the names in fixed-names.json may break its conventions. */
export async function checkNames(binary, processes) {
  const fixed = JSON.parse(readFileSync(join(FOLDER, 'fixed-names.json'), 'utf8'));
  for (const { node, url } of processes) {
    // The guards start a little later than the members.
    const text = await until(`a response from ${node}`, async () => (await fetch(`${url}/metrics`)).text());
    const { output } = promtool(binary, ['check', 'metrics'], text);
    const problems = output.split('\n').filter((line) => line !== '' && !fixed.includes(line.split(' ')[0]));
    if (problems.length > 0) throw new Error(`the metrics of ${node} break the conventions:\n${problems.join('\n')}`);
  }
  console.log('ok: the names of the metrics');
}
