import { millis, ROOT_VIEW, sequence, ZERO_DIGEST } from '@concordat/protocol';
import { Timeouts } from '../member/timeouts';
import { DEFAULT_REPLICA_CONFIG } from '../replica-config';
import { contextOfEndingEpoch } from '../testing/ending-epoch';
import { envelopeOf } from '../testing/fixtures';
import { LinearDriver } from '../testing/linear-driver';
import { Chain } from './chain';
import { Safety } from './safety';
import { Views } from './views';

it.each([
  ['after 125 ms if it is not busy', 'idle', false, Infinity, 125],
  ['after 1,000 ms if it is busy', 'busy', false, Infinity, 1_000],
  ['as soon as the leader is unreachable, even if it is busy', 'busy', false, 300, 509],
  ['after the timeout that an operator has set, even if it is busy', 'busy', true, Infinity, 125],
  ['after 1,000 ms if it expects a pause, even if the leader becomes unreachable', 'pause', false, 300, 1_000],
  ['after 1,000 ms if it expects a pause, even if the leader is already unreachable', 'pause', false, -1, 1_000],
  ['after the timeout that an operator has set, even if it expects a pause', 'pause', true, Infinity, 125],
])('a HotStuff member abandons a view %s', (_, load, isPhaseTimeoutFixed, reachableUntilMs, expectedMs) => {
  const config = { ...DEFAULT_REPLICA_CONFIG, isPhaseTimeoutFixed };
  const [isBusy, expectsPause] = [() => load === 'busy', () => load === 'pause'];
  const context = contextOfEndingEpoch(new Timeouts(config, undefined, isBusy, expectsPause));
  const root = { view: ROOT_VIEW, digest: ZERO_DIGEST, sequence: sequence(0) };
  const chain = new Chain(context, root);
  const views = new Views(context, chain, new Safety(chain.tree, root), root);
  const touch = {
    isOutOfTouch: false,
    isReachable: (_member: number, graceMs = 0) => context.at <= reachableUntilMs + graceMs,
  };
  views.updateTimer(touch);
  let [effect] = context.drain();
  while (effect?.kind === 'startTimer' && context.at < 3_000) {
    context.at = millis(context.at + Math.ceil(effect.delayMs));
    views.onTimer(touch);
    [effect] = context.drain();
  }
  expect([effect?.kind, context.at]).toEqual(['viewLeft', expectedMs]);
});

it.each([
  ['300 ms if it is idle', false, {}, 300],
  ['500 ms if it is busy', true, {}, 500],
  ['five intervals if it is busy and heartbeats are less frequent', true, { statusIntervalMs: 120 }, 600],
])('a HotStuff member shortens the view of a leader that is silent for more than %s', (_, isBusy, config, limitMs) => {
  const timers = [limitMs, limitMs + 1].flatMap((silenceMs) => {
    const member = new LinearDriver(3, { isBusy, config }).start();
    member.now += silenceMs;
    const effects = member.submit(envelopeOf('A')).drained().takeEffects(['start ']);
    return effects.filter((effect) => effect.startsWith('start progress'));
  });
  expect(timers).toEqual(['start progress 125', 'start progress 15.625']);
});
