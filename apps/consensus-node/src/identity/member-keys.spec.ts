import { chmodSync, copyFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createKeyFile, KeyFileError, nativeHash, type StoredKey } from '@concordat/crypto';
import { Committee, createEpochTable, nodeId } from '@concordat/protocol';
import { MemberKeys } from './member-keys';
import { type KeyLocation } from './voting-state';

describe('a member that rotates its signing key', () => {
  let folder: string;
  let key: StoredKey;
  let nextFile: string;
  let adopted: KeyLocation[];

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'concordat-keys-'));
    key = createKeyFile(join(folder, 'key.json'), 'ed25519');
    nextFile = join(folder, 'next.json');
    adopted = [];
  });
  afterEach(() => rmSync(folder, { recursive: true, force: true }));

  const keys = (): MemberKeys => new MemberKeys(nodeId('n1'), key, join(folder, 'key.json'), nextFile);
  const binding = { adopt: (place: KeyLocation): void => void adopted.push(place), checkAdoptable: () => undefined };
  const refuse = (): never => {
    throw new Error('of another folder');
  };
  const naming = (node: string, publicKey: Uint8Array): Committee =>
    new Committee(createEpochTable({ members: [{ nodeId: nodeId(node), publicKey }] }), nativeHash);

  it("signs with the new key only after the key is listed in the membership and registered in the member's data directory", () => {
    const both = keys();
    both.useWith(binding);
    const next = createKeyFile(nextFile, 'ed25519');
    expect(both.in(naming('n1', next.publicKey))).toBeUndefined();
    both.look();
    both.look();
    expect(adopted).toEqual([{ publicKey: next.publicKey, file: nextFile }]);
    expect(both.in(naming('n1', next.publicKey))).toEqual(next);
    expect(both.in(naming('n1', key.publicKey))).toBe(key);
    expect(both.in(naming('n2', key.publicKey))).toBeUndefined();
  });

  it('registers the new key in its data directory at startup if the key file already exists', () => {
    createKeyFile(nextFile, 'ed25519');
    keys().useWith(binding);
    expect(adopted).toHaveLength(1);
  });

  it('does not sign with the new key if it cannot register that key as the owner of its data directory', () => {
    const next = createKeyFile(nextFile, 'ed25519');
    const both = keys();
    expect(() => both.useWith({ ...binding, adopt: refuse })).toThrow('of another folder');
    expect(both.in(naming('n1', next.publicKey))).toBeUndefined();
  });

  it("rejects a new key whose file is world-readable or whose signature scheme differs from the current key's", () => {
    createKeyFile(nextFile, 'ed25519');
    chmodSync(nextFile, 0o644);
    expect(() => keys().useWith(binding)).toThrow(KeyFileError);
    rmSync(nextFile);
    createKeyFile(nextFile, 'rsa-pss-2048');
    expect(() => keys().useWith(binding)).toThrow(
      /signature scheme rsa-pss-2048, but the member's current key is for ed25519/,
    );
    expect(adopted).toEqual([]);
  });

  it('reports a new key without binding it, so that a wrong file can be replaced', () => {
    const both = keys();
    both.useWith(binding);
    for (let count = 0; count < 2; count++) {
      const next = createKeyFile(nextFile, 'ed25519');
      expect(both.publicKeys()).toEqual([key.publicKey, next.publicKey]);
      rmSync(nextFile);
    }
    expect(adopted).toEqual([]);
  });

  it('does not report a new key that it cannot read or bind', () => {
    const [unbound, unread] = [keys(), keys()];
    unbound.useWith({ ...binding, checkAdoptable: refuse });
    unread.useWith(binding);
    createKeyFile(nextFile, 'ed25519');
    expect(unbound.publicKeys()).toEqual([key.publicKey]);
    chmodSync(nextFile, 0o644);
    expect(unread.publicKeys()).toEqual([key.publicKey]);
  });

  it('ignores a new key that is a copy of the current key', () => {
    copyFileSync(join(folder, 'key.json'), nextFile);
    keys().useWith(binding);
    expect(adopted).toEqual([]);
  });
});
