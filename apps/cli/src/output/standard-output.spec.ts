import fs from 'node:fs';
import { Socket } from 'node:net';
import { PassThrough } from 'node:stream';
import { EXIT } from '@concordat/tooling';
import { runCli } from '../program';
import { CapturedSurroundings } from '../testing/captured';
import { StandardOutput } from './standard-output';

const errorOf = (code: string): Error => Object.assign(new Error(code), { code });

function outputTo(stream: object): StandardOutput {
  jest.spyOn(process, 'stdout', 'get').mockReturnValue(stream as typeof process.stdout);
  return new StandardOutput();
}

afterEach(() => jest.restoreAllMocks());

it('a full disk fails the command, and nothing is written after the failure', async () => {
  const output = outputTo(new PassThrough());
  const write = jest.spyOn(fs, 'writeFileSync').mockImplementation(() => {
    throw errorOf('ENOSPC');
  });
  const surroundings = new CapturedSurroundings();
  const out = (text: string): void => output.write(text);
  const exitCode = await runCli(['--help'], Object.assign(surroundings, { out, finishOut: () => output.finish() }));
  output.write('more');
  expect([exitCode, surroundings.errText]).toEqual([EXIT.usage, expect.stringContaining('(ENOSPC)')]);
  expect(write).toHaveBeenCalledTimes(1);
});

it.each([
  ['EPIPE', undefined],
  ['EIO', 'CANNOT_WRITE'],
])('a write to a pipe that later fails with %s ends with the error %s', async (code, expected) => {
  const pipe = new Socket();
  pipe._write = (_chunk, _encoding, done): void => void setImmediate(done, errorOf(code));
  const output = outputTo(pipe);
  output.write('text');
  const failure = await output.finish().catch((thrown: unknown) => (thrown as { code: string }).code);
  expect([failure, output.closed.aborted]).toEqual([expected, true]);
});
