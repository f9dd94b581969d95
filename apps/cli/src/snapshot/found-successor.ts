import { CertificateError } from '@concordat/client/verify';
import { type Predecessor, PREDECESSOR_SNAPSHOT, type SignatureScheme } from '@concordat/protocol';
import { predecessorOf, readSnapshot, type Snapshot } from '@concordat/recovery';
import { commandLine, type SnapshotStart, usageError } from '@concordat/tooling';
import { type Session } from '../session';
import { endOf, onSnapshot, snapshotIn } from './snapshot-check';

/** The options of a founding command that concern a start from a snapshot. */
export interface SnapshotStartOptions extends SnapshotStart {
  readonly stoppedAt?: number;
  readonly scheme?: SignatureScheme;
}

/** Throws a CliError for a time in the future. A later successor would then start below this swarm's revisions. */
export function checkNotInFuture(stoppedAt: number, { logTime, genesis }: Snapshot): void {
  // After a wrong date, the old swarm's own revisions can already start in the future.
  const earliest = Math.max(logTime, genesis.predecessor?.stoppedAt ?? 0);
  if (stoppedAt <= Math.max(Date.now(), earliest) + genesis.table.logTimeBoundMs) return;
  const time = new Date(stoppedAt).toISOString();
  throw usageError(
    `the old swarm cannot have stopped at ${time}, which is in the future: check --stopped-at and the clock.`,
  );
}

/** Verifies a snapshot, and returns the genesis field of a swarm that starts from it. Throws a CliError on failure. */
export function foundSuccessor(
  file: string,
  options: SnapshotStartOptions,
  { output }: Pick<Session, 'output'>,
): Predecessor {
  const { stoppedAt = Date.now(), scheme = 'ed25519' } = options;
  const snapshot = onSnapshot(file, () => readSnapshot(snapshotIn(file), { maxEpochAge: Infinity }));
  const { signatureScheme } = snapshot.genesis.table;
  if (scheme !== signatureScheme)
    throw usageError(
      `the clients in ${file} have ${signatureScheme} keys: create the successor with --scheme ${signatureScheme}.`,
    );
  checkNotInFuture(stoppedAt, snapshot);
  try {
    const predecessor = predecessorOf(snapshot, stoppedAt);
    const message = warningAbout(snapshot);
    output.event(
      { event: 'from_snapshot', predecessor: snapshot.swarmId, sequence: snapshot.sequence, message },
      message,
    );
    return predecessor;
  } catch (thrown) {
    throw thrown instanceof CertificateError
      ? usageError(`${thrown.message}: check --stopped-at and the clock.`)
      : thrown;
  }
}

const warningAbout = (snapshot: Snapshot): string =>
  [
    `The successor continues swarm ${snapshot.genesis.swarm} (${snapshot.swarmId}) after ${endOf(snapshot)}.`,
    `Each member reads the snapshot from ${PREDECESSOR_SNAPSHOT} next to its genesis, or from SNAPSHOT_FILE.`,
    'warning: tickets first requested after the snapshot can repeat, and later changes are lost.',
    `The successor starts halted. Settle the unsure tickets (${snapshot.state.tickets.registry.open.size}), then run \`${commandLine('ticket', 'resume', '--all')}\` with the successor's --swarm or --context.`,
  ].join('\n');
