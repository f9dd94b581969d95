import { type ExitCode } from '@concordat/tooling';
import { type Surroundings } from '../output/output';
import { runCli } from '../program';
import { type Register } from '../session';

/** The output and exit code of a command line. */
export interface Captured {
  readonly exitCode: ExitCode;
  readonly out: string;
  readonly err: string;
}

/** A fake of the CLI's environment and output streams that captures all output. */
export class CapturedSurroundings implements Surroundings {
  readonly interactive = false;
  outText = '';
  errText = '';
  /** Called after each write. */
  onWrite: () => void = () => undefined;

  constructor(readonly env: Surroundings['env'] = {}) {}

  readonly out = (text: string): void => {
    this.outText += text;
    this.onWrite();
  };

  readonly err = (text: string): void => {
    this.errText += text;
    this.onWrite();
  };
}

/** An invalid address, so that a command line without an explicit server never contacts a real one on this machine. */
const UNREACHABLE = { CONCORDAT_URL: 'no address' };

/** Runs one command line. */
export async function run(
  args: readonly string[],
  env: Surroundings['env'] = {},
  commands?: readonly Register[],
): Promise<Captured> {
  const surroundings = new CapturedSurroundings({ ...UNREACHABLE, ...env });
  const exitCode = await runCli(args, surroundings, commands);
  return { exitCode, out: surroundings.outText, err: surroundings.errText };
}

/** Appends `overrides` to a command line, and removes each `--option VALUE` of that line that they name again. */
export function overriding(line: readonly string[], overrides: readonly string[]): string[] {
  const isNamed = (word = ''): boolean => word.startsWith('--') && overrides.includes(word);
  return [...line.filter((word, index) => !isNamed(word) && !isNamed(line[index - 1])), ...overrides];
}
