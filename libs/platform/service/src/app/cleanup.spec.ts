import { Cleanup } from './cleanup';

describe('a list of cleanup steps for shutdown (Cleanup)', () => {
  it('runs each step once, in reverse order, and waits for each', async () => {
    const cleanup = new Cleanup();
    const closed: string[] = [];
    cleanup.add(() => closed.push('first'));
    cleanup.add(() => new Promise(setImmediate).then(() => closed.push('second')));
    await cleanup.run();
    await cleanup.run();
    expect(closed).toEqual(['second', 'first']);
  });

  it('runs the remaining steps after a step fails, and rejects with the first error', async () => {
    const cleanup = new Cleanup();
    const close = jest.fn();
    cleanup.add(close);
    cleanup.add(() => Promise.reject(new Error('cannot flush')));
    await cleanup.attempt(() => Promise.reject(new Error('cannot drain')));
    await expect(cleanup.run()).rejects.toThrow('cannot drain');
    expect(close).toHaveBeenCalledTimes(1);
  });
});
