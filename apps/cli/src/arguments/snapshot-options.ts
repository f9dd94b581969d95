import { type Genesis } from '@concordat/protocol';
import { usageError } from '@concordat/tooling';
import { type Command } from 'commander';
import { type Output } from '../output/output';
import { type Session } from '../session';
import type { SnapshotStartOptions } from '../snapshot/found-successor';
import { time } from './time';

/**
 * Adds `--from-snapshot` and `--stopped-at` to a command that creates a genesis. The snapshot is verified before the
 * command's action runs, which then finds `predecessor` among its options. Set `isJoint` if several parties must get
 * the same genesis, so that the time cannot come from the clock.
 */
export const snapshotOptions = (command: Command, session: Session, { isJoint = false } = {}): Command =>
  command
    .option(
      '--from-snapshot <file>',
      'create a successor that starts from this file of `concordat operator snapshot save`',
    )
    .option(
      '--stopped-at <time>',
      `with --from-snapshot: a time after the old swarm's last decision (${isJoint ? 'the same for all parties' : 'default: now'})`,
      time,
    )
    .hook('preAction', async () => {
      const options = command.opts<SnapshotStartOptions>();
      if (options.fromSnapshot === undefined) {
        if (options.stoppedAt !== undefined) throw usageError('--stopped-at requires --from-snapshot.');
        return;
      }
      if (isJoint && options.stoppedAt === undefined)
        throw usageError(
          '--from-snapshot requires --stopped-at: agree with the other parties on a time after the old swarm stopped.',
        );
      const { foundSuccessor } = await import('../snapshot/found-successor');
      command.setOptionValue('predecessor', foundSuccessor(options.fromSnapshot, options, session));
    });

/** Warns if an existing successor was created with another `--stopped-at`. A script may pass the current time in each run. */
export function warnOfOtherStop(
  { stoppedAt }: Pick<SnapshotStartOptions, 'stoppedAt'>,
  { predecessor }: Genesis,
  output: Output,
): void {
  if (stoppedAt === undefined || predecessor === undefined || stoppedAt === predecessor.stoppedAt) return;
  output.warning(
    `--stopped-at has no effect, because the successor exists, and keeps the time ${new Date(predecessor.stoppedAt).toISOString()}. Another time needs a new directory.`,
  );
}
