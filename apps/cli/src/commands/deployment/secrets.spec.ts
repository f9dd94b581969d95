import { mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { EXIT } from '@concordat/tooling';
import { FakeServer, temporaryFolder, type FakeAnswer, type FakeRequest } from '@concordat/tooling/testing';
import { type Captured, run } from '../../testing/captured';

interface Kept {
  readonly metadata: { readonly name: string };
  readonly data: Readonly<Record<string, string>>;
}

const SECRETS = '/api/v1/namespaces/swarms/secrets';

/** A fake of the part of the Kubernetes Secrets API that a pod may use. */
class FakeKubernetes {
  readonly kept = new Map<string, Kept>();
  /** The name of a Secret whose creation is rejected. */
  refused = '';

  route(names: readonly string[]): Record<string, (request: FakeRequest) => FakeAnswer> {
    const read = (name: string) => (): FakeAnswer => {
      const secret = this.kept.get(name);
      return secret === undefined ? { status: 404, body: { message: 'not found' } } : { body: secret };
    };
    const create = ({ body }: FakeRequest): FakeAnswer => {
      const secret = body as Kept;
      if (secret.metadata.name === this.refused)
        return { status: 403, body: { message: 'secrets is forbidden: no "create"' } };
      if (this.kept.has(secret.metadata.name)) return { status: 409, body: { message: 'exists' } };
      this.kept.set(secret.metadata.name, secret);
      return { status: 201, body: secret };
    };
    return {
      [`POST ${SECRETS}`]: create,
      ...Object.fromEntries(names.map((name) => [`GET ${SECRETS}/${name}`, read(name)])),
    };
  }
}

describe('`concordat setup secrets` (credentials as Kubernetes Secrets)', () => {
  const folder = temporaryFolder();
  const path = (...names: string[]): string => join(folder.path, ...names);
  const files = { 'node-0/key.json': '{"secret":0}', 'node-0/nats.nk': 'SU0', 'client/ca.pem': 'authority' };
  const names = ['s-client', 's-node-0', 's-operator', 's-authority'];
  const offline = { 'operator/operator.json': 'operator', 'authority/ca-key.pem': 'authority' };
  let cluster: FakeKubernetes;
  let server: FakeServer;

  const make = (name: string, content: Readonly<Record<string, string>>): void => {
    for (const [file, text] of Object.entries(content)) {
      mkdirSync(path(name, file, '..'), { recursive: true });
      writeFileSync(path(name, file), text);
    }
  };
  const create = (from: string): Promise<Captured> =>
    run([
      'setup',
      'secrets',
      'create',
      '--from',
      path(from),
      '--prefix',
      's',
      '--api',
      server.url,
      '--service-account',
      path('account'),
    ]);

  beforeAll(() => {
    make('ids', files);
    make('other', { ...files, 'node-0/key.json': '{"secret":1}' });
    make('whole', { ...files, ...offline });
    make('rerun', { ...files, ...offline, 'node-0/key.json': '{"secret":1}' });
    make('account', { token: 'let-me-in\n', 'ca.crt': '', namespace: 'swarms' });
  });
  afterAll(folder.remove);
  beforeEach(async () => {
    cluster = new FakeKubernetes();
    server = await FakeServer.listen(cluster.route(names));
  });
  afterEach(() => server.close());

  it('`create` makes one Secret for each member or client, and creates nothing more when run again', async () => {
    expect(await create('ids')).toEqual({ exitCode: EXIT.done, out: 'created s-client, s-node-0\n', err: '' });
    expect(Buffer.from(cluster.kept.get('s-node-0')?.data['key.json'] ?? '', 'base64').toString()).toBe('{"secret":0}');
    expect((await create('ids')).out).toBe('all Secrets that the pods need already exist\n');
  });

  it('`create` changes nothing if all Secrets already exist, even if they contain other keys than the local files', async () => {
    await create('ids');
    const before = new Map(cluster.kept);
    const { exitCode, err } = await create('other');
    expect([exitCode, err]).toEqual([EXIT.done, expect.stringContaining('keep their other content')]);
    expect(cluster.kept).toEqual(before);
  });

  it('`create` adds no new operator or authority after those were moved out of the cluster', async () => {
    await create('whole');
    for (const name of ['s-operator', 's-authority']) cluster.kept.delete(name);
    expect((await create('rerun')).exitCode).toBe(EXIT.done);
    expect([...cluster.kept.keys()]).toEqual(['s-client', 's-node-0']);
  });

  it('`create` does not complete a swarm whose operator key it cannot store', async () => {
    cluster.refused = 's-operator';
    await create('whole');
    expect([...cluster.kept.keys()]).toEqual(['s-authority']);
  });

  it("`print --omit-offline-keys` keeps the guards' signing keys, and no others", async () => {
    const later = { 'node-0/next-key.json': '', 'node-0/key-2.json': '', 'node-0/new.json': '' };
    make('used', { ...files, ...offline, ...later, 'orchestrator/key.json': '', '.lock/1': '' });
    const { out } = await run([
      'setup',
      'secrets',
      'print',
      '--from',
      path('used'),
      '--prefix',
      's',
      '--omit-offline-keys',
    ]);
    const { items } = JSON.parse(out) as { readonly items: readonly Kept[] };
    expect(items.map(({ metadata, data }) => `${metadata.name}: ${Object.keys(data).join()}`)).toEqual([
      's-client: ca.pem',
      's-node-0: nats.nk',
      's-orchestrator: key.json',
    ]);
  });

  it('`create` resumes after a partial failure', async () => {
    cluster.refused = 's-node-0';
    const { exitCode, err } = await create('ids');
    expect(exitCode).toBe(EXIT.no);
    expect(err).toContain('does not let this pod create the Secret s-node-0: secrets is forbidden');
    cluster.refused = '';
    expect((await create('ids')).out).toBe('created s-node-0\n');
  });

  it('`create` refuses to mix Secrets from two provisioning runs', async () => {
    await create('ids');
    cluster.kept.delete('s-client');
    const { exitCode, err } = await create('other');
    expect(exitCode).toBe(EXIT.no);
    expect(err).toContain('from a different provisioning run (s-node-0), and others are missing (s-client)');
    expect(err).not.toContain('secret":');
    expect([...cluster.kept.keys()]).toEqual(['s-node-0']);
  });

  it('`take` unpacks the Secrets that `print` wrote into files that only their owner can read', async () => {
    const { out } = await run(['setup', 'secrets', 'print', '--from', path('ids'), '--prefix', 's']);
    writeFileSync(path('list.json'), out);
    expect((await run(['setup', 'secrets', 'take', path('list.json'), '--out', path('back')])).exitCode).toBe(
      EXIT.done,
    );
    for (const [file, text] of Object.entries(files)) expect(readFileSync(path('back', file), 'utf8')).toBe(text);
    expect(statSync(path('back', 'node-0/key.json')).mode & 0o777).toBe(0o600);
    writeFileSync(path('back', 'node-0/nats.nk'), 'SU1');
    const again = await run(['setup', 'secrets', 'take', path('list.json'), '--out', path('back')]);
    expect(again.err).toContain('nats.nk already exists with different content');
  });

  it('`print --only` prints only the named identities', async () => {
    const print = (...only: string[]): Promise<Captured> =>
      run(['setup', 'secrets', 'print', '--from', path('ids'), '--prefix', 's', '--only', ...only]);
    const { items } = JSON.parse((await print('node-0')).out) as { readonly items: readonly Kept[] };
    expect(items.map(({ metadata }) => metadata.name)).toEqual(['s-node-0']);
    expect((await print('node-0', 'node-9')).err).toContain('contains no identity node-9');
  });

  const listOf = (identity: string, file: string): string =>
    JSON.stringify({
      items: [{ metadata: { name: 'x', labels: { 'concordat/identity': identity } }, data: { [file]: 'AA==' } }],
    });
  it.each([
    ['{', 'not JSON'],
    ['{}', 'not a list of Secrets'],
    [listOf('..', 'key.json'), 'x is not an identity Secret'],
    [listOf('node-0', '../key.json'), 'the invalid file name ../key.json'],
  ])('`take`, which unpacks Secrets into files, rejects the malformed or unsafe input %s', async (text, says) => {
    writeFileSync(path('bad.json'), text);
    const { exitCode, err } = await run(['setup', 'secrets', 'take', path('bad.json'), '--out', path('nowhere')]);
    expect(exitCode).toBe(EXIT.usage);
    expect(err).toContain(says);
  });

  it('reports an error when run outside Kubernetes, given a directory without credentials, or given an invalid name prefix', async () => {
    const outside = await run(['setup', 'secrets', 'create', '--from', path('ids'), '--prefix', 's']);
    expect(outside.err).toContain('not running in a Kubernetes pod');
    const empty = await run(['setup', 'secrets', 'print', '--from', path('account'), '--prefix', 's']);
    expect(empty.err).toContain('contains no identities');
    const named = await run(['setup', 'secrets', 'print', '--from', path('ids'), '--prefix', 'S!']);
    expect(named.err).toContain('a-z, 0-9 and -');
  });
});
