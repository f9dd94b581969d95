import { millis, view } from '@concordat/protocol';
import { Timeouts } from '../member/timeouts';
import { DEFAULT_REPLICA_CONFIG } from '../replica-config';
import { contextOfEndingEpoch } from '../testing/ending-epoch';
import { ViewPace } from './view-pace';

/** Returns a function that runs rotations of four views at member 1, and returns the time that each view then gets. */
function rotationsOf(distanceMs = 0, idleMs?: () => number) {
  const timeouts = new Timeouts(DEFAULT_REPLICA_CONFIG, undefined, undefined, undefined, () => distanceMs, idleMs);
  const context = contextOfEndingEpoch(timeouts);
  const pace = new ViewPace(context);
  const rotate = (durationsMs: readonly number[], hasSucceeded: boolean): number[] =>
    durationsMs.map((durationMs) => {
      pace.start();
      const { leftMs } = pace;
      context.at = millis(context.at + durationMs);
      pace.end(hasSucceeded);
      context.view = view(context.view + 1);
      return Math.floor(leftMs);
    });
  return (count: number, durationsMs: readonly number[], hasSucceeded = true) =>
    Array.from({ length: count }, () => rotate(durationsMs, hasSucceeded)).at(-1);
}

const UNLIMITED = [531, Infinity, 531, 531];

describe('a HotStuff member', () => {
  it('shortens only the views of leaders that are late again and again', () => {
    expect(rotationsOf()(10, [2, 2, 120, 2])).toEqual([531, Infinity, 0, 531]);
  });

  it('gives such leaders the usual time again after two seconds', () => {
    const rotate = rotationsOf();
    rotate(10, [2, 2, 120, 2]);
    expect(rotate(100, [2, 2, 2, 2], false)?.[2]).toBe(0);
    expect(rotate(150, [2, 2, 2, 2], false)?.[2]).toBeGreaterThan(31);
  });

  it('leaves the usual time to leaders that were very late once', () => {
    const rotate = rotationsOf();
    rotate(1, [2, 2, 900, 2]);
    expect(rotate(1, [2, 2, 2, 2])?.[2]).toBe(31);
  });

  it('restores the time once their views succeed on time, but not if they fail early', () => {
    const rotate = rotationsOf();
    rotate(10, [2, 2, 120, 2]);
    expect(rotate(300, [2, 2, 2, 2], false)?.[2]).toBeLessThan(90);
    expect(rotate(20, [2, 2, 2, 2])).toEqual(UNLIMITED);
  });

  it('does not shorten views if all leaders are slow', () => {
    expect(rotationsOf()(10, [100, 100, 120, 100])).toEqual([700, Infinity, 700, 700]);
  });

  it('does not shorten the views of a distant leader', () => {
    expect(rotationsOf(100)(10, [2, 2, 120, 2])?.[2]).toBe(631);
  });

  it('does not count the time in which it works itself', () => {
    expect(rotationsOf(0, () => 0)(10, [2, 2, 120, 2])).toEqual(UNLIMITED);
  });
});
