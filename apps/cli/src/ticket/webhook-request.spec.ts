import { once } from 'node:events';
import tls from 'node:tls';
import { Worker } from 'node:worker_threads';
import { issueCertificate } from '@concordat/nats/testing';
import { post } from './webhook-request';

/** A proxy that is also the receiver. It sets `answered[0]` once it has written its part of the TLS handshake. */
const PROXY = `
  const { parentPort, workerData: { certificate, answered } } = require('node:worker_threads');
  const receiver = require('node:https').createServer(certificate, (_, response) => response.end());
  receiver.on('keylog', () => setImmediate(() => (Atomics.store(answered, 0, 1), Atomics.notify(answered, 0))));
  const proxy = require('node:http').createServer().on('connect', (_, socket) => {
    socket.write('HTTP/1.1 200 OK\\r\\n\\r\\n');
    receiver.emit('connection', socket);
  });
  proxy.listen(0, '127.0.0.1', () => parentPort.postMessage(proxy.address().port));
`;

it('posts through a proxy that answers the TLS handshake before the request starts', async () => {
  const certificate = await issueCertificate(process.cwd(), ['hook.invalid']);
  const answered = new Int32Array(new SharedArrayBuffer(4));
  const proxy = new Worker(PROXY, { eval: true, workerData: { certificate, answered } });
  const { connect } = tls;
  jest.spyOn(tls, 'connect').mockImplementation(((options: tls.ConnectionOptions) => {
    const socket = connect({ ...options, ca: certificate.cert });
    // The handshake cannot be answered during this wait if its first message is not yet sent.
    Atomics.wait(answered, 0, 0, 500);
    return socket;
  }) as typeof connect);
  try {
    const [port] = (await once(proxy, 'message')) as [number];
    const route = { url: new URL('https://hook.invalid'), proxy: { url: new URL(`http://127.0.0.1:${port}`) } };
    expect(await post(route, { headers: {}, body: '{}' }, 10_000, new AbortController().signal)).toBeUndefined();
  } finally {
    jest.restoreAllMocks();
    await proxy.terminate();
  }
});
