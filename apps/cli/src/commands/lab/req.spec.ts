import { type NatsServer } from '@concordat/nats';
import { EXIT } from '@concordat/tooling';
import { startTestBroker } from '@concordat/tooling/testing';
import { connect, headers, type NatsConnection } from 'nats';
import { run } from '../../testing/captured';

describe('`concordat lab req` (sends a raw NATS request)', () => {
  let broker: NatsServer;
  let connection: NatsConnection;

  beforeAll(async () => {
    broker = await startTestBroker();
    connection = await connect({ servers: broker.url });
    connection.subscribe('echo', { callback: (_, message) => void message.respond(message.data) });
    connection.subscribe('refuse', {
      callback: (_, message) => {
        const header = headers();
        header.set('Nats-Service-Error-Code', '404');
        header.set('Nats-Service-Error', 'no such proposal');
        message.respond('{"error":{"code":"NOT_FOUND"}}', { headers: header });
      },
    });
    connection.subscribe('silence', { callback: () => undefined });
    await connection.flush();
  });
  afterAll(async () => {
    await connection.close();
    await broker.stop();
  });

  const req = (...args: string[]): ReturnType<typeof run> => run(['lab', 'req', ...args], { NATS_URL: broker.url });

  it.each(['{"value":1}', '', 'no JSON at all'])('sends %j unchanged, and prints the reply', async (payload) => {
    expect(await req('echo', payload)).toEqual({ exitCode: EXIT.done, out: `${payload}\n`, err: '' });
  });

  it('prints an error reply, and exits with code 1', async () => {
    expect(await req('refuse')).toEqual({
      exitCode: EXIT.no,
      out: '{"error":{"code":"NOT_FOUND"}}\n',
      err: 'concordat: refuse returned 404: no such proposal\n',
    });
  });

  it.each([
    ['the subject has no subscriber', ['void'], EXIT.unreachable, 'NO_RESPONDERS'],
    ['the request times out', ['silence', '{}', '--timeout', '50ms'], EXIT.unreachable, 'TIMEOUT'],
    ['there is no server', ['echo', '{}', '--nats', 'nats://127.0.0.1:1'], EXIT.unreachable, 'UNREACHABLE'],
    ['the subject is invalid', ['a b'], EXIT.usage, 'USAGE'],
    ['the address is invalid', ['echo', '{}', '--nats', 'nats://'], EXIT.usage, 'USAGE'],
  ])('returns the documented exit code and error code when %s', async (_, args, exitCode, code) => {
    const answer = await req(...args, '--json');
    expect({ exitCode: answer.exitCode, out: answer.out }).toEqual({ exitCode, out: '' });
    expect(JSON.parse(answer.err)).toMatchObject({ error: { code } });
  });
});
