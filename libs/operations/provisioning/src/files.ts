import { existsSync, lchownSync, mkdirSync, readFileSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { type StoredKey } from '@concordat/crypto';
import { type SignatureScheme } from '@concordat/protocol';
import {
  type FileOwner,
  fileStep,
  makeFile,
  makeKey,
  readMemberKey,
  replaceFile,
  systemCode,
  writing,
} from '@concordat/tooling';

export const jsonText = (value: unknown): string => `${JSON.stringify(value, undefined, 2)}\n`;

/** Writes files that only their owner can read, and records their paths. */
export class Files {
  private readonly paths: string[] = [];

  constructor(readonly owner?: FileOwner) {}

  /**
   * If this process runs as root, its files go to the first other user that owns one of `paths`. That user's services
   * could otherwise not read them.
   */
  static ownedLike(...paths: readonly string[]): Files {
    const existing = process.geteuid?.() === 0 ? paths.filter((path) => existsSync(path)) : [];
    return new Files(existing.map((path) => statSync(path)).find(({ uid }) => uid !== 0));
  }

  /** The paths written so far. */
  get written(): readonly string[] {
    return this.paths;
  }

  /** Records a file that other code has written. */
  note(path: string): void {
    this.paths.push(path);
  }

  /** Gives the owner a file that other code has written, if it exists. */
  adopt(path: string): void {
    try {
      if (this.owner !== undefined) lchownSync(path, this.owner.uid, this.owner.gid);
    } catch (thrown) {
      if (systemCode(thrown) !== 'ENOENT') throw thrown;
    }
  }

  /** Returns the signing key in a file, and generates the file if it does not exist. Throws a CliError on failure. */
  key(path: string, scheme: SignatureScheme): StoredKey {
    if (existsSync(path)) return readMemberKey(path);
    this.folder(dirname(path));
    const key = makeKey(path, scheme);
    this.adopt(path);
    this.note(path);
    return key;
  }

  /** Creates a directory that only its owner can access. Returns false if it exists. Throws a CliError on failure. */
  folder(path: string): boolean {
    if (this.owner !== undefined && !existsSync(dirname(path))) this.folder(dirname(path));
    return fileStep(`${path} cannot be created`, () => {
      const isNew = mkdirSync(path, { recursive: true, mode: 0o700 }) !== undefined;
      if (isNew) this.adopt(path);
      return isNew;
    });
  }

  /** Writes a file atomically. Throws a CliError on failure. */
  write(path: string, text: string, mode?: number): void {
    this.put(path, () => {
      replaceFile(path, text, { mode, owner: this.owner });
      return true;
    });
  }

  /** Writes a file atomically, unless it already has this content. */
  keep(path: string, text: string): void {
    if (!existsSync(path) || readFileSync(path, 'utf8') !== text) this.write(path, text);
  }

  /**
   * Creates a file unless it exists. Never replaces a file, even one that another process creates concurrently. Throws
   * a CliError on failure.
   */
  make(path: string, text: () => string): void {
    if (!existsSync(path)) this.put(path, () => makeFile(path, text(), { owner: this.owner }));
  }

  private put(path: string, write: () => boolean): void {
    this.folder(dirname(path));
    if (writing(path, write)) this.paths.push(path);
  }
}
