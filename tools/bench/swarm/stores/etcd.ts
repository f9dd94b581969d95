import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect, type ClientHttp2Session, type IncomingHttpHeaders } from 'node:http2';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { until } from '@concordat/until';
import { freePort } from '../../../../e2e/src/testing/free-port';
import { etcdGateway } from './etcd-gateway';
import type { Store } from './store';

function varint(value: number): number[] {
  return value < 0x80 ? [value] : [(value % 0x80) + 0x80, ...varint(Math.floor(value / 0x80))];
}

/** Encodes a protobuf message whose fields are numbered 1, 2 and so on. */
const message = (fields: readonly (string | number)[]): Buffer =>
  Buffer.concat(
    fields.flatMap((field, index) =>
      typeof field === 'number'
        ? Buffer.from([(index + 1) << 3, ...varint(field)])
        : [Buffer.from([((index + 1) << 3) | 2, ...varint(Buffer.byteLength(field))]), Buffer.from(field)],
    ),
  );

/** Makes one gRPC call and discards the response body. Rejects unless the gRPC status is 0. */
const call = (session: ClientHttp2Session, method: string, ...fields: (string | number)[]): Promise<void> =>
  new Promise((resolve, reject) => {
    const [body, head] = [message(fields), Buffer.alloc(5)];
    head.writeUInt32BE(body.length, 1);
    let received: IncomingHttpHeaders = {};
    session
      .request({ ':method': 'POST', ':path': `/${method}`, 'content-type': 'application/grpc', te: 'trailers' })
      .on('response', (headers) => (received = headers))
      .on('trailers', (headers: IncomingHttpHeaders) => (received = headers))
      .on('error', reject)
      .on('close', () =>
        received['grpc-status'] === '0'
          ? resolve()
          : reject(new Error(`${method}: ${String(received['grpc-message'])}`)),
      )
      .resume()
      .end(Buffer.concat([head, body]));
  });

/** Starts three etcd servers with default settings. Calls go to each server in turn. */
export async function startEtcd(binary: string): Promise<Store & { readonly urls: readonly string[] }> {
  const folder = mkdtempSync(join(tmpdir(), 'concordat-bench-'));
  const nodes = [];
  for (const name of ['a', 'b', 'c'])
    nodes.push({ name, peer: `http://127.0.0.1:${await freePort()}`, client: `http://127.0.0.1:${await freePort()}` });
  const cluster = nodes.map(({ name, peer }) => `${name}=${peer}`).join();
  const children = nodes.map(({ name, peer, client }) => {
    const flags = {
      ...{ name, 'data-dir': join(folder, name), 'initial-cluster': cluster },
      ...{ 'listen-peer-urls': peer, 'initial-advertise-peer-urls': peer },
      ...{ 'listen-client-urls': client, 'advertise-client-urls': client },
    };
    return spawn(
      binary,
      Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`),
      { stdio: 'ignore' },
    );
  });
  const sessions: ClientHttp2Session[] = [];
  const stop = async (): Promise<void> => {
    for (const session of sessions) session.destroy();
    await Promise.all(children.filter((child) => child.kill('SIGKILL')).map((child) => once(child, 'exit')));
    rmSync(folder, { recursive: true });
  };
  try {
    for (const { client } of nodes) {
      await until('etcd is healthy', async () => (await fetch(`${client}/health`)).ok);
      sessions.push(connect(client));
    }
  } catch (error) {
    await stop();
    throw error;
  }
  const urls = nodes.map(({ client }) => client);
  let [calls, leases] = [0, 0];
  const ask = (method: string, ...fields: (string | number)[]): Promise<void> =>
    call(sessions[calls++ % sessions.length] as ClientHttp2Session, method, ...fields);
  return {
    put: (key, value) => ask('etcdserverpb.KV/Put', key, value),
    get: (key) => ask('etcdserverpb.KV/Range', key),
    async lock(name) {
      const lease = ++leases;
      await ask('etcdserverpb.Lease/LeaseGrant', 10, lease);
      await ask('v3lockpb.Lock/Lock', name, lease);
      await ask('etcdserverpb.Lease/LeaseRevoke', lease);
    },
    bulk: etcdGateway(urls),
    urls,
    stop,
  };
}
