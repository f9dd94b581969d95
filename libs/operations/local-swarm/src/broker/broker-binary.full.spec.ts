import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { temporaryFolder } from '@concordat/tooling/testing';
import { brokerBinary } from './broker-binary';
import { cachedBinary } from './package-managers';

function script(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  writeFileSync(path, `#!/bin/sh\nPATH=/usr/bin:/bin\n${text}\n`, { mode: 0o755 });
}

describe('automatic download of nats-server', () => {
  const top = temporaryFolder();
  afterAll(top.remove);
  let env: Record<'HOME' | 'TMPDIR' | 'PATH', string>;
  const apt = (text: string): void => script(join(env.PATH, 'apt-get'), text);
  const binary = (more = {}): Promise<string> => brokerBinary({ env: { ...env, ...more } }, () => undefined);
  const inHome = (): string => join(env.HOME, '.cache', 'concordat');
  const inTemporary = (): string => join(env.TMPDIR, `concordat-${String(process.getuid?.())}`);

  beforeEach(() => {
    const folder = realpathSync(mkdtempSync(join(top.path, 'ü ')));
    env = { HOME: join(folder, 'home'), TMPDIR: folder, PATH: join(folder, 'bin') };
    apt("echo '#!/bin/sh' > nats-server.deb");
    script(join(env.PATH, 'dpkg-deb'), 'mkdir -p "$3/usr/sbin" && cp "$2" "$3/usr/sbin/nats-server"');
  });

  it('leaves one cached binary when it runs several times concurrently, and later calls reuse that binary', async () => {
    expect(new Set(await Promise.all([binary(), binary(), binary()]))).toEqual(new Set([cachedBinary(inHome())]));
    expect(readdirSync(inHome())).toHaveLength(1);
    apt('exit 1');
    expect(await binary()).toBe(cachedBinary(inHome()));
  });

  it('fetches its own apt package lists if the system has none', async () => {
    apt(`case "$*" in *lists*update) touch lists/ok;; *) test -e lists/ok && echo '#!/bin/sh' > n.deb;; esac`);
    expect(await binary()).toBe(cachedBinary(inHome()));
  });

  it.each(['', '#!/bin/sh\nexit 1'])('does not use a damaged cached binary (case %#)', async (content) => {
    writeFileSync(await binary(), content);
    apt('exit 1');
    await expect(binary()).rejects.toThrow('fetching it failed');
  });

  it('caches in the temporary directory if the user has no home directory', async () => {
    expect(await binary({ HOME: '/dev/null' })).toBe(cachedBinary(inTemporary()));
  });

  it.each([
    ['the cache', inTemporary],
    ["the cache's parent directory", () => env.TMPDIR],
  ])('never runs the cached binary if other users can write to %s', async (_, folder) => {
    const trace = join(env.TMPDIR, 'ran');
    script(cachedBinary(inTemporary()), `touch '${trace}'`);
    chmodSync(folder(), 0o777);
    await expect(binary({ HOME: '' })).rejects.toThrow('that only you can write to');
    expect(existsSync(trace)).toBe(false);
  });

  it("reports a failed download in one line that suggests an install command and omits the package mirror's password", async () => {
    apt('echo "W: first\nE: Failed to fetch http://me:secret@mirror/x" >&2; exit 100');
    await expect(binary()).rejects.toThrow(
      /^.*\(apt-get: E: Failed to fetch http:\/\/mirror\/x\): run `.*apt-get install nats-server`.*$/,
    );
    rmSync(env.PATH, { recursive: true });
    await expect(binary()).rejects.toThrow('`export NATS_SERVER_BIN=');
  });
});
