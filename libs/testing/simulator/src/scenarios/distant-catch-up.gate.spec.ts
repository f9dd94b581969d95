import { late } from '../testing/scene';
import { SteadyLoad } from '../testing/steady-load';

const DISTANT = 3;
const ONE_WAY_MS = 150;

it('a distant member catches up after a restart while the others keep deciding', () => {
  const load = new SteadyLoad({ waitMaxMs: Infinity }, [1]);
  const { cluster } = load;
  const executedAt = (index: number) => cluster.member(index).engine!.state().executed;
  cluster.network.impose(late(ONE_WAY_MS, { from: [DISTANT] }));
  cluster.network.impose(late(ONE_WAY_MS, { to: [DISTANT] }));
  cluster.crash(DISTANT, 5_000);
  expect(load.run(5_000)).toBeGreaterThan(150);
  load.run(8_000);
  expect(executedAt(0) - executedAt(DISTANT)).toBeLessThan(40);
});
