import { type Response } from '@concordat/guards';
import { Protection } from './protection';

const response = (action: Response['action'], detail = '', done = true): Response => ({
  action,
  done,
  detail,
  members: [],
  took_ms: 1,
});

describe("the security monitor's protection level (detection sensitivity)", () => {
  it('follows the last valid level that the threat response service announced', () => {
    const protection = new Protection('standard');
    protection.onResponse(response('level', 'maximum'), 0);
    expect(protection.level(0)).toBe('maximum');
    protection.onResponse(response('level', 'none at all'), 0);
    protection.onResponse(response('level', 'minimal', false), 0);
    expect(protection.level(0)).toBe('maximum');
  });

  it('rises by one step for a minute when closer monitoring is requested, and no further on repeated requests', () => {
    const protection = new Protection('standard');
    for (const atMs of [0, 1_000]) protection.onResponse(response('watch-closely'), atMs);
    expect([1_000, 60_999, 61_000].map((atMs) => protection.level(atMs))).toEqual(['enhanced', 'enhanced', 'standard']);
    protection.onResponse(response('level', 'maximum'), 61_000);
    protection.onResponse(response('watch-closely'), 61_000);
    expect(protection.level(61_001)).toBe('maximum');
  });
});
