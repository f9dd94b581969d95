import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo } from 'node:net';
import { openTraces } from './traces';

const SPAN = {
  name: 'prepare',
  traceId: 'a'.repeat(32),
  spanId: 'b'.repeat(16),
  parentId: 'c'.repeat(16),
  startMs: 1_700_000_000_000.5,
  endMs: 1_700_000_000_002,
  attributes: { node: 'n1', sequence: 7 },
  cause: { traceId: 'd'.repeat(32), spanId: 'e'.repeat(16) },
};
const OPTIONS = { service: 'consensus-node', fields: { swarm: 'local' } };

describe('trace export', () => {
  beforeEach(() => jest.useFakeTimers({ doNotFake: ['nextTick', 'setImmediate', 'queueMicrotask'] }));
  afterEach(() => jest.useRealTimers());

  it('sends spans with their ids and times to the collector, at the latest on stop', async () => {
    const server = createServer();
    const arrived = new Promise<string>((done) =>
      server.once('request', (request, response) => {
        let body = '';
        request.on('data', (chunk: Buffer) => (body += chunk.toString()));
        request.on('end', () => {
          response.end('{}');
          done(body);
        });
      }),
    );
    await new Promise<void>((listening) => server.listen(0, '127.0.0.1', listening));
    const { port } = server.address() as AddressInfo;
    const sink = await openTraces({ ...OPTIONS, url: `http://127.0.0.1:${port}/v1/traces` });
    sink.write(SPAN);
    await sink.stop();
    const { resourceSpans } = JSON.parse(await arrived) as {
      resourceSpans: [{ resource: { attributes: unknown[] }; scopeSpans: [{ spans: unknown[] }] }];
    };
    expect(resourceSpans[0].resource.attributes).toContainEqual({ key: 'swarm', value: { stringValue: 'local' } });
    expect(resourceSpans[0].scopeSpans[0].spans).toMatchObject([
      {
        name: 'prepare',
        traceId: SPAN.traceId,
        spanId: SPAN.spanId,
        parentSpanId: SPAN.parentId,
        startTimeUnixNano: '1700000000000500000',
        endTimeUnixNano: '1700000000002000000',
        links: [SPAN.cause],
      },
    ]);
    server.close();
  });

  it('stops promptly if the collector is unreachable', async () => {
    const silent = createServer();
    await once(silent.listen(0, '127.0.0.1'), 'listening');
    const { port } = silent.address() as AddressInfo;
    const sink = await openTraces({ ...OPTIONS, url: `http://127.0.0.1:${port}/v1/traces` });
    for (let n = 0; n < 10_000; n++) sink.write(SPAN);
    await once(silent, 'request');
    const onStopped = jest.fn();
    void sink.stop().then(onStopped);
    await jest.advanceTimersByTimeAsync(500);
    silent.close().closeAllConnections();
    expect(onStopped).toHaveBeenCalled();
  });
});
