import { fstatSync, fsyncSync, writeFileSync } from 'node:fs';
import { Socket } from 'node:net';
import { hasSystemCode } from '@concordat/files';
import { CliError, EXIT, messageOf, systemCode } from '@concordat/tooling';

const DESCRIPTOR = 1;

/**
 * Makes an output stream blocking again. Node.js sets pipes to non-blocking, and every other process that writes to the
 * pipe shares that flag.
 */
export function keepBlocking(stream: NodeJS.WriteStream): void {
  (stream as { _handle?: { setBlocking?: (isBlocking: boolean) => void } })._handle?.setBlocking?.(true);
}

/**
 * Writes everything that the command prints to standard output, and records whether all of it arrived (Spec §20.13).
 * Nothing is written after a failure, so the output never has a hole.
 */
export class StandardOutput {
  private readonly ending = new AbortController();
  /** Aborts when a write has failed, or the reader has exited. */
  readonly closed = this.ending.signal;
  private failure: CliError | undefined;
  private lastWrite: Promise<unknown> | undefined;
  private hasData = false;

  constructor() {
    process.stdout.on('error', (error) => this.close(error));
  }

  /** Never throws, because listeners print too. `finish` reports a failure. */
  write(part: string | Uint8Array): void {
    if (this.closed.aborted || part.length === 0) return;
    const { stdout } = process;
    try {
      // For a file or a device, the stream of Node.js ignores that the system accepted only a part.
      if (!((stdout as unknown) instanceof Socket)) writeFileSync(DESCRIPTOR, part);
      else this.lastWrite = new Promise((resolve) => stdout.write(part, resolve));
      if (stdout.errored !== null) throw stdout.errored;
    } catch (thrown) {
      this.close(thrown);
    }
  }

  /** Writes a part of a data file, which may be too large to wait in memory for its reader. Throws a CliError. */
  writeData(part: string | Uint8Array): void {
    if (!this.hasData) keepBlocking(process.stdout);
    this.hasData = true;
    this.write(part);
    this.throwFailure();
  }

  /** Waits until the system has accepted all output. Rejects with a CliError if it has not. */
  async finish(): Promise<void> {
    const error = await this.lastWrite;
    if (error instanceof Error) this.close(error);
    try {
      // A network file system reports a full disk only now.
      if (this.hasData && fstatSync(DESCRIPTOR).isFile()) fsyncSync(DESCRIPTOR);
    } catch (thrown) {
      if (!hasSystemCode(thrown, 'EINVAL', 'ENOTSUP')) this.close(thrown);
    }
    this.throwFailure();
  }

  private throwFailure(): void {
    if (this.failure !== undefined) throw this.failure;
  }

  private close(cause: unknown): void {
    if (this.closed.aborted) return;
    // A reader that has exited, such as `head`, has all the output that it wants.
    if (!hasSystemCode(cause, 'EPIPE', 'ECONNRESET')) {
      const message = `standard output cannot be written (${systemCode(cause) ?? messageOf(cause)}), so the output is incomplete. Any change that the command has made remains.`;
      this.failure = new CliError(EXIT.usage, 'CANNOT_WRITE', message, { cause });
    }
    this.ending.abort();
  }
}
