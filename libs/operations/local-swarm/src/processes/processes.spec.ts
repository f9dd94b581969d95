import { EventEmitter } from 'node:events';
import { closeSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { FORCE_STOP_AFTER_MS, processLifetime } from '@concordat/tooling';
import { temporaryFolder } from '@concordat/tooling/testing';
import { FakeChild } from '../testing/fake-child';
import { lastLines, exitMessage, openLog, repairsIn } from './log-tail';
import { MemberProcess, type MemberEnd, type MemberSpec } from './member-process';
import { RestartPolicy } from './restart-policy';

describe('RestartPolicy', () => {
  const options = { delayMinMs: 10, delayMaxMs: 35, settledAfterMs: 1000, quickDeathsMax: 4 };

  it('increases the delay after each early crash, and finally gives up', () => {
    const policy = new RestartPolicy(options);
    expect([0, 999, 0, 0, 0].map((livedMs) => policy.onDeath(livedMs))).toEqual([10, 20, 35, 35, undefined]);
  });

  it('resets the delay once a process has run long enough', () => {
    const policy = new RestartPolicy(options);
    expect([0, 0, 1000, 0].map((livedMs) => policy.onDeath(livedMs))).toEqual([10, 20, 10, 20]);
  });
});

describe('a supervised member process', () => {
  const spec: MemberSpec = { nodeId: 'node-0', logFile: '/dev/null', env: {} };

  function keeper(): {
    member: MemberProcess;
    children: FakeChild[];
    ends: MemberEnd[];
    ended: (n: number) => Promise<void>;
  } {
    const children: FakeChild[] = [];
    const ends: MemberEnd[] = [];
    const changed = new EventEmitter();
    const member = new MemberProcess(spec, {
      spawn: () => {
        const child = new FakeChild(spec, Promise.resolve(undefined));
        children.push(child);
        return child;
      },
      restarts: () => true,
      policy: new RestartPolicy({ delayMinMs: 50, delayMaxMs: 50, settledAfterMs: 1e9, quickDeathsMax: 1 }),
      onStart: () => undefined,
      onGone: () => undefined,
      onEnd: (end) => {
        ends.push(end);
        changed.emit('end');
      },
    });
    const ended = async (n: number): Promise<void> => {
      while (ends.length < n) await EventEmitter.once(changed, 'end');
    };
    return { member, children, ends, ended };
  }

  beforeEach(() => jest.useFakeTimers({ doNotFake: ['nextTick', 'setImmediate'] }));
  afterEach(() => jest.useRealTimers());

  it('restarts until the restart policy gives up', async () => {
    const { member, children, ends, ended } = keeper();
    member.start();
    children[0]?.end(1, null);
    await ended(1);
    jest.advanceTimersByTime(50);
    children[1]?.end(null, 'SIGKILL');
    await ended(2);
    jest.runAllTimers();
    expect(children).toHaveLength(2);
    expect(ends.map(({ code, signal, restartInMs }) => ({ code, signal, restartInMs }))).toEqual([
      { code: 1, signal: null, restartInMs: 50 },
      { code: null, signal: 'SIGKILL', restartInMs: undefined },
    ]);
    await member.stop();
  });

  it('does not restart if it is stopped during the restart delay', async () => {
    const { member, children, ended } = keeper();
    member.start();
    children[0]?.end(1, null);
    await ended(1);
    await member.stop();
    jest.runAllTimers();
    expect(children).toHaveLength(1);
  });

  it('stays down after a requested crash until it is explicitly restarted', async () => {
    const { member, children, ends } = keeper();
    member.start();
    await member.crash();
    jest.runAllTimers();
    expect([children.length, children[0]?.signals, member.pid, ends]).toEqual([1, ['SIGKILL'], undefined, []]);
    await member.restart({});
    expect([children.length, member.pid]).toEqual([2, children[1]?.pid]);
    children[1]?.end(1, null);
    await member.stop();
  });

  it('reports why spawning failed, and retries', async () => {
    const ends: MemberEnd[] = [];
    const member = new MemberProcess(spec, {
      spawn: () => {
        throw new Error('the disk is full');
      },
      restarts: () => true,
      policy: new RestartPolicy({ delayMinMs: 50, delayMaxMs: 50, settledAfterMs: 1e9, quickDeathsMax: 1 }),
      onStart: () => undefined,
      onGone: () => undefined,
      onEnd: (end) => ends.push(end),
    });
    member.start();
    expect(member.isToRun).toBe(true);
    jest.advanceTimersByTime(50);
    expect([ends.length, ends[0]?.message, member.isToRun]).toEqual([2, 'the disk is full', false]);
    await member.stop();
  });

  it('treats an error event of the child process as an exit', async () => {
    const { member, children, ends, ended } = keeper();
    member.start();
    children[0]?.emit('error', new Error('ENOENT'));
    await ended(1);
    expect(ends).toEqual([{ nodeId: 'node-0', pid: children[0]?.pid, code: null, signal: null, restartInMs: 50 }]);
    await member.stop();
  });
});

describe('shutdown signal handling', () => {
  it('treats simultaneous signals as one stop request, and a later Ctrl-C as a forced stop', () => {
    const source = new EventEmitter();
    let nowMs = 0;
    const lifetime = processLifetime(source, () => nowMs);
    const impatient = jest.fn();
    lifetime.onForceStop(impatient);
    source.emit('SIGHUP');
    expect(lifetime.signal.aborted).toBe(false);
    source.emit('SIGINT');
    source.emit('SIGINT');
    source.emit('SIGTERM');
    expect(lifetime.signal.aborted).toBe(true);
    expect(impatient).not.toHaveBeenCalled();
    nowMs = FORCE_STOP_AFTER_MS;
    source.emit('SIGINT');
    expect(impatient).toHaveBeenCalledTimes(1);
    lifetime.end();
    expect(source.eventNames()).toEqual([]);
  });
});

describe('process log files', () => {
  const folder = temporaryFolder();
  afterAll(folder.remove);

  it('lastLines reads the end of a large log', () => {
    const file = join(folder.path, 'member.log');
    writeFileSync(file, Array.from({ length: 10_000 }, (_, n) => `line ${n}\n`).join(''));
    expect(lastLines(file, 2)).toEqual(['line 9998', 'line 9999']);
  });

  it('lastLines skips the output of earlier runs, unless the log was truncated', () => {
    const file = join(folder.path, 'earlier.log');
    writeFileSync(file, 'old\nnew\n');
    expect(lastLines(file, 9, 4)).toEqual(['new']);
    expect(lastLines(file, 9, 8)).toEqual([]);
    expect(lastLines(file, 9, 100)).toEqual(['old', 'new']);
  });

  it('exitMessage returns the final error message, and ignores JSON log lines', () => {
    const file = join(folder.path, 'words.log');
    writeFileSync(file, '{"msg":"started"}\nconsensus-node: the disk: it is full\n');
    expect(exitMessage(file)).toBe('the disk: it is full');
    writeFileSync(file, 'consensus-node: the disk\n{"msg":"started"}\n');
    expect([exitMessage(file), exitMessage(join(folder.path, 'missing'))]).toEqual([undefined, undefined]);
  });

  it('repairsIn returns only the automatic repairs that were logged during the current run', () => {
    const file = join(folder.path, 'repairs.log');
    const line = (repair: string): string => `${JSON.stringify({ level: 'error', repair, msg: 'mended' })}\n`;
    writeFileSync(file, `${line('an old one')}${line('the index')}{"msg":"started"}\n{"repair":"cut o`);
    expect(repairsIn(file, line('an old one').length)).toEqual(['the index']);
  });

  it('openLog creates a new log if the path is unwritable or its directory is missing', () => {
    const file = join(folder.path, 'gone', 'member.log');
    for (const spoil of [() => undefined, () => mkdirSync(file)]) {
      rmSync(file, { force: true });
      spoil();
      const log = openLog(file);
      writeFileSync(log, 'here\n');
      closeSync(log);
      expect(lastLines(file, 1)).toEqual(['here']);
    }
  });

  it('lastLines returns no lines for a missing log', () => {
    expect(lastLines(join(folder.path, 'missing'), 2)).toEqual([]);
  });
});
