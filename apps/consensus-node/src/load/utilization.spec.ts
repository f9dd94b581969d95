import { Utilization } from './utilization';

afterEach(() => jest.restoreAllMocks());

it('a member counts as busy for one second after its event loop was mostly active', () => {
  const measured = new Utilization();
  const isBusyAt = (ms: number, utilization: number) => {
    jest.spyOn(performance, 'now').mockReturnValue(ms);
    jest.spyOn(performance, 'eventLoopUtilization').mockReturnValue({ idle: 0, active: 0, utilization });
    measured.sample();
    return measured.isBusy;
  };
  expect([isBusyAt(0, 0.4), isBusyAt(100, 0.6), isBusyAt(1_000, 0), isBusyAt(1_100, 0)]).toEqual([
    false,
    true,
    true,
    false,
  ]);
});
