import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { ROOT } from './testing/swarm';

const run = promisify(execFile);

/**
 * Runs a Python program that can import the client, with `given` as its arguments. Returns its output parsed as JSON.
 */
async function printed(program: string, ...given: readonly string[]): Promise<unknown> {
  const environment = { ...process.env, PYTHONPATH: join(ROOT, 'clients/python'), PYTHONDONTWRITEBYTECODE: '1' };
  const { stdout } = await run('python3', ['-c', `import json, sys, time\n${program}`, ...given], { env: environment });
  return JSON.parse(stdout);
}

describe('the Python client', () => {
  it('recognizes a long unterminated string as invalid JSON without quadratic work', async () => {
    const program = `
from concordat_client.values import opened
data = b'"' + 200_000 * b'\\\\"'
before = time.process_time()
text = opened(data)[1]
print(json.dumps([text, time.process_time() - before]))
`;
    const [text, seconds] = (await printed(program)) as [unknown, number];
    expect(text).toBeNull();
    // A linear scan takes milliseconds of CPU time, and a quadratic one takes minutes.
    expect(seconds).toBeLessThan(20);
  });

  describe('with a token', () => {
    const shown: (string | undefined)[] = [];
    let server: Server;
    beforeAll(async () => {
      server = createServer(({ headers }, response) => {
        shown.push(headers.authorization);
        response.end('{}');
      }).listen(0, '127.0.0.1');
      await once(server, 'listening');
    });
    afterAll(() => server.close());

    const program = `
from concordat_client import Swarm
try:
    print(json.dumps(Swarm(sys.argv[1], token=sys.argv[2], unverified=True).status()))
except Exception as error:
    print(json.dumps(f"{type(error).__name__}: {error}"))
`;
    const statusWith = (token: string): Promise<unknown> =>
      printed(program, `http://127.0.0.1:${String((server.address() as AddressInfo).port)}`, token);

    it('sends the token without its trailing newline', async () => {
      expect(await statusWith('secret\n')).toEqual({});
      expect(shown).toEqual(['Bearer secret']);
    });

    it('rejects a token that contains white space, and omits the token from the error', async () => {
      const refusal = await statusWith('sec\nret');
      expect(refusal).toMatch(/^ValueError: .*white space/);
      expect(refusal).not.toMatch(/sec|ret/);
    });
  });
});
