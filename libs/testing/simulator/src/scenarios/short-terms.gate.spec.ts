import type { Liar } from '../schedules/schedule';
import { shareKept } from '../testing/steady-load';

it('before long terms, clients keep 0.7 of their throughput if a slow HotStuff leader uses extended timeouts', () => {
  const liars: Liar[] = [{ member: 0, strategy: 'slow-leader' }];
  expect(shareKept({ engine: 'hotstuff', protocol: 5, liars, extendsTimeouts: true }, [1, 2, 3])).toBeGreaterThan(0.7);
});
