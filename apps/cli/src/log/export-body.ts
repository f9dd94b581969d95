import { closeSync, openSync, readSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { temporaryName } from '@concordat/files';
import { writing } from '@concordat/tooling';
import { OutputFile, type OutputOptions } from '../output/output-file';
import { targetOf } from '../output/output-target';

/** Exports contain the arguments of tickets, so only the owner may read them. */
const EXPORT_MODE = 0o600;
const CHUNK_BYTES = 64 * 1024;

/**
 * Stores the lines of an export until its header is known. They are in a file without a name, which the system frees
 * even if the process is killed. That file is next to the export, because a container's temporary directory may be
 * small or read-only. Throws a CliError if a file cannot be written.
 */
export class ExportBody {
  private readonly subject: string;
  private readonly descriptor: number;
  private end = 0;

  constructor(
    private readonly path: string,
    private readonly options: Pick<OutputOptions, 'output' | 'supersedes'>,
  ) {
    const file = targetOf(path);
    const name = temporaryName(file ?? join(tmpdir(), 'concordat-log'));
    this.subject = file === undefined ? `the temporary copy of ${path} in ${tmpdir()}` : path;
    this.descriptor = writing(this.subject, () => openSync(name, 'wx+', EXPORT_MODE));
    writing(this.subject, () => rmSync(name));
  }

  get bytes(): number {
    return this.end;
  }

  add(line: string): void {
    const bytes = Buffer.from(`${line}\n`);
    writing(this.subject, () => {
      for (let at = 0; at < bytes.length;)
        at += writeSync(this.descriptor, bytes, at, bytes.length - at, this.end + at);
    });
    this.end += bytes.length;
  }

  /** Returns to an earlier value of `bytes`. */
  truncate(bytes: number): void {
    this.end = bytes;
  }

  /** Writes the header and the lines as an OutputFile. */
  save(header: string): void {
    using file = new OutputFile(this.path, { ...this.options, isPrivate: true });
    file.write(`${header}\n`);
    for (let at = 0; at < this.end;) {
      const chunk = this.read(at);
      file.write(chunk);
      at += chunk.length;
    }
    file.commit();
  }

  close(): void {
    closeSync(this.descriptor);
  }

  private read(position: number): Buffer {
    const buffer = Buffer.alloc(Math.min(CHUNK_BYTES, this.end - position));
    return writing(this.subject, () => {
      const count = readSync(this.descriptor, buffer, { position });
      if (count === 0) throw new Error('its temporary copy is incomplete');
      return buffer.subarray(0, count);
    });
  }
}
