import { join } from 'node:path';
import { replaceFile } from '@concordat/files';
import { type Genesis, type Predecessor, PREDECESSOR_SNAPSHOT } from '@concordat/protocol';
import { usageError } from './errors';
import { readBytes } from './input-file';
import { isInputStream } from './input-stream';
import { fileStep } from './output-file';

/** The snapshot from which a new swarm starts. Both fields are absent for a swarm that starts empty. */
export interface SnapshotStart {
  /** The path of the verified snapshot file. */
  readonly fromSnapshot?: string | undefined;
  readonly predecessor?: Predecessor | undefined;
}

/** Throws a CliError if a snapshot is requested, but the existing swarm in `folder` did not start from it. */
export function checkSnapshotStart(folder: string, asked: SnapshotStart, { predecessor }: Genesis, way: string): void {
  if (asked.predecessor === undefined) return;
  if (predecessor?.swarmId !== asked.predecessor.swarmId || predecessor.sequence !== asked.predecessor.sequence)
    throw usageError(`${folder} contains a swarm that did not start from ${String(asked.fromSnapshot)}: ${way}.`);
}

/** Copies the snapshot into the directory of the genesis, where members look for it. Throws a CliError on failure. */
export function keepSnapshot(folder: string, { fromSnapshot }: SnapshotStart): void {
  if (fromSnapshot === undefined) return;
  fileStep(`${fromSnapshot} cannot be copied to ${folder}`, () =>
    replaceFile(
      join(folder, PREDECESSOR_SNAPSHOT),
      isInputStream(fromSnapshot) ? readBytes(fromSnapshot, 'snapshot') : { copyOf: fromSnapshot },
    ),
  );
}
