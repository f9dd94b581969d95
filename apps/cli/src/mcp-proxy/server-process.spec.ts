import { startSupervisor } from '../lock/supervisor';
import { startServer } from './server-process';

jest.mock('../lock/supervisor');

it.each([
  ['is missing', './missing', 'COMMAND_NOT_FOUND'],
  ['is below a file', `${__filename}/server`, 'COMMAND_NOT_RUNNABLE'],
  ['is empty', '', 'COMMAND_NOT_RUNNABLE'],
])("the proxy ends its supervisor if the server's path %s", async (_, program, code) => {
  const close = jest.fn();
  jest.mocked(startSupervisor).mockReturnValue({ close, update: jest.fn() } as never);
  await expect(startServer([program], {})).rejects.toMatchObject({ code });
  expect(close).toHaveBeenCalled();
});
