import { Agent, request } from 'node:http';
import { VALUE } from '../measured-swarm';
import type { Caller } from '../releases/scenarios';
import type { AGENT_CALLS } from './agents';

type Post = (path: string, body: object) => Promise<Readonly<Record<string, unknown>>>;

/** One lease lasts for the whole benchmark. */
const LEASE_TTL_SECONDS = 24 * 3_600;

const encode = (text: string): string => Buffer.from(text).toString('base64');

/** Returns a function that calls one server's JSON gateway, on a connection of its own. */
function posterOf(url: string): Post {
  const agent = new Agent({ keepAlive: true });
  return (path, body) =>
    new Promise((resolve, reject) => {
      const sent = request(`${url}/v3/${path}`, { method: 'POST', agent }, (response) => {
        let text = '';
        response.on('error', reject).on('data', (chunk: Buffer) => (text += chunk.toString()));
        response.on('end', () => {
          if (response.statusCode === 200) resolve(JSON.parse(text) as Record<string, unknown>);
          else reject(new Error(`etcd returned ${String(response.statusCode)} for ${path}: ${text}`));
        });
      });
      sent.on('error', reject).end(JSON.stringify(body));
    });
}

/** The callers of etcd for each call that it has an equivalent of. */
export type EtcdCallers = Partial<Record<keyof typeof AGENT_CALLS, readonly Caller[]>>;

/** Returns independent callers of etcd's JSON gateway. Each keeps one lease for all its locks, as is usual in etcd. */
export async function etcdCallers(urls: readonly string[], count: number): Promise<EtcdCallers> {
  const callers = { put: [] as Caller[], get: [] as Caller[], lock: [] as Caller[] };
  for (let index = 0; index < count; index++) {
    const post = posterOf(urls[index % urls.length] as string);
    const key = encode(`agent/${index}`);
    const name = encode(`lock/${index}`);
    const put = (): Promise<number> => post('kv/put', { key, value: encode(VALUE) }).then(() => 1);
    const [{ ID: lease }] = await Promise.all([post('lease/grant', { TTL: LEASE_TTL_SECONDS }), put()]);
    callers.put.push(put);
    callers.get.push(() => post('kv/range', { key }).then(() => 1));
    callers.lock.push(async () => {
      await post('lock/unlock', { key: (await post('lock/lock', { name, lease }))['key'] });
      return 1;
    });
  }
  return callers;
}
