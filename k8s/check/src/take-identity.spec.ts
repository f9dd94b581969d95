import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CHART } from './objects';

const SCRIPT = join(CHART, 'files', 'take-identity.cjs');

describe("the script that copies a pod's keys and certificates from its Secret to its volume", () => {
  let folder: string;
  const at = (name: string): string => join(folder, name);
  const put = (name: string, text: string): void => writeFileSync(at(name), text, { mode: 0o660 });
  const take = (hasKey = true): { readonly status: number | null; readonly stderr: string } => {
    const env = { IDENTITY_FROM: at('from'), IDENTITY_TO: at('to'), IDENTITY_HAS_KEY: String(hasKey) };
    return spawnSync(process.execPath, ['-e', readFileSync(SCRIPT, 'utf8')], { encoding: 'utf8', env });
  };

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'concordat-identity-'));
    for (const name of ['from', 'from/..data', 'to', 'to/lost+found']) mkdirSync(at(name));
    // Use the layout in which Kubernetes mounts a Secret.
    put('from/..data/key.json', 'key');
    symlinkSync('..data/key.json', at('from/key.json'));
    put('from/genesis.json', 'genesis');
    put('from/tls.pem', 'certificate');
  });
  afterEach(() => rmSync(folder, { recursive: true, force: true }));

  it('restricts the files to their owner at every start', () => {
    expect(take()).toMatchObject({ status: 0, stderr: '' });
    expect(readFileSync(at('to/key.json'), 'utf8')).toBe('key');
    put('to/key.json.voting-state', 'promises');
    expect(take().status).toBe(0);
    for (const name of ['key.json', 'genesis.json', 'key.json.voting-state'])
      expect(statSync(at(`to/${name}`)).mode & 0o777).toBe(0o600);
  });

  it('copies a renewed TLS certificate, but never replaces the signing key', () => {
    take();
    put('from/..data/key.json', 'another');
    put('from/tls.pem', 'renewed');
    expect(take().status).toBe(0);
    expect(readFileSync(at('to/key.json'), 'utf8')).toBe('key');
    expect(readFileSync(at('to/tls.pem'), 'utf8')).toBe('renewed');
  });

  it('keeps the signing key on the volume if the Secret has none, and fails if a required key is missing from both', () => {
    take();
    rmSync(at('from/key.json'));
    expect(take().status).toBe(0);
    rmSync(at('to/key.json'));
    expect(take()).toMatchObject({ status: 1, stderr: expect.stringContaining('key.json is missing') as string });
    expect(take(false).status).toBe(0);
  });

  it('fails if the genesis file in the Secret differs from the one already on the volume', () => {
    take();
    put('from/genesis.json', 'another');
    expect(take()).toMatchObject({ status: 1, stderr: expect.stringContaining('different swarms') as string });
    expect(readFileSync(at('to/genesis.json'), 'utf8')).toBe('genesis');
  });
});
