import { spawnSync } from 'node:child_process';
import { ProcessTree } from './process-tree';

jest.mock('node:child_process');
afterEach(() => jest.restoreAllMocks());

it("on Windows, a command's descendants are killed while their parent still identifies them", async () => {
  const steps: unknown[] = [];
  jest.replaceProperty(process, 'platform', 'win32');
  jest.mocked(spawnSync).mockImplementation((_, args) => steps.push(args) as never);
  jest.spyOn(process, 'kill').mockImplementation((_, signal) => {
    if (steps.length > 0) throw new Error('ESRCH');
    if (signal !== 0) steps.push(signal);
    return true;
  });
  await new ProcessTree({ mark: 'MARK' }, 4242).end(() => 0);
  expect(steps).toEqual([['/pid', '4242', '/t', '/f']]);
});
