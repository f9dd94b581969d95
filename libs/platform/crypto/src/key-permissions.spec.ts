import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createKeyFile, readKeyFile } from './key-file';

/** A file's owner and mode, and the user who reads it. The Python client runs the same cases. */
interface Case {
  readonly owner: number;
  readonly mode: string;
  readonly user: number;
  readonly read_only?: boolean;
  readonly error?: string;
}

const CASES = JSON.parse(fs.readFileSync(join(__dirname, 'key-permission-cases.json'), 'utf8')) as Record<string, Case>;
let folder: string;
let path: string;

beforeAll(() => {
  folder = fs.mkdtempSync(join(tmpdir(), 'concordat-key-'));
  path = join(folder, 'key.json');
  createKeyFile(path, 'ed25519');
});
afterEach(() => jest.restoreAllMocks());
afterAll(() => fs.rmSync(folder, { recursive: true }));

const failWith = (code: string) => (): never => {
  throw Object.assign(new Error(code), { code });
};

describe('the check of permissions', () => {
  // Only root could create these files.
  it.each(Object.entries(CASES))('%s', (_, { owner, mode, user, read_only, error }) => {
    const stats = Object.assign(fs.statSync(path), { uid: owner, mode: parseInt(mode, 8) });
    jest.spyOn(fs, 'fstatSync').mockReturnValue(stats);
    jest.spyOn(process, 'geteuid').mockReturnValue(user);
    if (read_only === true) jest.spyOn(fs, 'accessSync').mockImplementation(failWith('EROFS'));
    if (error === undefined) expect(readKeyFile(path).scheme).toBe('ed25519');
    else expect(() => readKeyFile(path)).toThrow(error);
  });

  it('says how to mount a key that only root can read', () => {
    jest.spyOn(fs, 'openSync').mockImplementationOnce(failWith('EACCES'));
    expect(() => readKeyFile(path)).toThrow('fsGroup');
  });
});
