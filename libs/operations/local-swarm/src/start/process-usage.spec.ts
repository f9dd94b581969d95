import { parseProc, parsePs, parseWindows, readUsage } from './process-usage';

describe('the usage of a process', () => {
  it('is parsed from /proc, also if the name contains spaces and parentheses', () => {
    const stat = '7 (a) b (c) S 1 7 7 0 -1 4194304 90 0 3 0 120 35 8 9 20 0 11 0 5000';
    expect(parseProc(stat, 'rchar: 900\nwchar: 800\nsyscr: 40\nsyscw: 2\n')).toEqual({ cpuMs: 1_550, ioCalls: 42 });
    expect(parseProc(stat, '')).toEqual({ cpuMs: 1_550, ioCalls: 0 });
  });

  it.each([
    ['  501   0:01.23', 1_230],
    ['  501 125:00.50', 7_500_500],
    ['501 01:02:03', 3_723_000],
    ['501 2-00:00:01', 172_801_000],
  ])('is parsed from the line "%s" of ps', (line, cpuMs) => {
    expect(parsePs(`${line}\n`)).toEqual([[501, { cpuMs, ioCalls: 0 }]]);
  });

  it('is parsed from the output of PowerShell', () => {
    expect(parseWindows('8 156250 3\r\n12 20000000 0\r\n')).toEqual([
      [8, { cpuMs: 15.625, ioCalls: 3 }],
      [12, { cpuMs: 2_000, ioCalls: 0 }],
    ]);
  });

  it('is read from this system for a running process, and is absent for any other id', async () => {
    const { user, system } = process.cpuUsage();
    const usage = await readUsage([process.pid]);
    expect(usage.get(process.pid)?.cpuMs).toBeGreaterThan((user + system) / 1_000 / 2);
    expect((await readUsage([2 ** 30])).size).toBe(0);
  });
});
