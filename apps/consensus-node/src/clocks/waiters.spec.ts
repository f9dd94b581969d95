import { Waiters } from './waiters';

const told = (promise: Promise<boolean>): { is?: boolean } => {
  const seen: { is?: boolean } = {};
  void promise.then((begun) => (seen.is = begun));
  return seen;
};
const turn = (): Promise<void> => new Promise((done) => setImmediate(done));

it('a wait for a condition resolves with true when the condition is met, and with false on timeout or close', async () => {
  const waiters = new Waiters<number>();
  const [one, two, late, last] = [
    told(waiters.wait(1, 100)),
    told(waiters.wait(2, 100)),
    told(waiters.wait(3, 50)),
    told(waiters.wait(3, 100)),
  ];
  waiters.look(49, (epoch) => epoch <= 0);
  await turn();
  expect([one, two, late, last]).toEqual([{}, {}, {}, {}]);
  waiters.look(50, (epoch) => epoch <= 2);
  await turn();
  expect([one, two, late, last]).toEqual([{ is: true }, { is: true }, { is: false }, {}]);
  waiters.close();
  await turn();
  expect(last).toEqual({ is: false });
});
