import { millis, ROOT_VIEW, sequence, ZERO_DIGEST } from '@concordat/protocol';
import { Timeouts } from '../member/timeouts';
import { DEFAULT_REPLICA_CONFIG } from '../replica-config';
import { contextOfEndingEpoch } from '../testing/ending-epoch';
import { Chain } from './chain';
import { Safety } from './safety';
import { Views } from './views';

it.each([
  ['after 125 ms if it is not busy', false, false, Infinity, 125],
  ['after 500 ms if it is busy', true, false, Infinity, 500],
  ['as soon as the leader is unreachable, even if it is busy', true, false, 300, 301],
  ['after the timeout that an operator has set, even if it is busy', true, true, Infinity, 125],
])('a HotStuff member abandons a view %s', (_, isBusy, isPhaseTimeoutFixed, reachableUntilMs, expectedMs) => {
  const config = { ...DEFAULT_REPLICA_CONFIG, isPhaseTimeoutFixed };
  const context = contextOfEndingEpoch(new Timeouts(config, undefined, () => isBusy));
  const root = { view: ROOT_VIEW, digest: ZERO_DIGEST, sequence: sequence(0) };
  const chain = new Chain(context, root);
  const views = new Views(context, chain, new Safety(chain.tree, root), root);
  const touch = { isOutOfTouch: false, isReachable: () => context.at <= reachableUntilMs };
  views.updateTimer(touch);
  let [effect] = context.drain();
  while (effect?.kind === 'startTimer' && context.at < 1_000) {
    context.at = millis(context.at + effect.delayMs);
    views.onTimer(touch);
    [effect] = context.drain();
  }
  expect([effect?.kind, context.at]).toEqual(['viewLeft', expectedMs]);
});
