import { waitStatusOf } from './process-table';

afterEach(() => jest.restoreAllMocks());

it('on Windows, a running Linux process with the same id does not delay the end of a command', () => {
  jest.replaceProperty(process, 'platform', 'win32');
  expect(waitStatusOf(process.pid)).toBe(0);
});
