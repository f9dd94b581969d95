import {
  accessSync,
  chmodSync,
  chownSync,
  closeSync,
  constants,
  existsSync,
  openSync,
  type Stats,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DraftFile } from '@concordat/files';
import { unlessThrown } from '@concordat/protocol';
import { usageError, writing } from '@concordat/tooling';
import { claim, isNameFixed, type Replacement, replaceByRename, replaceInPlace, type Supersedes } from './earlier-file';
import { type Output } from './output';
import { isDescriptorPath, isOutputStream, isStandardOutput, targetOf } from './output-target';

/** How an output file is written. */
export interface OutputOptions {
  readonly output: Pick<Output, 'warning' | 'data'>;
  /** Without it, only an empty or identical file is replaced. */
  readonly supersedes?: Supersedes;
  /**
   * True if the file has none of the swarm's values, so that a new one follows the umask. Otherwise only its owner can
   * read it. A file that replaces another one gets that file's mode.
   */
  readonly isPublic?: true;
  /** True if only the owner may read the file, whatever the mode of an earlier file was. */
  readonly isPrivate?: true;
  /** True if the content may still be discarded. A stream then gets nothing before the commit. */
  readonly isProvisional?: true;
}

type Sink = Pick<DraftFile, 'write' | 'close'> & { commit(): void };

const modeOf = ({ isPublic }: OutputOptions): number => (isPublic ? 0o666 : 0o600);

const jsonText = (value: unknown): string => `${JSON.stringify(value, undefined, 2)}\n`;

/** A stream cannot be replaced, so it receives the parts directly. */
function streamSink(path: string, { output }: OutputOptions): Sink {
  const nothing = (): void => undefined;
  if (isStandardOutput(path)) return { write: (part) => output.data(part), commit: nothing, close: nothing };
  const descriptor = openSync(path, isDescriptorPath(path) ? 'a' : 'w');
  return { write: (part) => writeFileSync(descriptor, part), commit: nothing, close: () => closeSync(descriptor) };
}

/** Opens the stream only at the commit, because closing a named pipe would end its reader's input. */
function delayedSink(path: string, options: OutputOptions): Sink {
  const parts: (string | Uint8Array)[] = [];
  let sink: Sink | undefined;
  return {
    write: (part) => void parts.push(part),
    commit() {
      sink = streamSink(path, options);
      for (const part of parts) sink.write(part);
    },
    close: () => sink?.close(),
  };
}

/** A service that could read the earlier file can read the new one, as far as this user may give files away. */
function copyAccess(earlier: Stats, file: string): void {
  unlessThrown(() => chownSync(file, -1, earlier.gid));
  unlessThrown(() => chmodSync(file, earlier.mode & 0o777));
  unlessThrown(() => chownSync(file, earlier.uid, -1));
}

function fileSink(target: string, options: OutputOptions): Sink {
  const { output, supersedes, isPrivate } = options;
  const earlier = isPrivate ? undefined : statSync(target, { throwIfNoEntry: false });
  const mayWriteInPlace = earlier !== undefined;
  const onKept = (kept: string): void =>
    output.warning(`${target} had content that the new file lacks, so the earlier file is kept as ${kept}.`);
  const sinkOf = (draft: DraftFile, replace: (replacement: Replacement) => void): Sink => ({
    write: (part) => draft.write(part),
    commit: () => draft.commit((from) => replace({ draft: from, target, supersedes, mayWriteInPlace, onKept })),
    close: () => draft.close(),
  });
  try {
    return sinkOf(new DraftFile(target, earlier === undefined ? { mode: modeOf(options) } : {}), (replacement) => {
      if (earlier !== undefined) copyAccess(earlier, replacement.draft);
      replaceByRename(replacement);
    });
  } catch (thrown) {
    if (!mayWriteInPlace || !isNameFixed(thrown)) throw thrown;
    return sinkOf(new DraftFile(join(tmpdir(), 'concordat-output')), replaceInPlace);
  }
}

/**
 * A file that the user has named for a command's output (Spec §20.13). It gets its name only when it is complete. An
 * earlier file is deleted only if it is empty, identical or superseded, and is otherwise kept under another name. The
 * constructor and the methods throw a CliError on failure.
 */
export class OutputFile implements Disposable {
  private readonly sink: Sink;

  constructor(
    private readonly path: string,
    options: OutputOptions,
  ) {
    const target = targetOf(path);
    const streamSinkOf = options.isProvisional ? delayedSink : streamSink;
    this.sink = writing(path, () => (target === undefined ? streamSinkOf(path, options) : fileSink(target, options)));
  }

  write(part: string | Uint8Array): void {
    writing(this.path, () => this.sink.write(part));
  }

  commit(): void {
    writing(this.path, () => this.sink.commit());
  }

  /** Discards the output unless it was committed. */
  [Symbol.dispose](): void {
    writing(this.path, () => this.sink.close());
  }
}

/** Writes a whole OutputFile. */
export function writeOutput(path: string, content: string | Uint8Array, options: OutputOptions): void {
  using file = new OutputFile(path, options);
  file.write(content);
  file.commit();
}

/** Writes a value as an OutputFile of indented JSON. */
export const writeJsonOutput = (path: string, value: unknown, options: OutputOptions): void =>
  writeOutput(path, jsonText(value), options);

/** Writes a value as indented JSON to a stream, or to a file that must not exist yet. Throws a CliError on failure. */
export function createJsonOutput(path: string, value: unknown, options: OutputOptions): void {
  const create = (): boolean => {
    const draft = new DraftFile(path, { mode: modeOf(options) });
    let claimed: string | undefined;
    try {
      draft.write(jsonText(value));
      draft.commit((from) => {
        claimed = claim(from, path);
      });
    } finally {
      draft.close();
    }
    return claimed !== undefined;
  };
  if (isOutputStream(path)) writeJsonOutput(path, value, options);
  else if (existsSync(path) || !writing(path, create)) throw usageError(`${path} already exists: choose another file.`);
}

/** In a read-only directory, no earlier content can be kept, so only an empty file can be written. */
function probe(target: string): void {
  try {
    new DraftFile(target).close();
  } catch (thrown) {
    if (statSync(target, { throwIfNoEntry: false })?.size !== 0) throw thrown;
    accessSync(target, constants.W_OK);
  }
}

/**
 * Throws a CliError if new content cannot be written to `path`. A command calls this function before it does anything
 * that cannot be repeated.
 */
export function checkOutput(path: string): void {
  if (isStandardOutput(path)) return;
  const target = targetOf(path);
  // Opening a pipe would wait for its reader, and closing it would end that reader's input.
  writing(path, () => (target === undefined ? accessSync(path, constants.W_OK) : probe(target)));
}
