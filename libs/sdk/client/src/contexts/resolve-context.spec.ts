import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { resolveOptions } from './context-options';
import { resolveContext } from './resolve-context';

interface Setup {
  readonly env?: Readonly<Record<string, string>>;
  readonly files?: Readonly<Record<string, unknown>>;
  readonly links?: Readonly<Record<string, string>>;
  readonly fields?: object;
}
type Case = Setup & { title: string; context?: string; expect?: object; error?: string };

const json = (path: string): unknown => JSON.parse(readFileSync(join(__dirname, path), 'utf8'));
const TABLE = json('resolver-cases.json') as { files: Record<string, unknown>; cases: Case[] };
const { fields: GENESIS } = json('../../../../core/protocol/golden/genesis.json') as { fields: object };
const AGENT = 'agent/context.json';
const before = process.cwd();
let root: string;

beforeEach(() => {
  root = realpathSync(mkdtempSync(join(tmpdir(), 'concordat-resolver-')));
  process.chdir(root);
});
afterEach(() => {
  jest.restoreAllMocks();
  process.chdir(before);
  rmSync(root, { recursive: true });
});

function arrange({ env = {}, files, links = {}, fields }: Setup): void {
  const agent = JSON.stringify(
    { ...(TABLE.files[AGENT] as object), ...fields },
    (_, value: unknown) => value ?? undefined,
  );
  for (const [path, given] of Object.entries<unknown>({ ...TABLE.files, [AGENT]: agent, ...files })) {
    const content = given === 'GENESIS' ? GENESIS : given;
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, typeof content === 'string' ? content : JSON.stringify(content));
  }
  for (const [path, target] of Object.entries(links)) symlinkSync(join(root, target), path);
  const variables = Object.entries({ HOME: 'ROOT/home', ...env });
  jest.replaceProperty(
    process,
    'env',
    Object.fromEntries(variables.map(([name, value]) => [name, value.replace('ROOT', root)])),
  );
}

function resolved(context: string | undefined): object {
  const { servers, members = [], token = null, ca, keyFile, accessKeyFile, pin } = resolveOptions({ context });
  const near = (path?: string): string | null => (path === undefined ? null : relative(root, path));
  const fileOf = (pem?: string): string | null =>
    Object.keys(TABLE.files).find((path) => TABLE.files[path] === pem) ?? null;
  return {
    ...{ servers, token, ca: fileOf(ca), key: near(keyFile), access_key: near(accessKeyFile), pin_epoch: pin?.epoch },
    members: members.map((member) => ({ node_id: member.nodeId, url: member.url, ca: fileOf(member.ca) })),
    local_folder: near(resolveContext(context, process.env).localFolder),
  };
}

describe('the context resolver', () => {
  it.each(TABLE.cases.map((each) => [each.title, each] as const))('%s', (_, each) => {
    arrange(each);
    if (each.expect === undefined) expect(() => resolved(each.context)).toThrow(each.error);
    else expect(resolved(each.context)).toMatchObject(each.expect);
  });
});

describe('the options of `connect` while CONCORDAT_CONTEXT is set', () => {
  beforeEach(() => arrange({ env: { CONCORDAT_CONTEXT: AGENT } }));

  it('take nothing from the context if they have their own addresses', () => {
    for (const options of [{ servers: 'http://other' }, { members: undefined }])
      expect(resolveOptions(options)).toStrictEqual(options);
  });

  it("replace the signing key and the token, but prove access with the context's key", () => {
    const own = { privateKey: new Uint8Array(32), token: 'mine' };
    expect(resolveOptions(own)).toMatchObject({ ...own, accessKeyFile: join(root, 'agent/key.json') });
    expect(resolveOptions(own)).not.toHaveProperty('keyFile');
  });

  it("cannot combine a context's credentials with another address or genesis", () => {
    expect(() => resolveOptions({ context: AGENT, servers: 'http://other' })).toThrow('servers: cannot be combined');
    expect(() => resolveOptions({ genesis: GENESIS })).toThrow('genesis: requires `servers`');
  });

  it('use the broker of a context that lists no member', () => {
    arrange({ fields: { servers: null, members: null, nats: 'tls://a:1,tls://b:2', nkey: 'nats.nk' } });
    expect(resolveOptions({ context: AGENT })).toMatchObject({
      servers: ['tls://a:1', 'tls://b:2'],
      brokerFiles: { nkeyFile: join(root, 'agent/nats.nk') },
    });
  });
});
