import type * as Fs from 'node:fs';
import type * as FsPromises from 'node:fs/promises';
import { join } from 'node:path';
import { DirectoryStore } from './directory-store';

const fs = jest.requireActual<typeof Fs>('node:fs');
const fsPromises = jest.requireActual<typeof FsPromises>('node:fs/promises');
const REFUSAL = Object.assign(new Error('EPERM'), { code: 'EPERM' });
const SECRET = new Uint8Array(32);

describe("the proxy's directory store on Windows", () => {
  let folder: string;
  let store: DirectoryStore;

  beforeEach(async () => {
    jest.replaceProperty(process, 'platform', 'win32');
    jest.spyOn(fsPromises, 'rename').mockImplementation((from, to) => {
      if (fs.existsSync(to)) return Promise.reject(REFUSAL);
      fs.renameSync(from, to);
      return Promise.resolve();
    });
    folder = fs.mkdtempSync('store');
    store = await DirectoryStore.open(folder, SECRET);
  });
  afterEach(() => jest.restoreAllMocks());

  it('keeps the first record of equal calls', async () => {
    await Promise.all(['a', 'b'].map((nonce) => store.add({ name: 'call', nonce })));
    await store.add({ name: 'call', nonce: 'c' });
    expect(fs.readdirSync(join(folder, 'calls/call')).join()).toMatch(/^[ab]$/);
  });

  it('adds a record in place of the empty directory that a crash has left', async () => {
    fs.mkdirSync(join(folder, 'calls/call'));
    await store.add({ name: 'call', nonce: 'a' });
    expect(await store.read('call')).toEqual({ nonce: 'a', isSent: false });
  });

  it('replaces a note that another proxy is reading', async () => {
    jest.spyOn(fs, 'renameSync').mockImplementationOnce(() => {
      throw REFUSAL;
    });
    await store.setNote('call', 'delivered');
    expect(await store.note('call')).toBe('delivered');
  });

  it('opens although a reader prevents the deletion of a temporary file', async () => {
    jest.spyOn(fsPromises, 'rm').mockRejectedValueOnce(REFUSAL);
    await expect(DirectoryStore.open('new', SECRET)).resolves.toBeInstanceOf(DirectoryStore);
  });

  it('names the cause and the remedy if its directory is read-only', async () => {
    jest.spyOn(fsPromises, 'access').mockRejectedValueOnce(REFUSAL);
    await expect(DirectoryStore.open(folder, SECRET)).rejects.toThrow(/not writable.*EPERM.*--store/);
  });
});
