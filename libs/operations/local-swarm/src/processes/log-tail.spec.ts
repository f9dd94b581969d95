import { closeSync, mkdirSync, readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from '@concordat/tooling/testing';
import { until } from '@concordat/until';
import { logSize, openLog } from './log-tail';
import { spawnFrom } from './member-process';

const LIMIT_BYTES = 16 * 1024 * 1024;
const PROGRAM = `
  process.on('SIGHUP', () => process.stdout.write('x'));
  process.stdout.write(Buffer.alloc(${LIMIT_BYTES}));
  setInterval(() => undefined, 1000);`;

describe('the log file of a running process in a local swarm', () => {
  const folder = temporaryFolder();
  beforeAll(() => jest.useFakeTimers({ doNotFake: ['nextTick', 'setTimeout', 'performance'] }));
  afterAll(() => {
    jest.useRealTimers();
    folder.remove();
  });

  it('is moved to a second file above 16 MiB, and then receives new output from its start', async () => {
    const program = join(folder.path, 'main.cjs');
    const logFile = join(folder.path, 'member.log');
    writeFileSync(program, PROGRAM);
    const child = spawnFrom(program)({ nodeId: 'node-0', logFile, env: {} });
    const sizesAfterCheck = async (bytes: number): Promise<number[]> => {
      await until(`a log of ${bytes} bytes`, () => logSize(logFile) === bytes);
      jest.advanceTimersByTime(10_000);
      return [logSize(logFile), logSize(`${logFile}.1`)];
    };
    try {
      expect(await sizesAfterCheck(LIMIT_BYTES)).toEqual([LIMIT_BYTES, 0]);
      child.kill('SIGHUP');
      expect(await sizesAfterCheck(LIMIT_BYTES + 1)).toEqual([0, LIMIT_BYTES + 1]);
      child.kill('SIGHUP');
      expect(await sizesAfterCheck(1)).toEqual([1, LIMIT_BYTES + 1]);
      expect(readFileSync(logFile, 'utf8')).toBe('x');
    } finally {
      child.kill('SIGKILL');
    }
    await until('the end of the size checks', () => jest.getTimerCount() === 0);
  });

  it('is opened even if it is too large and cannot be renamed', () => {
    writeFileSync('large.log', '');
    truncateSync('large.log', LIMIT_BYTES + 1);
    mkdirSync('large.log.1');
    expect(() => closeSync(openLog('large.log'))).not.toThrow();
  });
});
