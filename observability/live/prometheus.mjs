import { spawn } from 'node:child_process';
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { ROOT } from '../../scripts/ensure.mjs';
import { until } from '../../tools/testing/until.mjs';
import { end, freePort } from './processes.mjs';

/** The interval of scrapes and of alert evaluations. */
export const SCRAPE_SECONDS = 1;
const SHIPPED = join(ROOT, 'observability/prometheus');

/** Returns the shipped configuration with short intervals, and with the targets that the file `targets` lists. */
function configFor(targets, foreign) {
  const shipped = parse(readFileSync(join(SHIPPED, 'prometheus.yml'), 'utf8'));
  const jobs = shipped.scrape_configs.map(({ job_name: job, relabel_configs: relabel }) => ({
    job_name: job,
    file_sd_configs: [{ files: [targets] }],
    relabel_configs: [
      { source_labels: ['__service'], regex: job, action: 'keep' },
      // Several swarms share one host here, so the file gives `swarm` and `node`.
      ...relabel.filter(({ target_label: label }) => label === 'service'),
    ],
  }));
  return stringify({
    global: { scrape_interval: `${SCRAPE_SECONDS}s`, evaluation_interval: `${SCRAPE_SECONDS}s` },
    rule_files: shipped.rule_files.map((path) => join(SHIPPED, path)),
    scrape_configs: [...jobs, ...foreign],
  });
}

/** Starts Prometheus on the loopback interface. `foreign` contains the scrape jobs of other programs. */
export async function startPrometheus(binary, folder, foreign) {
  const targets = join(folder, 'targets.json');
  const config = join(folder, 'prometheus.yml');
  writeFileSync(config, configFor(targets, foreign));
  const address = `127.0.0.1:${await freePort()}`;
  const args = [
    `--config.file=${config}`,
    `--storage.tsdb.path=${join(folder, 'prometheus')}`,
    `--web.listen-address=${address}`,
    '--log.level=error',
  ];
  const child = spawn(binary, args, { stdio: ['ignore', 'inherit', 'inherit'] });
  await until('Prometheus is ready', async () => (await fetch(`http://${address}/-/ready`)).ok);

  async function get(path, parameters) {
    const response = await fetch(`http://${address}/api/v1/${path}?${new URLSearchParams(parameters)}`);
    const { status, error, data } = await response.json();
    if (status !== 'success') throw new Error(`${error}: ${JSON.stringify(parameters)}`);
    return data;
  }

  return {
    get,
    /** Runs an instant query, and returns its series. */
    query: async (query) => (await get('query', { query })).result,
    /** Replaces the targets by the processes of these swarms, with additional `labels`. */
    discover(swarms, labels = {}) {
      const groups = swarms.flatMap(({ swarm, members, guards }) =>
        [...members, ...guards].map(({ service, node, url }) => ({
          targets: [new URL(url).host],
          labels: { __service: service, swarm, node, ...labels },
        })),
      );
      writeFileSync(`${targets}.new`, JSON.stringify(groups));
      renameSync(`${targets}.new`, targets);
    },
    stop: () => end(child),
  };
}
