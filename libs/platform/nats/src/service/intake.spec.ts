import { setImmediate as nextTurn } from 'node:timers/promises';
import { type ServiceMsg } from 'nats';
import { Intake, STARTS_PER_TURN } from './intake';
import { type EndpointOptions, ServiceEndpoint } from './service-endpoint';

function createCallers() {
  const intake = new Intake();
  const started: string[] = [];
  const send = (caller: string, count: number) => {
    for (let index = 0; index < count; index++)
      void Promise.resolve(intake.enter(caller)).then(() => started.push(`${caller} ${index}`));
  };
  return { intake, started, send };
}

describe('the intake of NATS requests', () => {
  it("spreads a burst over turns of the event loop, and keeps its caller's order", async () => {
    const { intake, started, send } = createCallers();
    send('a', 3 * STARTS_PER_TURN + 1);
    await Promise.resolve();
    const counts = [started.length];
    for (let turn = 0; turn < 3; turn++) counts.push(await nextTurn().then(() => started.length));
    expect(counts).toEqual([1, 2, 3].map((turns) => turns * STARTS_PER_TURN).concat(3 * STARTS_PER_TURN + 1));
    expect(started).toEqual(started.map((_, index) => `a ${index}`));
    expect(intake.enter('a')).toBeUndefined();
  });

  it("starts another caller's request in the next turn, although it arrived behind a burst", async () => {
    const { started, send } = createCallers();
    send('a', 10 * STARTS_PER_TURN);
    send('b', 1);
    await nextTurn();
    expect(started.indexOf('b 0')).toBe(STARTS_PER_TURN + 1);
  });

  it("makes an endpoint's callers wait, but not a member, and the endpoint answers all before it is idle", async () => {
    const answered: string[] = [];
    const endpoint = new ServiceEndpoint({
      ...{ intake: new Intake(), handler: () => Promise.resolve(null), inFlightMax: 1_000, payloadBytesMax: 1 },
      authenticate: ({ subject }) => (subject === 'member' ? { member: 'n2' } : {}),
      replyBytesMax: () => 1_000,
    } as Partial<EndpointOptions> as EndpointOptions);
    for (const subject of [...Array<string>(500).fill('client'), 'member']) {
      const message = { subject, data: new Uint8Array(0), reply: 'inbox.1', respond: () => answered.push(subject) };
      endpoint.receive(null, message as unknown as ServiceMsg);
    }
    await endpoint.idle();
    expect([answered.length, answered.indexOf('member')]).toEqual([501, STARTS_PER_TURN]);
  });

  it('never delays requests that arrive one in each turn', async () => {
    const { intake } = createCallers();
    for (let turn = 0; turn < 3 * STARTS_PER_TURN; turn++) {
      expect(intake.enter('a')).toBeUndefined();
      await nextTurn();
    }
  });
});
