import { PassThrough } from 'node:stream';
import { runReaper } from './reaper';

/** Fakes processes that each exit only on the signal listed for them in `heeds`. */
function processes(heeds: Readonly<Record<number, NodeJS.Signals>>): {
  readonly sent: string[];
  readonly kill: (pid: number, signal: NodeJS.Signals | 0) => void;
} {
  const alive = new Map(Object.entries(heeds).map(([pid, signal]) => [Number(pid), signal]));
  const sent: string[] = [];
  const kill = (pid: number, signal: NodeJS.Signals | 0): void => {
    const heeded = alive.get(pid);
    if (heeded === undefined) throw new Error('ESRCH');
    if (signal !== 0) sent.push(`${signal} ${pid}`);
    if (signal === heeded) alive.delete(pid);
  };
  return { sent, kill };
}

async function reaper(text: string, kill: (pid: number, signal: NodeJS.Signals | 0) => void): Promise<number> {
  const input = new PassThrough();
  let pauses = 0;
  input.end(text);
  await runReaper(input, { kill, pause: () => Promise.resolve((pauses += 1)) });
  return pauses;
}

describe('the reaper of orphaned processes', () => {
  it('terminates the processes that are still registered when its input closes', async () => {
    const { sent, kill } = processes({ 10: 'SIGTERM', 11: 'SIGTERM', 12: 'SIGTERM' });
    expect(await reaper('+10\n+11\n-10\n+12\n', kill)).toBe(1);
    expect(sent).toEqual(['SIGTERM 11', 'SIGTERM 12']);
  });

  it('sends SIGKILL to a process that ignores SIGTERM', async () => {
    const { sent, kill } = processes({ 10: 'SIGKILL', 11: 'SIGTERM' });
    expect(await reaper('+10\n+11\n', kill)).toBe(50);
    expect(sent).toEqual(['SIGTERM 10', 'SIGTERM 11', 'SIGKILL 10']);
  });

  it('ignores process groups, PID 1 and malformed PIDs', async () => {
    const kill = jest.fn();
    expect(await reaper('+0\n+-5\n+1\n+x\n*7\n', kill)).toBe(0);
    expect(kill).not.toHaveBeenCalled();
  });
});
