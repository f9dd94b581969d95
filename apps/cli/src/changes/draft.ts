import type { OperatorChange } from '@concordat/client';
import type { StateClient } from '@concordat/client/internal';
import { CliError, EXIT } from '@concordat/tooling';
import { type Output } from '../output/output';
import { createChangeFile } from './change-file';

interface DraftOptions {
  readonly genesis: string;
  readonly out: string;
  readonly output: Output;
  readonly timeoutMs: number;
  readonly expiresIn?: number;
}

/** Writes a change to the file of `--out`, and ends the command with exit code 0 before it reports any effect. */
export async function endWithDraft(swarm: StateClient, change: OperatorChange, options: DraftOptions): Promise<never> {
  const draft = await swarm.changes.prepare(change, { timeoutMs: options.timeoutMs, lifeMs: options.expiresIn });
  throw new CliError(
    EXIT.done,
    'WRITTEN',
    createChangeFile(options.out, options.genesis, { op: 'approve_change', ...draft }, options.output),
  );
}
