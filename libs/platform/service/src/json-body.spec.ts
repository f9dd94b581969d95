import 'reflect-metadata';
import { once } from 'node:events';
import { type AddressInfo, connect } from 'node:net';
import { Body, Controller, Module, Post } from '@nestjs/common';
import { type NestFastifyApplication } from '@nestjs/platform-fastify';
import { OPEN_ACCESS } from './access/access-policy';
import { createTestApp } from './testing/test-app';

const received: unknown[] = [];

@Controller()
class Echo {
  @Post('echo')
  echo(@Body() body: unknown): object {
    received.push(body);
    return { body };
  }
}
@Module({})
class EchoModule {}

const JSON_TYPE = 'content-type: application/json';
const chunked = (...chunks: string[]) =>
  `transfer-encoding: chunked\r\n\r\n${chunks.map((chunk) => `${chunk.length.toString(16)}\r\n${chunk}\r\n`).join('')}`;
const sized = (body: string) => `content-length: ${Buffer.byteLength(body)}\r\n\r\n${body}`;
const textOf = (bytes: number) => `"${'x'.repeat(bytes - 2)}"`;

describe('the body of an HTTP request', () => {
  let app: NestFastifyApplication;
  beforeAll(async () => {
    app = await createTestApp({
      module: { module: EchoModule, controllers: [Echo] },
      bodyDepthMax: 2,
      bodyBytesMax: 100,
      accessPolicy: OPEN_ACCESS,
      logger: { error: () => undefined },
      onFatal: () => undefined,
    });
    await app.listen(0, '127.0.0.1');
  });
  afterAll(() => app.close());
  beforeEach(() => (received.length = 0));

  function send(path: string, rest: string) {
    const socket = connect((app.getHttpServer().address() as AddressInfo).port, '127.0.0.1').setEncoding('utf8');
    socket.on('error', () => undefined).write(`POST ${path} HTTP/1.1\r\nhost: localhost\r\n${rest}`);
    return socket;
  }

  async function responseTo(path: string, rest: string): Promise<string> {
    const socket = send(path, rest);
    const [text] = (await once(socket, 'data')) as [string];
    socket.destroy();
    return text;
  }

  it.each([
    ['with a charset', `content-type: Application/JSON; charset=utf-8\r\n${sized('"ä"')}`, 'ä'],
    ['after a byte order mark', `${JSON_TYPE}\r\n${sized('\uFEFF[1]')}`, [1]],
    ['in chunks', `${JSON_TYPE}\r\n${chunked('[1,', '2]', '')}`, [1, 2]],
    ['at its limit', `${JSON_TYPE}\r\n${sized(textOf(100))}`, 'x'.repeat(98)],
    ['as absent if it has neither a type nor a length', '\r\n', undefined],
  ])('is read %s', async (_, rest, body) => {
    expect(await responseTo('/echo', rest)).toMatch(/^HTTP\/1.1 201 /);
    expect(received).toEqual([body]);
  });

  it.each([
    ['is empty', '/echo', `${JSON_TYPE}\r\n${sized('')}`, 'MALFORMED_JSON'],
    ['is nested too deeply', '/echo', `${JSON_TYPE}\r\n${sized('[[[]]]')}`, 'MALFORMED_JSON'],
    ['has no type', '/echo', sized('1'), 'UNSUPPORTED_MEDIA_TYPE'],
    ['has a similar type', '/echo', `${JSON_TYPE}p\r\n${sized('1')}`, 'UNSUPPORTED_MEDIA_TYPE'],
    ['has another type, for an unknown route', '/other', `content-type: text/plain\r\n${sized('1')}`, 'NOT_FOUND'],
  ])('is refused if it %s', async (_, path, rest, code) => {
    expect(await responseTo(path, rest)).toContain(`"code":"${code}"`);
    expect(received).toEqual([]);
  });

  it.each([
    ['announces too many bytes', '/echo', 'content-length: 101\r\n\r\n'],
    ['exceeds the limit in chunks', '/echo', chunked('x'.repeat(60), 'x'.repeat(41))],
    ['announces more than 1 MiB for an unknown route', '/other', `content-length: ${2 ** 20 + 1}\r\n\r\n`],
  ])('closes the connection before its end if it %s', async (_, path, rest) => {
    let text = '';
    for await (const chunk of send(path, `${JSON_TYPE}\r\n${rest}`)) text += chunk as string;
    expect(text).toMatch(/^HTTP\/1.1 413 .*PAYLOAD_TOO_LARGE/s);
  });

  it('reaches no handler if the client disconnects before its end', async () => {
    const socket = send('/echo', `${JSON_TYPE}\r\n${chunked('1')}`);
    await once(socket.end().resume(), 'close');
    await responseTo('/echo', `${JSON_TYPE}\r\n${sized('2')}`);
    expect(received).toEqual([2]);
  });
});
