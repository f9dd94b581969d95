import { AsyncResource } from 'node:async_hooks';
import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { callerIdOf } from '@concordat/shared-state';
import { until } from '@concordat/until';
import { ApprovalScene } from '../testing/approval-scene';
import { linkOfProtocol } from '../testing/state-link';
import { PAYMENT, unavailable } from '../testing/ticket-scene';
import { findGenerated } from './generated-values';
import type { ToolCall } from './tool-call';
import { type ToolApprovalOptions, ToolGate } from './tool-gate';

const RANDOM_ID = 'call_9fKq2LmX7tRb41Zc';
const RESUMED = { pause: { id: 'approval-1', ownsUnmarked: true, mayHaveChanged: true } };
const REUSED = { code: 'KEY_REUSED' };

/** With null, the call's ticket names no caller, as in version 0.3.0. */
const callIn = (conversation: string | null): ToolCall => ({ id: 'pay:0', input: PAYMENT, conversation });

async function callWith(parse: (sent: unknown) => object, sent: object = PAYMENT, id = RANDOM_ID): Promise<ToolCall> {
  const input = parse(sent);
  return { id, input, generated: await findGenerated(sent, input, parse) };
}

const withReference = (sent: unknown): object => ({ reference: randomUUID(), ...(sent as object) });
const withDay = (day: string) => (sent: unknown) => ({ ...(sent as object), day });

describe('the ticket of a tool call', () => {
  let scene: ApprovalScene;
  let store: string;
  let warnings: jest.SpyInstance;
  const effect = jest.fn((input: unknown) => input);
  const pausing = { onWaiting: (): void => undefined };
  function gateWith(options: ToolApprovalOptions<never> = {}, description = 'Pays.'): ToolGate {
    const all = { swarm: scene.payer, store, cost: 1, onWaiting: scene.approve, ...options };
    return new ToolGate({ name: 'pay', description }, 'pay', all, gateWith);
  }

  beforeEach(() => {
    scene = new ApprovalScene();
    store = mkdtempSync(join(tmpdir(), 'concordat-gate-'));
    effect.mockClear();
    warnings = jest.spyOn(process.stderr, 'write').mockReturnValue(true);
  });
  afterEach(async () => {
    warnings.mockRestore();
    await Promise.all([scene.agent.close(), scene.payer.close()]);
    rmSync(store, { recursive: true });
  });

  it('gives each conversation its own result when the model reuses a call id', async () => {
    const users = ['a', 'b', 'c'];
    await Promise.all(users.map((user) => gateWith().run(callIn(user), () => user)));
    for (const user of users)
      expect(await gateWith().run(callIn(user), effect)).toMatchObject({ result: user, repeated: true });
  });

  it('does not repeat a resumed call whose history has changed since it ran', async () => {
    await gateWith().run(callIn('whole'), effect);
    await expect(gateWith().run({ ...callIn('trimmed'), ...RESUMED }, effect)).rejects.toMatchObject(REUSED);
  });

  it("finds a conversation's run from before a migration, whose key names another version of the tool", async () => {
    for (const user of ['a', 'b']) await gateWith().run(callIn(user), effect);
    const runs = (await scene.payer.tickets.list()).tickets.toReversed();
    scene = new ApprovalScene(linkOfProtocol(4, 6));
    const { tickets } = scene.payer;
    for (const run of runs) {
      // Before protocol 5, a conversation's own key ended with the whole id of its caller.
      const key = run.key.replace(/(?<=\/)[0-9a-f]{12}0000$/, callerIdOf(run)!);
      const action = { kind: 'pay', arguments: PAYMENT };
      const { id } = await scene.approve(await tickets.request({ ...action, key, purpose: run.purpose, costMax: 1 }));
      await tickets.start(id, { ...action, store: 'old' });
      await tickets.finish(id, { outcome: 'done' });
    }
    scene.link.upgrade();
    store = mkdtempSync(join(store, 'empty-'));
    await expect(gateWith().run({ ...callIn('trimmed'), ...RESUMED }, effect)).rejects.toMatchObject(REUSED);
    await expect(gateWith().run(callIn('b'), effect)).rejects.toMatchObject(unavailable());
    await expect(gateWith({}, 'Pays now.').run(callIn('b'), effect)).rejects.toMatchObject(REUSED);
  });

  it("does not repeat such a call if its run has shrunk, and had a conversation's own key", async () => {
    const first = await gateWith(pausing).waitingTicket(callIn('first'));
    await gateWith().run(callIn('whole'), effect);
    await scene.payer.tickets.revoke(first!);
    scene.shrink();
    await expect(gateWith().run({ ...callIn('trimmed'), ...RESUMED }, effect)).rejects.toMatchObject(REUSED);
  });

  it("finds a conversation's run from another version of the tool after it has shrunk", async () => {
    for (const user of ['a', 'b']) await gateWith().run(callIn(user), effect);
    scene.shrink();
    expect(await gateWith().run(callIn('b'), effect)).toMatchObject({ result: PAYMENT, repeated: true });
    store = mkdtempSync(join(store, 'empty-'));
    await expect(gateWith({}, 'Pays now.').run(callIn('b'), effect)).rejects.toMatchObject(REUSED);
    await expect(gateWith({ kind: 'pay' }).run(callIn('b'), effect)).rejects.toMatchObject(unavailable());
    expect(await gateWith().run(callIn('c'), effect)).toMatchObject({ repeated: false });
  });

  it('does not repeat a call with a random default after its ticket has shrunk', async () => {
    for (const key of [undefined, 'key']) await gateWith({ key }).run(await callWith(withReference), effect);
    scene.shrink();
    await expect(gateWith().run(await callWith(withReference), effect)).rejects.toMatchObject(unavailable());
    await expect(gateWith({ key: 'key' }).run(await callWith(withReference), effect)).rejects.toThrow('which is done');
  });

  it('asks again, and runs once, if the history changed during the pause', async () => {
    const first = await gateWith().waitingTicket(callIn('whole'));
    for (const history of ['trimmed', 'trimmed more', 'whole']) {
      const { ticket } = await gateWith().run({ ...callIn(history), ...RESUMED }, effect);
      expect(ticket.purpose).toContain(`equal action: ticket ${first}`);
    }
    expect(effect).toHaveBeenCalledTimes(1);
  });

  it('runs once if it resumes first with another context, and then without one', async () => {
    const call = { id: RANDOM_ID, input: PAYMENT };
    const gate = gateWith({ kind: 'pay' });
    await gate.waitingTicket({ ...call, conversation: 'ann' });
    for (const conversation of ['manager', undefined]) await gate.run({ ...call, ...RESUMED, conversation }, effect);
    expect(effect).toHaveBeenCalledTimes(1);
  });

  it('gives a result of version 0.3.0 only to a resumed call, and runs a new call only with `repeat`', async () => {
    await gateWith().run(callIn(null), () => 'old');
    expect(await gateWith().run({ ...callIn('a'), ...RESUMED }, effect)).toMatchObject({ result: 'old' });
    await expect(gateWith().run(callIn('b'), effect)).rejects.toMatchObject(REUSED);
    for (const repeated of [false, true])
      expect(await gateWith({ repeat: true }).run(callIn('b'), effect)).toMatchObject({ result: PAYMENT, repeated });
  });

  it('keeps another tool of the same name from the approval, unless it takes the name as its `kind`', async () => {
    const calls: [ToolCall, string?][] = [
      [callIn('a')],
      [callIn('b')],
      [{ id: RANDOM_ID, input: PAYMENT }],
      [callIn('c'), 'key'],
    ];
    for (const [call, key] of calls) {
      const id = await gateWith({ key }).waitingTicket(call);
      await expect(gateWith({ key }, 'Erases.').run(call, effect)).rejects.toMatchObject(REUSED);
      expect(await gateWith({ key, kind: 'pay' }, 'Pays now.').run(call, effect)).toMatchObject({ ticket: { id } });
    }
  });

  it("does not take back a key when it resumes after another tool's call has replaced its ticket", async () => {
    const gate = gateWith({ ...pausing, key: 'key' });
    await gate.waitingTicket(callIn('a'));
    const id = await gateWith({ ...pausing, key: 'key' }, 'Erases.').waitingTicket(callIn('b'));
    const pause = { tool: gate.identity?.digest, ownsUnmarked: false };
    expect(await gate.wait({ ...callIn('a'), pause }, { waitMs: 0 })).toContain(`same call with ticket ${id}`);
  });

  it.each([
    ['no key', undefined],
    ['a key', 'key'],
    ['a key from that default', ({ reference }: { reference: string }) => reference],
  ])('runs concurrent replays once if the schema has a random default, with %s', async (_, key) => {
    scene.policy({ rule: 0 });
    const calls = [await callWith(withReference), await callWith(withReference)];
    const [, replay] = await Promise.all(calls.map((call) => gateWith({ key }).run(call, effect)));
    expect(effect.mock.calls).toEqual([[JSON.parse(replay!.ticket.arguments!)]]);
  });

  it('runs with the approved default when the date has changed during the pause', async () => {
    await gateWith().waitingTicket(await callWith(withDay('2026-01-01')));
    await gateWith().run(await callWith(withDay('2026-01-02')), effect);
    expect(effect.mock.calls).toEqual([[{ ...PAYMENT, day: '2026-01-01' }]]);
  });

  it('does not treat a value that the schema derived from different input as a default', async () => {
    const gate = gateWith({ key: 'key' });
    await gate.waitingTicket(await callWith(withDay('2026-01-01'), { day: 'today' }));
    await expect(gate.run(await callWith(withDay('2026-01-02'), { day: 'tomorrow' }), effect)).rejects.toMatchObject(
      REUSED,
    );
  });

  it('finds the run of version 0.3.0, whose key includes a random default', async () => {
    scene = new ApprovalScene(linkOfProtocol(3, 6));
    scene.link.upgrade();
    await gateWith().run({ id: RANDOM_ID, input: withReference(PAYMENT), conversation: null }, () => 'old');
    expect(await gateWith().run(await callWith(withReference), effect)).toMatchObject({ result: 'old' });
  });

  it('blocks a new call that differs from an unsure one only in a random default', async () => {
    const lost = (): Promise<never> => Promise.reject(new Error('no response'));
    await expect(gateWith().run(await callWith(withReference), lost)).rejects.toMatchObject({ code: 'UNSURE' });
    await expect(gateWith().run(await callWith(withReference, PAYMENT, 'next'), effect)).rejects.toMatchObject({
      code: 'UNSURE',
    });
  });

  it('pauses with its own ticket after an equal action has finished running', async () => {
    let paused: Promise<number | undefined> | undefined;
    // The other conversation calls during the effect, but not from inside it.
    const meanwhile = AsyncResource.bind(async () => {
      await expect(gateWith().wait(callIn('b'), { waitMs: 0 })).rejects.toMatchObject({ code: 'STILL_WAITING' });
      const search = jest.spyOn(scene.payer.tickets, 'equal');
      paused = gateWith(pausing).waitingTicket(callIn('b'));
      await until('the call has looked for running actions twice', () => search.mock.calls.length > 1);
    });
    const { ticket } = await gateWith().run(callIn('a'), meanwhile);
    expect(await paused).toBeGreaterThan(ticket.id);
  });

  it.each([
    [false, 1],
    [true, 2],
  ])('with `repeat: %s`, runs two equal calls without an id %d times', async (repeat, runs) => {
    for (const input of [PAYMENT, PAYMENT]) await gateWith({ repeat }).run({ id: undefined, input }, effect);
    expect(effect).toHaveBeenCalledTimes(runs);
  });
});
