import { createHash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { basename } from 'node:path';
import { Script } from 'node:vm';
import { replaceFile } from '@concordat/files';

// A cache file has one entry for each script: the script's file name, a digest, and V8's compiled code. V8 checks
// neither the code, nor the text of its source, nor the build of Node.js that compiled it: Node.js 20.19 accepts the
// code of 20.20, and crashes. The digest covers all three, so a damaged or outdated entry is never used.

/** The size of the length that precedes each field of an entry. */
const LENGTH_BYTES = 4;

interface Entry {
  readonly digest: Buffer;
  readonly code: Buffer;
}

/** Identifies a build of Node.js. The version is not enough, because distributions build one version differently. */
export function buildOf({ version, arch, execPath }: Pick<NodeJS.Process, 'version' | 'arch' | 'execPath'>): string {
  const file = statSync(execPath, { throwIfNoEntry: false });
  return JSON.stringify([version, arch, execPath, file?.size, file?.mtimeMs]);
}

const digestOf = (build: string, source: Buffer, code: Buffer): Buffer =>
  createHash('sha256').update(`${build}\n${source.length}\n`).update(source).update(code).digest();

function withLength(field: Buffer): Buffer[] {
  const length = Buffer.alloc(LENGTH_BYTES);
  length.writeUInt32BE(field.length);
  return [length, field];
}

function readEntries(file: string): Map<string, Entry> {
  const entries = new Map<string, Entry>();
  try {
    const bytes = readFileSync(file);
    let at = 0;
    const nextField = (): Buffer => {
      const start = at + LENGTH_BYTES;
      at = start + bytes.readUInt32BE(at);
      return bytes.subarray(start, at);
    };
    while (at < bytes.length) entries.set(nextField().toString(), { digest: nextField(), code: nextField() });
  } catch {
    // The file is missing or incomplete. Scripts without an entry are compiled.
  }
  return entries;
}

/** Keeps the compiled code of CommonJS modules in one file. The caller must ensure that no other user can write to it. */
export class CodeCache {
  private readonly entries: ReadonlyMap<string, Entry>;
  private readonly scripts = new Map<string, { readonly source: Buffer; readonly script: Script }>();
  private isOutdated = false;

  constructor(
    private readonly file: string,
    private readonly build: string,
  ) {
    this.entries = readEntries(file);
  }

  /** Returns a script whose value is the module's function. It takes the same arguments as in Node.js. */
  compile(filename: string, source: Buffer): Script {
    const name = basename(filename);
    const entry = this.entries.get(name);
    const cachedData = entry?.digest.equals(digestOf(this.build, source, entry.code)) === true ? entry.code : undefined;
    const text = `(function (exports, require, module, __filename, __dirname) {${source.toString()}\n})`;
    const script = new Script(text, { filename, cachedData });
    // V8 rejects code from a run with other flags.
    if (script.cachedDataRejected !== false) this.isOutdated = true;
    this.scripts.set(name, { source, script });
    return script;
  }

  /**
   * Replaces the file if a script was not in it. Call it after the scripts have run, because V8 compiles a function
   * only on its first call. Never throws.
   */
  save(): void {
    if (!this.isOutdated) return;
    const fields = [...this.scripts].flatMap(([name, { source, script }]) => {
      const code = script.createCachedData();
      return [Buffer.from(name), digestOf(this.build, source, code), code];
    });
    try {
      replaceFile(this.file, Buffer.concat(fields.flatMap(withLength)), { isCache: true });
    } catch {
      // Without a cache, the next run only takes longer.
    }
  }
}
