import crypto from 'node:crypto';
import { describeSimulation, type MessagesReport, type SimulateReport } from '@concordat/lab';
import { EXIT } from '@concordat/tooling';
import { run } from '../../testing/captured';

describe('concordat lab simulate', () => {
  it('produces the same report for the same seed, apart from timings', async () => {
    const [first, second] = [
      await run(['lab', 'simulate', '--seed', '11', '--json']),
      await run(['lab', 'simulate', '--seed', '11', '--json']),
    ];
    expect([first.exitCode, first.err]).toEqual([EXIT.done, '']);
    const timeless = (text: string): object => ({ ...(JSON.parse(text) as SimulateReport), seconds: 0, per_second: 0 });
    expect(timeless(first.out)).toEqual(timeless(second.out));
    expect(timeless(first.out)).toMatchObject({ first_seed: 11, schedules: 1, canary: null, violations: [] });
  });

  it('runs the number of seeded simulations given by --count, and prints which kinds of fault they injected', async () => {
    const { exitCode, out } = await run(['lab', 'simulate', '--seed', '400', '--count', '3', '--jobs', '1']);
    expect(exitCode).toBe(EXIT.done);
    expect(out).toContain('3 from seed 400');
    expect(out).toMatch(/canary +the planted defect was detected within \d+ schedules/);
    expect(out).toMatch(/schedules with real signatures +1/);
    expect(out).toContain('equivocating-leader');
  });

  it('simulates key-value clients only with --shared-state', async () => {
    const reportWith = async (...flags: string[]): Promise<SimulateReport> =>
      JSON.parse((await run(['lab', 'simulate', '--seed', '11', '--json', ...flags])).out) as SimulateReport;
    const report = await reportWith('--shared-state');
    expect(report.violations).toEqual([]);
    expect(report.shared_state?.answered).toBeGreaterThan(0);
    expect(describeSimulation(report)).toMatch(/shared state +\d+ operations answered/);
    expect(await reportWith()).not.toHaveProperty('shared_state');
  });

  it('simulates approval tickets with --tickets, and prints which ticket events occurred', async () => {
    const { exitCode, out } = await run(['lab', 'simulate', '--seed', '11', '--tickets']);
    expect(exitCode).toBe(EXIT.done);
    expect(out).toMatch(/ granted +│ 1 /);
  });

  it('rejects --tickets together with --messages', async () => {
    const { exitCode, err } = await run(['lab', 'simulate', '--tickets', '--messages']);
    expect(exitCode).toBe(EXIT.usage);
    expect(err).toContain('pass --tickets or --messages, not both.');
  });

  it('also simulates reads that bypass consensus ordering with --unordered-reads', async () => {
    const { exitCode, out } = await run(['lab', 'simulate', '--seed', '11', '--shared-state', '--unordered-reads']);
    expect(exitCode).toBe(EXIT.done);
    expect(out).toMatch(/ accepted +│ [1-9]/);
  });

  it('simulates administrative actions with --operators, and prints which of their outcomes occurred', async () => {
    const { exitCode, out } = await run(['lab', 'simulate', '--seed', '11', '--operators']);
    expect(exitCode).toBe(EXIT.done);
    expect(out).toMatch(/ applied_put +│ 1 /);
  });

  it('picks a random seed when none is given', async () => {
    for (const seed of [3, 11]) {
      const random = jest.spyOn(crypto, 'randomInt').mockImplementationOnce(() => seed);
      const { out } = await run(['lab', 'simulate', '--count', '1', '--json']).finally(() => random.mockRestore());
      expect((JSON.parse(out) as SimulateReport).first_seed).toBe(seed);
    }
  });
});

describe('concordat lab simulate --engine hotstuff', () => {
  it('reports coverage of the phases and attack strategies specific to HotStuff', async () => {
    const { exitCode, out } = await run(['lab', 'simulate', '--engine', 'hotstuff', '--seed', '3', '--json']);
    const { protocol, coverage, violations } = JSON.parse(out) as SimulateReport;
    expect({ exitCode, protocol, violations }).toEqual({ exitCode: EXIT.done, protocol: 'hotstuff', violations: [] });
    expect(Object.keys(coverage)).toEqual(expect.arrayContaining(['force-locker', 'loss']));
    expect(Object.keys(coverage)).not.toContain('new-view-liar');
    expect(Object.keys(coverage['loss'] ?? {})).toEqual(expect.arrayContaining(['propose', 'vote', 'timeout', 'sync']));
  });

  it('rejects an unknown consensus engine', async () => {
    const { exitCode, err } = await run(['lab', 'simulate', '--engine', 'raft']);
    expect(exitCode).toBe(EXIT.usage);
    expect(err).toContain('pbft, hotstuff');
  });
});

describe('concordat lab simulate --messages', () => {
  const SIZES = ['--nodes', '4', '7', '10'];

  it('reports quadratic message growth for PBFT and linear growth for HotStuff', async () => {
    const { exitCode, out } = await run(['lab', 'simulate', '--messages', ...SIZES]);
    expect(exitCode).toBe(EXIT.done);
    expect(out).toMatch(/pbft messages +-?[\d.]+ [-+] [\d.]+ n \+ 1\.\d+ n\^2, R\^2 = (1|0\.9999)/);
    expect(out).toMatch(/hotstuff messages +-?[\d.]+ \+ [34]\.\d+ n, R\^2 = (1|0\.99)/);
  });

  it('prints the costs per engine and swarm size as JSON with --json', async () => {
    const { out } = await run(['lab', 'simulate', '--messages', ...SIZES, '--json']);
    const { costs, fits, decisions } = JSON.parse(out) as MessagesReport;
    expect(costs.map(({ protocol, members }) => [protocol, members])).toEqual(
      ['pbft', 'hotstuff'].flatMap((protocol) => [4, 7, 10].map((members) => [protocol, members])),
    );
    expect(decisions).toBe(32);
    expect(fits.pbft?.coefficients).toHaveLength(3);
    expect(costs.every(({ messages, bytes, cpu_ms: cpuMs }) => messages > 0 && bytes > messages && cpuMs > 0)).toBe(
      true,
    );
  });

  it('fits no growth curve to the message counts if only two cluster sizes are simulated', async () => {
    const { out } = await run(['lab', 'simulate', '--messages', '--nodes', '4', '7', '--json']);
    expect((JSON.parse(out) as MessagesReport).fits).toEqual({ pbft: null, hotstuff: null });
    expect((await run(['lab', 'simulate', '--nodes', '4'])).exitCode).toBe(EXIT.usage);
  });
});
