import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ApprovalScene } from '../testing/approval-scene';
import { PAYMENT } from '../testing/ticket-scene';
import { SiblingCalls } from './sibling-calls';
import { GATE, type ToolApprovalOptions, ToolGate, waitForAll } from './tool-gate';

const CALL = { id: 'call-1', input: PAYMENT };

describe('the approval wrapper for tools of AI agent frameworks (ToolGate)', () => {
  let scene: ApprovalScene;
  let store: string;
  const effect = jest.fn((input: unknown) => input);
  const gateWith = (options: ToolApprovalOptions<unknown> = {}): ToolGate =>
    new ToolGate({}, 'pay', { swarm: scene.payer, store, cost: 0, onWaiting: () => undefined, ...options });

  beforeEach(() => {
    scene = new ApprovalScene();
    store = mkdtempSync(join(tmpdir(), 'concordat-gate-'));
    effect.mockClear();
  });
  afterEach(async () => {
    jest.restoreAllMocks();
    await Promise.all([scene.agent.close(), scene.payer.close()]);
    rmSync(store, { recursive: true });
  });

  it('reuses a ticket only for a tool call with the same call id and the same input', async () => {
    const tickets = [];
    for (const call of [CALL, { ...CALL, id: 'call-2' }, { ...CALL, input: 'other' }, CALL])
      tickets.push(await gateWith().waitingTicket(call));
    expect(tickets).not.toContain(undefined);
    expect(tickets.map((id, _, all) => all.indexOf(id))).toEqual([0, 1, 2, 0]);
  });

  it('runs a tool once per user-supplied idempotency key, even with different call ids', async () => {
    const gate = gateWith({ key: 'invoice-17', onWaiting: scene.approve });
    const write = jest.spyOn(process.stderr, 'write').mockReturnValue(true);
    await gate.run(CALL, effect);
    expect(await gate.run({ ...CALL, id: 'call-2' }, effect)).toMatchObject({ result: PAYMENT, repeated: true });
    expect(effect).toHaveBeenCalledTimes(1);
    expect(write.mock.calls).toEqual([[expect.stringContaining('returns the stored result')]]);
  });

  it('runs a call without a tool call id only with `key` or `repeat`', async () => {
    const call = { ...CALL, id: undefined };
    await expect(gateWith({ waitMs: 0 }).run(call, effect)).rejects.toThrow('needs the option `key` or `repeat`');
    await gateWith({ repeat: false, onWaiting: scene.approve }).run(call, effect);
    expect(effect).toHaveBeenCalledTimes(1);
  });

  it('fails a call with OVER_BUDGET, and requests no new ticket, if the spending budget ran out while the call awaited approval', async () => {
    const gate = gateWith({ cost: 600 });
    const id = await gate.waitingTicket(CALL);
    await gateWith({ cost: 600, key: 'other', onWaiting: scene.approve }).run(CALL, effect);
    expect(await scene.approve(await scene.agent.tickets.get(id!))).toMatchObject({ state: 'refused' });
    expect(await gate.wait(CALL, {})).toMatch(/budget/);
    expect(await gate.waitingTicket(CALL)).toBeUndefined();
    await expect(gate.run(CALL, effect)).rejects.toMatchObject({ code: 'OVER_BUDGET' });
    expect((await scene.agent.tickets.list()).tickets).toHaveLength(2);
  });

  it('stops waiting for the approval of all parallel tool calls when the wait for one of them fails', async () => {
    const patient = gateWith();
    const wait = jest.spyOn(patient, 'wait');
    const paused = [patient, gateWith({ waitMs: 0 })].map((gate) => ({ gate, call: CALL }));
    await expect(waitForAll(paused, {})).rejects.toMatchObject({ code: 'STILL_WAITING' });
    await expect(wait.mock.results[0]?.value).rejects.toMatchObject({ name: 'AbortError' });
  });

  it('rejects an empty `conversation`, and one that a `key` would override', () => {
    expect(() => gateWith({ conversation: '' })).toThrow('but is an empty string');
    expect(() => gateWith({ conversation: 'chat-1', key: 'invoice-17' })).toThrow('put the conversation into it');
  });

  it('rejects an unknown option, and a tool that is already wrapped', () => {
    expect(() => gateWith({ keys: 'invoice-17' } as object)).toThrow('keys: unknown option');
    expect(() => new ToolGate({ [GATE]: gateWith() }, 'pay')).toThrow('wrap it only once');
  });
});

describe("the tracker of an agent's parallel tool calls (SiblingCalls)", () => {
  it('lets a caller wait until all tool calls have ended, including calls that start while it waits', async () => {
    const siblings = new SiblingCalls();
    let ended = 0;
    const call = (): Promise<number> => siblings.track(new Promise(setImmediate).then(() => ++ended));
    void siblings.track(call().then(() => void call()));
    await siblings.idle();
    expect(ended).toBe(2);
  });
});
