import 'reflect-metadata';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { type ApiError } from '@concordat/api';
import { NodeApi } from '../api/node-api';
import { overloaded } from '../load/call-queue';
import { createJob } from '../load/member-load';
import { AccessScene } from '../testing/access-scene';

const PER_SECOND = 2;

let scene: AccessScene;
beforeEach(async () => {
  scene = await new AccessScene().start(PER_SECOND);
  scene.admit('n0/agent', { role: 'restricted' });
  scene.admit('n1/own');
});
afterEach(async () => {
  jest.useRealTimers();
  jest.restoreAllMocks();
  await scene.stop();
});

describe("an admitted client's share of a member", () => {
  it('is the same for its token and its key', async () => {
    const take = jest.spyOn(scene.member.load.openCalls, 'take');
    jest.spyOn(performance, 'now').mockReturnValue(0);
    for (let call = 0; call < PER_SECOND; call++) expect(await scene.call('secret')).toBe('OK');
    expect(await scene.call(scene.proof('n1/own'))).toMatch(/^RATE_LIMITED/);
    expect(take).toHaveBeenCalledWith(expect.objectContaining({ party: 'n1', client: 'n1/own' }));
  });

  it('does not grow with the number of its WebSockets', async () => {
    const open = (client: string) => scene.socket(scene.proof(client));
    const [first, second, other] = await Promise.all([open('n0/agent'), open('n0/agent'), open('n1/own')]);
    jest.useFakeTimers({ doNotFake: ['nextTick', 'setImmediate', 'performance'] });
    for (const socket of [first, second, other])
      for (let frame = 0; frame < PER_SECOND; frame++) {
        socket.send({ type: 'heartbeat' });
        if (socket !== second) await socket.next('heartbeat_ack');
      }
    expect(second.frames.map(({ type }) => type)).not.toContain('heartbeat_ack');
    jest.advanceTimersByTime(1_000);
    await second.next('heartbeat_ack');
  });

  it("leaves room for other clients' envelopes, and for its own small ones", async () => {
    const { load } = scene.member;
    const api = new NodeApi(scene.member);
    const queued: ((error: ApiError) => void)[] = [];
    jest.spyOn(load.ordering, 'enter').mockImplementation(() => new Promise((_, refuse) => queued.push(refuse)));
    const submit = async (client: string, bytes: number): Promise<string> => {
      await load.thread.enter(createJob('submit_state', 'normal', { party: 'n0', client, instance: '' }));
      const refusal = api
        .submit(new Uint8Array(bytes), true)
        .then(String, (error: unknown) => (error as ApiError).code);
      return Promise.race([refusal, nextTurn('queued')]);
    };
    const large = 256 * 1024;
    for (let count = 0; count < 128; count++) await submit('n0/agent', large);
    expect(await submit('n0/other', large)).toBe('queued');
    expect(await submit('n0/agent', large)).toBe('OVERLOADED');
    expect(await submit('n0/agent', 500)).toBe('queued');
    for (const refuse of queued) refuse(overloaded());
    await nextTurn();
    expect(await submit('n0/agent', large)).toBe('queued');
  });
});
