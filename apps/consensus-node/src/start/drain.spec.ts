import 'reflect-metadata';
import { type NestFastifyApplication } from '@nestjs/platform-fastify';
import { canHandOn } from '../member/hand-on';
import { FakeMember } from '../testing/fake-member';
import { httpAppOf } from '../testing/http-app-of';
import { drain } from './drain';

describe('graceful shutdown of a member', () => {
  let member: FakeMember & { beginDrain: () => void; handOn: () => boolean };
  let leads: boolean;
  let emits: number;
  let app: NestFastifyApplication;
  const steps: string[] = [];
  beforeEach(async () => {
    steps.length = 0;
    leads = false;
    emits = 0;
    member = Object.assign(new FakeMember(), {
      beginDrain: () => {
        steps.push('takes nothing more');
        member.isLeaving = true;
        member.live.wake();
      },
      handOn: () => {
        if (!leads) return false;
        steps.push('gives itself up');
        leads = false;
        return true;
      },
    });
    app = await httpAppOf(member);
  });
  afterEach(() => app.close());

  const say = (text: string) => () => void steps.push(text);
  const leave = (withinMs: number): Promise<void> =>
    drain(
      {
        member,
        strategy: {
          setReady: (ready) => Promise.resolve().then(say(`ready for all: ${String(ready)}`)),
          get pendingEmits() {
            return emits;
          },
        },
        requests: { beginEnd: say('connections end'), end: () => Promise.resolve().then(say('no answer is owed')) },
        endWatching: say('watchers are told'),
        logger: {
          info: (fields) => void steps.push(`undecided: ${String(Reflect.get(fields, 'undecided'))}`),
          warn: (fields) => void steps.push(JSON.stringify(fields)),
        },
      },
      withinMs,
    );
  const propose = () => app.inject({ method: 'POST', url: '/api/v1/propose?wait=true', payload: { value: 1 } });

  it('completes pending proposals, rejects new ones, and reports not ready', async () => {
    member.decidesAtOnce = false;
    const waits = propose();
    while (member.proposals.submitted === 0) await new Promise(setImmediate);
    const left = leave(10_000);
    expect((await propose()).json()).toMatchObject({ error: { code: 'LEAVING' } });
    expect((await app.inject({ url: '/readyz' })).statusCode).toBe(503);
    expect(steps).toEqual(['connections end', 'ready for all: false', 'takes nothing more']);
    member.decide();
    expect((await waits).json()).toMatchObject({ status: 'decided' });
    await left;
    expect(steps.slice(3)).toEqual(['watchers are told', 'no answer is owed', 'undecided: 0']);
  });

  it('accepts writes until the emitted calls are executed', async () => {
    emits = 1;
    const left = leave(60_000);
    expect((await propose()).json()).toMatchObject({ status: 'decided' });
    emits = 0;
    await left;
    expect((await propose()).json()).toMatchObject({ error: { code: 'LEAVING' } });
  });

  it.each([
    ['beyond half of the drain timeout', 20, [0, 2, 3]],
    ['when no quorum is reachable', 600_000, []],
  ])('does not wait for emitted calls %s', async (_, withinMs, heard) => {
    emits = 1;
    member.reachable = heard;
    await leave(withinMs);
    expect(steps).toContain('{"calls":1}');
  });

  it.each([
    ['beyond the drain timeout', 20, [0, 2, 3]],
    ['for pending proposals when no quorum is reachable', 10_000, []],
  ])('does not wait %s', async (_, withinMs, heard) => {
    member.decidesAtOnce = false;
    void propose();
    while (member.proposals.submitted === 0) await new Promise(setImmediate);
    member.reachable = heard;
    await leave(withinMs);
    expect(steps.at(-1)).toBe('undecided: 1');
  });

  it('hands over leadership that the member gains while draining', async () => {
    member.decidesAtOnce = false;
    const waits = propose();
    while (member.proposals.submitted === 0) await new Promise(setImmediate);
    const left = leave(10_000);
    while (steps.length < 3) await new Promise(setImmediate);
    leads = true;
    const hasHandedOn = (): boolean => !leads;
    while (!hasHandedOn()) await new Promise(setImmediate);
    member.decide();
    await Promise.all([waits, left]);
    expect(steps.slice(2, 5)).toEqual(['takes nothing more', 'gives itself up', 'watchers are told']);
  });

  it('returns a LEAVING error to a client that is waiting for the next decision', async () => {
    const waits = app.inject({ url: '/api/v1/decisions?after=0&wait_ms=20000' });
    await new Promise(setImmediate);
    await leave(1_000);
    expect((await waits).json()).toMatchObject({ error: { code: 'LEAVING' } });
  });

  it.each([
    ['hands over leadership if the other members form a quorum', 1, [0, 2, 3], true],
    ['keeps leadership if the other members form no quorum', 1, [0, 2], false],
    ['hands over nothing if the member is not the leader', 2, [0, 2, 3], false],
  ])('%s (leader index %s)', (_, leader, heard, expected) => {
    member.reachable = heard;
    const state = { ...member.state(), leader } as ReturnType<FakeMember['state']>;
    expect(canHandOn(Object.assign(member, { state: () => state }))).toBe(expected);
  });
});
