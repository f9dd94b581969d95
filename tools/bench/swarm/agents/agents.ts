import { randomUUID } from 'node:crypto';
import { Agent, type ClientRequestArgs } from 'node:http';
import { CALLER_HEADER } from '@concordat/api';
import type { SwarmClient } from '@concordat/client';
import { VALUE } from '../measured-swarm';
import type { BuildSwarm, Transport } from '../releases/build-swarm';

/** Makes one call of an agent. `index` numbers the agents. */
export type AgentCall = (client: SwarmClient, index: number) => Promise<unknown>;

const TICKET_KIND = 'agents';
/** Agents connect in groups, because each first contact costs a signature of every member. */
const CONNECTING_MAX = 64;

/** The calls of an agent. Each agent has its own key and lock, so agents never wait for each other. */
export const AGENT_CALLS = {
  decide: (client) => client.decide(VALUE),
  put: ({ state }, index) => state.put(`agent/${index}`, VALUE),
  get: ({ state }, index) => state.get(`agent/${index}`),
  lock: async ({ state }, index) => (await state.lock(`agent/${index}`)).release(),
  // The agent revokes its ticket, because the number of open tickets is limited.
  ticket: async ({ tickets }) => {
    const { id, state } = await tickets.request({ kind: TICKET_KIND, key: randomUUID(), arguments: VALUE });
    if (state !== 'granted') throw new Error(`a ticket without a vote is ${state}`);
    await tickets.revoke(id);
  },
} as const satisfies Record<string, AgentCall>;

/** Sets the policy of the call `ticket`, which needs no vote. */
export async function allowTickets(swarm: BuildSwarm): Promise<void> {
  const { tickets } = await swarm.client('operator');
  const roles = { requesters: 'anybody', approvers: [], executors: [] } as const;
  await tickets.setPolicy({ name: TICKET_KIND, kinds: [TICKET_KIND], rule: 0, ...roles });
}

const nameOfPool = Reflect.get(Agent.prototype, 'getName');

/** The clients of one process share their idle HTTP connections. This gives each client a pool of its own. */
function separateConnections(): void {
  Agent.prototype.getName = function (options?: ClientRequestArgs): string {
    return `${nameOfPool.call(this, options)}${String(Reflect.get(options?.headers ?? {}, CALLER_HEADER))}`;
  };
}

/**
 * Connects independent agents, each of which has written its key once. They share no signing key, envelope or
 * connection, and the client caches no verified signature.
 */
export async function connectAgents(swarm: BuildSwarm, count: number, transport: Transport): Promise<SwarmClient[]> {
  separateConnections();
  const connectAgent = async (index: number): Promise<SwarmClient> => {
    const client = await swarm.client(undefined, transport === 'http' ? swarm.urlOf(index) : undefined);
    await AGENT_CALLS.put(client, index);
    return client;
  };
  const clients: SwarmClient[] = [];
  while (clients.length < count) {
    const length = Math.min(CONNECTING_MAX, count - clients.length);
    clients.push(...(await Promise.all(Array.from({ length }, (_, offset) => connectAgent(clients.length + offset)))));
  }
  return clients;
}
