import type { SwarmClient } from '@concordat/client';
import { createLoadClients, SCENARIOS as BENCH_SCENARIOS } from '@concordat/lab';
import { AGENT_CALLS, type AgentCall, connectAgents } from '../agents/agents';
import { VALUE } from '../measured-swarm';
import { requestUntilGranted, startApprovers } from '../quick-tickets';
import type { BuildSwarm } from './build-swarm';

/** Makes one call, and resolves with the number of requests in it. */
export type Caller = () => Promise<number>;

/** Prepares a swarm, and returns callers that run concurrently. */
export type Scenario = (swarm: BuildSwarm) => Promise<Caller[]>;

const KEYS = 1_000;
const CONCURRENT_CALLERS = 256;
const AGENTS = 64;

/** `count` is different for each call. */
type Call = (client: SwarmClient, count: number) => Promise<unknown>;

const put: Call = ({ state }, count) => state.put(`key/${count % KEYS}`, VALUE);
const get: Call = ({ state }, count) => state.get(`key/${count % KEYS}`);
const lock: Call = async ({ state }) => (await state.lock('lock')).release();

/** The callers share one client, as the tasks of an agent would. */
const calling =
  (call: Call, callers = 1): Scenario =>
  async (swarm) => {
    const client = await swarm.client();
    await Promise.all(Array.from({ length: KEYS }, (_, count) => put(client, count)));
    let count = 0;
    return Array.from({ length: callers }, () => () => call(client, count++).then(() => 1));
  };

/** Each caller has its own client, over HTTP. */
const independently =
  (call: AgentCall): Scenario =>
  async (swarm) =>
    (await connectAgents(swarm, AGENTS, 'http')).map((client, index) => () => call(client, index).then(() => 1));

const ticket: Scenario = async (swarm) => {
  swarm.onStop(await startApprovers(await swarm.client('operator'), [await swarm.client(), await swarm.client()]));
  return calling(requestUntilGranted)(swarm);
};

/** The scenarios of `concordat lab bench` use this checkout's load generator for all builds. */
const OF_THE_COMMAND = BENCH_SCENARIOS.map((scenario): [string, Scenario] => [
  scenario.name,
  async (swarm) =>
    createLoadClients(scenario, swarm.genesis, await swarm.connection()).map((client) => () => client.send()),
]);

/** The scenarios, in the order in which they run. `ticket` is last, because its approvers keep watching the state. */
export const SCENARIOS: Readonly<Record<string, Scenario>> = {
  ...Object.fromEntries(OF_THE_COMMAND),
  put: calling(put),
  get: calling(get),
  'many-puts': calling(put, CONCURRENT_CALLERS),
  'many-gets': calling(get, CONCURRENT_CALLERS),
  lock: calling(lock),
  'agents-put': independently(AGENT_CALLS.put),
  'agents-get': independently(AGENT_CALLS.get),
  'agents-lock': independently(AGENT_CALLS.lock),
  'agents-decide': independently(AGENT_CALLS.decide),
  ticket,
};
