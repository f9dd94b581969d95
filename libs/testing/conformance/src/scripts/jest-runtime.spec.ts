import { readFileSync } from 'node:fs';

describe('the Jest runtime', () => {
  it('reports the line of the TypeScript source in a stack trace', () => {
    const { stack = '' } = new Error('marker');
    const line = Number(/jest-runtime\.spec\.ts:(\d+)/.exec(stack)?.[1]);
    expect(readFileSync(__filename, 'utf8').split('\n')[line - 1]).toContain("new Error('marker')");
  });

  it('creates a fresh instance of a module in each `jest.isolateModules` call', () => {
    const loaded: unknown[] = [];
    const load = () => loaded.push(jest.requireActual<{ Writer: unknown }>('@concordat/protocol').Writer);
    jest.isolateModules(load);
    jest.isolateModules(load);
    expect(loaded).toEqual([expect.any(Function), expect.any(Function)]);
    expect(loaded[0]).not.toBe(loaded[1]);
  });
});
