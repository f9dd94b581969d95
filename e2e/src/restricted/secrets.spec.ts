import { once } from 'node:events';
import {
  ALL_OPERATIONS,
  type NamedOperation,
  type OperationName,
  OPERATIONS,
  restrictedAccess,
  type Service,
} from '@concordat/api';
import { httpCall } from '@concordat/api/routes';
import { ZERO_DIGEST } from '@concordat/protocol';
import { operationEntry, operationNames, type StateRequest, validateRequest, WATCHED } from '@concordat/shared-state';
import { until } from '@concordat/until';
import { WebSocket } from 'ws';
import type { MemberProcess } from '../testing/swarm';
import { API_PROBES, type Known } from './api-probes';
import { type Agent, envelopeOf, PartySwarm } from './party-swarm';
import { hasSecret, plant, type Planted } from './planted';
import { type Probe, STATE_PROBES } from './state-probes';

interface Reply {
  readonly status: number;
  readonly text: string;
}

let parties: PartySwarm;
/** The member of the party that owns the secret. */
let member: MemberProcess;
let servers: Readonly<Record<Service | 'page' | 'approver-page', readonly MemberProcess[]>>;
let agent: Agent;
/** A client that is not restricted, and that also takes no part in the planted items. */
let control: Agent;
let planted: Planted;

async function send(
  to: MemberProcess,
  bearer: string,
  route: Parameters<typeof httpCall>[0],
  request: object,
): Promise<Reply> {
  const { path, body } = httpCall(route, request);
  const headers = { 'content-type': 'application/json', ...(bearer !== '' && { authorization: `Bearer ${bearer}` }) };
  const response = await fetch(`${to.url}${path}`, {
    headers,
    ...(body && { method: 'POST', body: JSON.stringify(body) }),
  });
  return { status: response.status, text: await response.text() };
}

/** Sends a frame over a new WebSocket, and returns all frames up to the first that matches `last`. */
async function exchange({ proofFor }: Agent, frame: object, last: (text: string) => boolean): Promise<string> {
  const socket = new WebSocket(`${member.url.replace('http', 'ws')}/ws/probe`, {
    headers: { authorization: `Bearer ${proofFor(member.name)}` },
  });
  const frames: string[] = [];
  socket.on('message', (bytes: Buffer) => frames.push(bytes.toString()));
  try {
    await once(socket, 'open');
    socket.send(JSON.stringify({ ...frame, request_id: 'probe' }));
    await until('the last frame', () => frames.some(last));
    return frames.join('\n');
  } finally {
    socket.terminate();
  }
}

const isResponse = (frame: string): boolean => frame.includes('"probe"') && !frame.includes('"watching"');
const knownTo = async ({ id }: Pick<Agent, 'id'>): Promise<Known> => {
  const { text } = await send(member, parties.token, OPERATIONS.get_snapshot, {});
  return { ...planted, self: id, snapshot: JSON.parse(text) as Known['snapshot'] };
};

function probeOf({ name, example = {} }: NamedOperation): Probe<Known> {
  const probe = API_PROBES[name as OperationName];
  return probe === 'example' ? { requests: () => [example], reveals: false } : probe;
}

beforeAll(async () => {
  parties = await PartySwarm.start({ checkpointInterval: 16 });
  const { swarm, settings } = parties;
  member = swarm.member(0);
  const orchestrator = await swarm.startGuard('orchestrator', settings);
  servers = {
    member: [member, swarm.member(1)],
    page: [member, orchestrator],
    'approver-page': [member],
    orchestrator: [orchestrator],
    validator: [await swarm.startValidator('validator', settings)],
    'security-monitor': [await swarm.startGuard('security-monitor', settings)],
    'memory-logger': [await swarm.startGuard('memory-logger', settings)],
  };
  agent = await parties.admit('node-1', 'agent');
  control = await parties.admit('node-0', 'control', 'proposer');
  planted = await plant(parties, await parties.admit('node-0', 'owner', 'proposer'), agent, control);
  // An item of each watched kind that the agent may see. A watch that reports it has passed the planted items.
  const { state } = agent.client;
  await state.acquire('team/lock', await state.grant(600_000));
});
afterAll(() => parties.stop());

it('every operation has a probe, and the probe of a filtered operation can find the secret', () => {
  expect(Object.keys(API_PROBES).sort()).toEqual(Object.keys(OPERATIONS).sort());
  expect(Object.keys(STATE_PROBES).sort()).toEqual(operationNames(() => true).sort());
  expect(ALL_OPERATIONS.filter((each) => restrictedAccess(each) === 'filtered' && !probeOf(each).reveals)).toEqual([]);
  expect(
    operationNames(({ restricted }) => restricted === 'filtered').filter((op) => !STATE_PROBES[op].reveals),
  ).toEqual([]);
});

it("a passkey that no policy lists does not find the planted secret with any of a member's operations", async () => {
  const { passkey, session } = await parties.enrol(member, 'approver');
  const known = await knownTo(passkey);
  const served = ALL_OPERATIONS.filter(
    ({ http, servedBy }) => http && servedBy.some((each) => servers[each].includes(member)),
  );
  for (const operation of served)
    for (const request of probeOf(operation).requests(known)) {
      const { status, text } = await send(member, session, operation, request);
      expect([text].filter(hasSecret)).toEqual([]);
      if (operation.session) expect(text).not.toMatch(/SESSION_ENDED|INVALID_FIELD|INTERNAL/);
      else if (operation.role !== 'anybody') expect(status).toBe(401);
    }
});

describe("another party's restricted agent does not find the planted secret", () => {
  it.each(ALL_OPERATIONS.filter(({ http }) => http !== undefined))(
    'with the API operation $name',
    async (operation) => {
      const { requests, reveals } = probeOf(operation);
      const processes = operation.servedBy.flatMap((server) => servers[server]);
      for (const request of reveals ? requests(await knownTo(control)) : [])
        await until(`a proposer finds the secret with ${JSON.stringify(request)}`, async () => {
          const { text } = await send(processes[0]!, parties.token, operation, request);
          if (!hasSecret(text)) throw new Error(text.slice(0, 300));
          return true;
        });

      for (const request of requests(await knownTo(agent))) {
        for (const process of processes) {
          const proven = await send(process, agent.proofFor(process.name), operation, request);
          const anonymous = await send(process, '', operation, request);
          expect([proven.text, anonymous.text].filter(hasSecret)).toEqual([]);
          if (operation.role === 'anybody') continue;
          expect(anonymous.status).toBe(401);
          if (!servers.member.includes(process) || operation.session) expect(proven.status).toBe(401);
          else if (restrictedAccess(operation) === 'closed') expect(proven.status).toBe(403);
          else expect(proven.text).not.toMatch(/UNAUTHENTICATED|INVALID_PROOF|ACCESS_|requires the role/);
        }
        expect([await exchange(agent, { ...request, type: operation.name }, isResponse)].filter(hasSecret)).toEqual([]);
      }
    },
  );

  it.each(operationNames(() => true))('with the state operation %s', async (op) => {
    const { requests, reveals } = STATE_PROBES[op];
    for (const fields of requests(planted)) {
      const request = { op, ...fields } as StateRequest;
      expect(validateRequest(request)).toBeUndefined();
      // The agent goes first, because a passkey's assertion works only once.
      for (const caller of reveals ? [agent, control] : [agent]) {
        const proof = caller.proofFor(member.name);
        const calls = [() => send(member, proof, OPERATIONS.submit_state, envelopeOf(caller.signer, request))];
        if (operationEntry(op).read === 'unordered')
          calls.push(() =>
            send(member, proof, OPERATIONS.read_state, { nonce: ZERO_DIGEST, reads: [request], reader: caller.id }),
          );
        for (const call of calls) {
          const { text } = await until('a signed result', () => call().then((reply) => reply.status === 200 && reply));
          expect({ text, isFound: hasSecret(text) }).toEqual({ text, isFound: caller === control });
        }
      }
    }
  });

  it.each([
    { type: 'subscribe', events: ['decided'], after: 0 },
    ...WATCHED.map((of) => ({ type: 'watch', of, after: 0 })),
  ])('with the WebSocket frame %j', async (frame) => {
    await exchange(control, frame, hasSecret);
    expect([await exchange(agent, frame, isResponse)].filter(hasSecret)).toEqual([]);
  });
});
