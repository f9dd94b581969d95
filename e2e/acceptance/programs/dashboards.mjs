// `node dashboards.mjs URL` runs every dashboard query at a Prometheus server, and prints the panels without data.
import { dashboardQueries } from '../../../observability/live/queries.mjs';

async function hasData(prometheus, expr) {
  const answer = await fetch(`${prometheus}/api/v1/query?${new URLSearchParams({ query: expr })}`);
  const { status, data, error } = await answer.json();
  if (status !== 'success') throw new Error(`${expr}: ${error}`);
  return data.result.some(({ value }) => Number.isFinite(Number(value[1])));
}

const queries = dashboardQueries('local', '1m');
const found = await Promise.all(queries.map(({ expr }) => hasData(process.argv[2], expr)));
const empty = queries.filter((_, index) => !found[index]).map(({ panel, expr }) => `${panel} (${expr})`);
process.stdout.write(JSON.stringify({ asked: queries.length, empty }));
