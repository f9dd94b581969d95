import { setTimeout } from 'node:timers/promises';
import { until } from '../../tools/testing/until.mjs';
import { FOREIGN_SWARM } from './foreign.mjs';
import { propose } from './processes.mjs';
import { SCRAPE_SECONDS } from './prometheus.mjs';
import { dashboardQueries } from './queries.mjs';
import { RATE_INTERVAL, readScreen } from './screen.mjs';
import * as situations from './situations.mjs';

const DEADLINE_MS = 120_000;

/** Waits until `findProblems` returns an empty list. Throws with its last result at the deadline. */
async function untilNoProblems(title, findProblems) {
  const check = async () => {
    const problems = await findProblems();
    if (problems.length === 0) return true;
    // The result cannot change before the next scrape, and the queries are expensive.
    await setTimeout(SCRAPE_SECONDS * 1000);
    throw new Error(`\n${problems.join('\n')}`);
  };
  await until(title, check, DEADLINE_MS);
  console.log(`ok: ${title}`);
}

function differences(screen, expected) {
  return Object.entries(expected).flatMap(([panel, wanted]) => {
    const shown = screen.get(panel)?.join(', ');
    const matches = wanted instanceof RegExp ? wanted.test(shown) : shown === wanted;
    return matches ? [] : [`${panel} shows "${shown}" instead of "${wanted}"`];
  });
}

/** Finds the panels with a series whose name is missing or repeated, or whose value is NaN. */
function unreadable(screen) {
  return [...screen].flatMap(([panel, lines]) => {
    const names = lines.map((line) => line.replace(/: [^:]*$/, ''));
    const isReadable = new Set(names).size === names.length && !lines.some((line) => /^(Value|[\s:,])|NaN/.test(line));
    return isReadable ? [] : [`${panel} shows "${lines.join(', ')}"`];
  });
}

const green = (screen) =>
  [...screen].flatMap(([panel, lines]) => (lines.join().includes('(green)') ? [`${panel} is green`] : []));

function see(prometheus, { swarm }, title, expected, findMore = () => []) {
  return untilNoProblems(`the dashboards of ${title}`, async () => {
    const screen = await readScreen(prometheus, { swarm, node: 'node-0' });
    return [...differences(screen, expected), ...unreadable(screen), ...findMore(screen)];
  });
}

async function queriesWithoutData(prometheus, { swarm }) {
  const queries = dashboardQueries(swarm, RATE_INTERVAL);
  const results = await Promise.all(queries.map(({ expr }) => prometheus.query(expr)));
  return queries
    .filter((_, index) => !results[index].some(({ value }) => Number.isFinite(Number(value[1]))))
    .map(({ panel, expr }) => `${panel}: no data for ${expr}`);
}

/** Finds what the rules and dashboards took from the other program. An alert counts as soon as it is pending. */
async function foreignResults(prometheus, { swarm }, foreign) {
  const targets = await prometheus.query('up{job=~"foreign-.+"}');
  if (targets.length < foreign.targetCount) return ['Prometheus has not scraped all foreign targets'];
  const derived = '__name__=~"ALERTS|.+:.+"';
  const series = await prometheus.query(
    `{${derived}, swarm!="${swarm}"} or {${derived}, node="foreign"} or ALERTS{job=~"foreign-.+"}`,
  );
  const screen = await readScreen(prometheus, { swarm: FOREIGN_SWARM, node: 'node-0' });
  const isOwn = (line) => /(NO DATA|DOWN) \(red\)$/.test(line) || line === swarm;
  return [
    ...series.map(({ metric }) => `a rule selects a foreign target: ${JSON.stringify(metric)}`),
    ...[...screen].filter(([, lines]) => !lines.every(isOwn)).map(([panel]) => `${panel} selects a foreign target`),
  ];
}

const kill = (...processes) => processes.forEach(({ pid }) => process.kill(pid, 'SIGKILL'));

/** Checks the dashboards of a healthy swarm, and again after each failure until nothing is left of the swarm. */
export async function checkFailures(prometheus, swarm, foreign) {
  const [leader, successor, ...others] = swarm.members;
  prometheus.discover([swarm]);
  await see(prometheus, swarm, 'an idle swarm', situations.IDLE);
  const stopProposing = propose(others[0]);
  try {
    await see(prometheus, swarm, 'a healthy swarm', situations.HEALTHY);
    await untilNoProblems('every query has data', () => queriesWithoutData(prometheus, swarm));
    await untilNoProblems('foreign targets are ignored', () => foreignResults(prometheus, swarm, foreign));
    kill(leader);
    await see(prometheus, swarm, 'a dead leader', situations.DEAD_LEADER);
    kill(successor);
    await see(prometheus, swarm, 'a swarm without a quorum', situations.NO_QUORUM);
  } finally {
    await stopProposing();
  }
  kill(...others);
  await see(prometheus, swarm, 'dead members', situations.DEAD_MEMBERS);
  await swarm.stop();
  await see(prometheus, swarm, 'a dead swarm', situations.DEAD_SWARM, green);
  prometheus.discover([]);
  await see(prometheus, swarm, 'a swarm that has left service discovery', situations.UNDISCOVERED, green);
}

/** Checks the dashboards after a member has signed conflicting votes, and then without the broker. */
export async function checkAttack(prometheus, swarm, broker) {
  prometheus.discover([swarm]);
  const stopProposing = propose(swarm.members[0]);
  try {
    await swarm.attack('equivocate', '--until-answered', '--duration', `${DEADLINE_MS / 1000}`);
    await see(prometheus, swarm, 'a proven liar', situations.PROVEN_LIAR);
  } finally {
    await stopProposing();
  }
  // A replaced pod has new series for the same node. They must not become a second line with the same name.
  prometheus.discover([swarm], { pod: 'replaced' });
  const isScraped = async () => (await prometheus.query('up{pod="replaced"} == 1')).length > 0;
  await until('Prometheus scrapes the replaced pods', isScraped);
  await broker.stop();
  await see(prometheus, swarm, 'a dead broker', situations.DEAD_BROKER);
}
