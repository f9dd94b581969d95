import { verdictOf } from '@concordat/client/internal';
import { CertificateError, type DecisionRefusal } from '@concordat/client/verify';
import { nativeHash } from '@concordat/crypto';
import { type Genesis, swarmId } from '@concordat/protocol';
import { readSnapshot, type Snapshot, type SnapshotSource, type SnapshotTrust } from '@concordat/recovery';
import {
  cellText,
  CliError,
  EXIT,
  type ExitCode,
  isInputStream,
  readBytes,
  renderFields,
  systemCode,
  usageError,
} from '@concordat/tooling';
import { type Session } from '../session';
import { describeRefusal } from '../verification/verification';

/** Returns the inputs with which only snapshots of this swarm are valid. */
export const trustIn = (genesis: Genesis, bounds: Omit<SnapshotTrust, 'swarmId'>): SnapshotTrust => ({
  ...bounds,
  swarmId: swarmId(nativeHash, genesis),
});

/** Converts a failed verification or file access into a CliError. `source` is a file or a member's address. */
export function snapshotError(source: string, thrown: unknown): unknown {
  if (thrown instanceof CertificateError)
    return new CliError(EXIT.no, 'SNAPSHOT_REFUSED', `the snapshot ${source} is invalid: ${cellText(thrown.message)}.`);
  const code = thrown instanceof CliError ? undefined : systemCode(thrown);
  return code === undefined ? thrown : usageError(`cannot access the snapshot ${source} (${code}).`, { cause: thrown });
}

/** Runs `use`, which works on a snapshot file. Throws a CliError if the file is invalid or cannot be accessed. */
export function onSnapshot<T>(file: string, use: () => T): T {
  try {
    return use();
  } catch (thrown) {
    throw snapshotError(file, thrown);
  }
}

/** A pipe is read into memory, because a command may need its content twice. Throws a CliError on failure. */
export const snapshotIn = (file: string): SnapshotSource => (isInputStream(file) ? readBytes(file, 'file') : file);

/** Verifies a snapshot file offline. Throws a CliError if it cannot be read. */
export const checkSnapshot = (file: string, trust: SnapshotTrust): Snapshot | DecisionRefusal =>
  onSnapshot(file, () => verdictOf(() => readSnapshot(snapshotIn(file), trust)));

/** Returns a snapshot's last sequence and its log time, for messages. */
export const endOf = ({ sequence, logTime }: Snapshot): string =>
  `sequence ${sequence}${logTime === 0 ? '' : ` (${new Date(logTime).toISOString()})`}`;

/** Prints the content of a snapshot, or why it is invalid, and returns the matching exit code. */
export function printSnapshot(verdict: Snapshot | DecisionRefusal, { output }: Session): ExitCode {
  if ('reason' in verdict) {
    output.result(verdict, () => describeRefusal('The snapshot', verdict));
    return EXIT.no;
  }
  const { genesis, state, sequence, certified, chain } = verdict;
  const checkpoint = certified?.checkpoint.sequence ?? 0;
  const value = {
    holds: true,
    swarm: genesis.swarm,
    swarm_id: verdict.swarmId,
    epoch: chain.changes.length,
    checkpoint,
    sequence,
    log_time: verdict.logTime,
    revision: state.revision,
    keys: state.usage.keys,
    open_tickets: state.tickets.registry.open.size,
  };
  const fields = renderFields([
    ['swarm', `${value.swarm} (${value.swarm_id})`],
    ['epoch', value.epoch],
    ['starts with', certified === null ? 'the genesis' : `the checkpoint at sequence ${checkpoint}`],
    ['ends with', endOf(verdict)],
    ['revision', value.revision],
    ['keys', value.keys],
    ['open tickets', value.open_tickets],
  ]);
  output.result(value, () => `The snapshot is valid. It does not show whether the swarm decided more.\n${fields}`);
  return EXIT.done;
}
