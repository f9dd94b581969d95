import type { BulkClient } from './store';

interface RangeResponse {
  readonly kvs?: readonly { readonly key: string; readonly value: string }[];
}

const encode = (text: string): string => Buffer.from(text).toString('base64');
const decode = (base64: string): string => Buffer.from(base64, 'base64').toString();

/** Returns a client of etcd's JSON gateway. Calls go to each server in turn. */
export function etcdGateway(urls: readonly string[]): BulkClient {
  let calls = 0;
  const post = async (method: string, body: object): Promise<unknown> => {
    const url = `${urls[calls++ % urls.length] as string}/v3/kv/${method}`;
    const response = await fetch(url, { method: 'POST', body: JSON.stringify(body) });
    if (!response.ok) throw new Error(`${url} returned ${response.status}: ${await response.text()}`);
    return response.json();
  };
  return {
    put: (key, value) => post('put', { key: encode(key), value: encode(value) }),
    async list(prefix) {
      const range = { key: encode(prefix), range_end: encode(`${prefix}\u{10ffff}`) };
      const { kvs = [] } = (await post('range', range)) as RangeResponse;
      return kvs.map(({ key, value }) => ({ key: decode(key), value: decode(value) }));
    },
  };
}
