import { inSignedOrder, withoutControls, type CliError, type Progress, type Reporter } from '@concordat/tooling';
import { jsonLine } from './json-line';
import { startSpinner } from './spinner';

/** The CLI's environment and output streams. Tests substitute their own. */
export interface Surroundings {
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Writes to standard output. */
  readonly out: (text: string) => void;
  /** Writes a part of a data file to standard output. Throws a CliError on failure. */
  readonly outData?: (part: string | Uint8Array) => void;
  /** Waits for all writes to standard output. Rejects with a CliError if one has failed. */
  readonly finishOut?: () => Promise<void>;
  /** Writes to standard error. */
  readonly err: (text: string) => void;
  /** True when standard error is a terminal. */
  readonly interactive: boolean;
  /** True when standard output is a terminal. Control characters in stored values must then be escaped. */
  readonly outIsTerminal?: boolean;
  /** The width of the terminal, also if standard output goes to a pager. */
  readonly columns?: number | undefined;
  /** Asks the user a yes-or-no question. Absent unless standard input and standard error are terminals. */
  readonly confirm?: ((question: string) => Promise<boolean>) | undefined;
  /** Aborts when the reader of standard output has closed it, or a write has failed. */
  readonly outClosed?: AbortSignal;
  /** Sends the client library's warnings to `print`, in place of the format of Node.js. */
  readonly redirectWarnings?: (print: (message: string) => void) => void;
}

/** Prints a command's output: results to standard output, and everything else to standard error. */
export class Output implements Reporter {
  /** After `reserveForData`, its `out` writes to standard error. */
  surroundings: Surroundings;

  constructor(
    private readonly original: Surroundings,
    /** True for `--json`, which prints one JSON value per line. */
    readonly json: boolean,
  ) {
    this.surroundings = original;
  }

  /** Leaves standard output to a data file. From now on, results go to standard error too (Spec §20.13). */
  reserveForData(): void {
    const { original } = this;
    this.surroundings = { ...original, out: original.err, outIsTerminal: original.interactive };
  }

  /** Writes a part of a data file to standard output. A terminal gets it escaped. Throws a CliError on failure. */
  data(part: string | Uint8Array): void {
    const { out, outData, outIsTerminal } = this.original;
    const text = (): string => Buffer.from(part).toString();
    this.reserveForData();
    if (outIsTerminal === true) out(inSignedOrder(text()).replace(/[^\n\t]+/g, withoutControls));
    else if (outData === undefined) out(text());
    else outData(part);
  }

  /** Prints the command's result: `value` with `--json`, otherwise the text from `human`. */
  result(value: unknown, human: () => string): void {
    this.surroundings.out(`${this.json ? this.displayed(jsonLine(value)) : human()}\n`);
  }

  /**
   * Prepares JSON for standard output. For a terminal, escapes the characters that could reorder the displayed text;
   * for a pipe, changes nothing.
   */
  displayed(json: string): string {
    return this.surroundings.outIsTerminal === true ? inSignedOrder(json) : json;
  }

  /** Prints an event to standard error while the command runs. */
  event(value: unknown, human: string): void {
    this.surroundings.err(`${this.json ? inSignedOrder(JSON.stringify(value)) : human}\n`);
  }

  /** Prints a warning to standard error. */
  warning(message: string): void {
    this.event({ event: 'warning', message }, `warning: ${message}`);
  }

  /** Prints the error that made the command fail. */
  failure({ code, message, details }: Pick<CliError, 'code' | 'message'> & Partial<CliError>): void {
    const error = { code, message, details: details?.fields };
    const lines = [`concordat: ${message}`, ...(details?.lines ?? [])];
    // Scripts may compare the text, so only a terminal gets this line. A server can send any text as its code.
    if (this.surroundings.interactive && code !== 'USAGE' && /^\w{1,64}$/.test(code))
      lines.push(`error code: ${code} (see "Error codes" in the manual)`);
    const text = lines.join('\n    ');
    this.surroundings.err(`${this.json ? inSignedOrder(JSON.stringify({ error })) : text}\n`);
  }

  /** Starts a progress indicator: a spinner on a terminal, plain lines elsewhere, and nothing with `--json`. */
  progress(text: string): Progress {
    if (this.json) return { update: () => undefined, succeed: () => undefined, stop: () => undefined };
    const print = (line: string): void => this.surroundings.err(`${line}\n`);
    // On a terminal with zero width (`script`, some containers), the spinner would clear lines forever.
    if (this.surroundings.interactive && process.stderr.columns > 0) return startSpinner(text, print);
    print(text);
    return { update: () => undefined, succeed: print, stop: () => undefined };
  }
}
