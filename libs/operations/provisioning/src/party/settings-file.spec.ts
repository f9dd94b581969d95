import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from '@concordat/tooling/testing';
import { readSettingsFile } from './settings-file';

const top = temporaryFolder();
afterAll(top.remove);
const file = join(top.path, 'local.env');

function read(content: string | Uint8Array): Record<string, string> {
  writeFileSync(file, content);
  return readSettingsFile(file, 'member');
}

describe("a service's settings file", () => {
  const text = `JOIN=true\n\n# A comment.\nexport LOG_LEVEL = debug # why\nNATS_URL="nats://a:b#c@d"\nNODE_OPTIONS=--a --b\nTZ= # none\n`;
  it.each([
    ['UTF-8', text],
    ['a BOM and CRLF', `\ufeff${text.replaceAll('\n', '\r\n')}`],
    ['UTF-16', Buffer.from(`\ufeff${text}`, 'utf16le')],
  ])('is read with %s', (_, content) => {
    expect(read(content)).toEqual({
      JOIN: 'true',
      LOG_LEVEL: 'debug',
      NATS_URL: 'nats://a:b#c@d',
      NODE_OPTIONS: '--a --b',
      TZ: '',
    });
  });

  it.each([
    ['NATS_URL: secret', 'write NAME=value'],
    ['secret', 'write NAME=value'],
    ['secret==', 'this name is not a setting'],
    ['API_TOKEN_FILE=secret', 'API_TOKEN_FILE is not a setting of the member'],
    ['NATS_URL=nats://a:secret#1@b', 'enclose the whole value of NATS_URL'],
    ['NATS_URL="secret', 'enclose the whole value of NATS_URL'],
    ['NATS_URL="a"secret', 'enclose the whole value of NATS_URL'],
    ['JOIN=secret', 'an earlier line gives JOIN another value'],
  ])('is refused with the line %s', (line, problem) => {
    const reading = (): unknown => read(`JOIN=true\n${line}\nLOG_LEVEL=debug\n`);
    expect(reading).toThrow(`${file}, line 2: ${problem}`);
    expect(reading).not.toThrow('secret');
  });
});
