import { randomBytes } from 'node:crypto';
import { accessSync, constants, existsSync, mkdirSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { replaceFile } from '@concordat/files';
import { type Digest, toBase64Url } from '@concordat/protocol';
import { GROUP_HEADER_BYTES } from '@concordat/records';
import { z } from 'zod';

/** Thrown if a member must not start with a data directory. */
export class VotingStateError extends Error {
  override readonly name = 'VotingStateError';
}

/** A public key and the path of its key file. */
export interface KeyLocation {
  readonly publicKey: Uint8Array;
  readonly file: string;
}

/** A member's identity, and the data directory that stores its votes. */
export interface VotingIdentity {
  readonly swarmId: Digest;
  readonly nodeId: string;
  readonly key: KeyLocation;
  readonly dataDir: string;
}

const label = z.strictObject({
  format: z.literal('concordat.voting-state.v1'),
  swarm_id: z.string(),
  node_id: z.string(),
  /** The key with which the directory was created. */
  public_key: z.string(),
  /** The keys to which the member has rotated since then. */
  further_keys: z.array(z.string()).optional(),
  /**
   * A random id, generated when the data directory was created. The label's copy next to the key file contains the same
   * id, which ties the signing key to this directory.
   */
  folder: z.string(),
  /** If set, the reason why no member may vote from this directory any more. */
  renounced: z.string().optional(),
});
type Label = z.infer<typeof label>;

const LABEL_FILE = 'member.json';

/**
 * Reads a label: the file that ties a signing key to a data directory. Each label is stored twice. `twin` is the path
 * of the other copy, which error messages suggest as a replacement for a damaged file.
 */
function readLabel(path: string, twin: string): Label | undefined {
  if (!existsSync(path)) return undefined;
  const advice = `If this key last ran with this same data directory, replace the file with a copy of ${twin}`;
  let value: unknown;
  try {
    value = JSON.parse(readFileSync(path, 'utf8'));
  } catch (cause) {
    throw new VotingStateError(`${path} cannot be read: ${(cause as Error).message}. ${advice}`, { cause });
  }
  const { success, data } = label.safeParse(value);
  if (!success) throw new VotingStateError(`${path} is damaged. ${advice}`);
  return data;
}

const twinOf = (keyFile: string): string => `${keyFile}.voting-state`;

function writeLabel(path: string, value: Label): void {
  replaceFile(path, `${JSON.stringify(value, undefined, 2)}\n`, { temporary: `${path}.tmp` });
}

const keysOf = ({ public_key: first, further_keys: further = [] }: Label): readonly string[] => [first, ...further];

/**
 * Returns whether the data directory contains any votes. A vote log that has only a header does not count, because
 * earlier releases of Concordat replaced a lost vote log with an empty one.
 */
const holdsVotes = (dataDir: string): boolean =>
  existsSync(dataDir) &&
  readdirSync(dataDir).some(
    (name) => /^votes-[0-9]+\.log$/.test(name) && statSync(join(dataDir, name)).size > GROUP_HEADER_BYTES,
  );

function refuseRenounced({ node_id: nodeId, renounced }: Label, dataDir: string): void {
  if (renounced !== undefined)
    throw new VotingStateError(
      `${nodeId} must no longer vote from ${dataDir}: ${renounced}. Give the member a new key and an empty data directory`,
    );
}

/**
 * Reads the copy of the data directory's label that is stored next to a key file. Returns undefined if the key has
 * never been used. Throws a VotingStateError if the copy names another data directory, or records that voting from the
 * directory is forbidden.
 */
function readCopy(file: string, nodeId: string, dataDir: string, inFolder: Label | undefined): Label | undefined {
  const copy = readLabel(twinOf(file), join(dataDir, LABEL_FILE));
  if (copy !== undefined) refuseRenounced(copy, dataDir);
  if (copy === undefined || copy.folder === inFolder?.folder) return copy;
  // Suggest restoring the label only if the directory still contains votes. If the votes are lost, a restored label
  // would let the member start and contradict its earlier votes.
  const advice = holdsVotes(dataDir)
    ? `. If only ${join(dataDir, LABEL_FILE)} is lost, replace it with a copy of ${twinOf(file)}`
    : '; in a local swarm, run `concordat member replace-node`';
  throw new VotingStateError(
    `the key of ${nodeId} has run before, but ${dataDir} does not contain its voting state: use the key's original data directory, not an older copy, or give the member a new key and an empty data directory${advice}`,
  );
}

/**
 * Binds a member's signing keys to the one data directory that contains its votes (Spec §6). With an empty or different
 * directory, the member could contradict its earlier votes.
 *
 * The directory contains a label file. A copy of the label is stored next to each key, as `<key file>.voting-state`. A
 * key that has such a copy can be used only with the directory that the copy names. The copy is written after the
 * directory is durable and before the first vote. A new key can be added to the directory only while the member runs
 * with a key that the label already lists.
 */
export class VotingState {
  /** The paths of the signing keys that were added for a key rotation. */
  private readonly adopted = new Set<string>();

  private constructor(
    private readonly dataDir: string,
    private readonly keyFile: string,
    private own: Label,
    /**
     * True if a member has run with this signing key before. The member must then not start without its vote log,
     * because it could contradict its earlier votes.
     */
    readonly hasRun: boolean,
  ) {}

  /**
   * Checks that the key and the data directory belong together, and labels a new directory. Throws a VotingStateError.
   */
  static check({ swarmId, nodeId, key, dataDir }: VotingIdentity): VotingState {
    const folderFile = join(dataDir, LABEL_FILE);
    const identity = { swarm_id: swarmId, node_id: nodeId, public_key: toBase64Url(key.publicKey) };
    const inFolder = readLabel(folderFile, twinOf(key.file));
    const refuse = (field: string, value: string): never => {
      throw new VotingStateError(`data directory ${dataDir} belongs to another member: its ${field} is ${value}`);
    };
    if (inFolder !== undefined) {
      if (inFolder.swarm_id !== swarmId)
        refuse(
          'swarm_id',
          `${inFolder.swarm_id}, but GENESIS_FILE has ${swarmId}. Start the member with the genesis of that directory, or see "Another genesis" in the operator's manual`,
        );
      if (inFolder.node_id !== nodeId) refuse('node_id', inFolder.node_id);
      if (!keysOf(inFolder).includes(identity.public_key)) refuse('public_key', keysOf(inFolder).join(' or '));
    }
    const copy = readCopy(key.file, nodeId, dataDir, inFolder);
    if (inFolder !== undefined) {
      // The directory's label may forbid voting while the copy next to the key does not, if the process crashed between
      // the two writes. Update the copy, so that restoring the label from the copy cannot lift the ban.
      if (inFolder.renounced !== undefined) writeLabel(twinOf(key.file), inFolder);
      refuseRenounced(inFolder, dataDir);
    }
    const own = inFolder ?? {
      format: 'concordat.voting-state.v1',
      ...identity,
      folder: randomBytes(16).toString('hex'),
    };
    if (inFolder === undefined) {
      mkdirSync(dataDir, { recursive: true, mode: 0o700 });
      writeLabel(folderFile, own);
    }
    return new VotingState(dataDir, key.file, own, copy !== undefined);
  }

  /**
   * Writes the copy of the label next to the key. Call this after the directory is open and before anything is signed.
   * If `hasRun` is true, the directory must have been opened with its existing vote log, not with a new one.
   */
  bind(): void {
    if (!this.hasRun) writeLabel(twinOf(this.keyFile), this.own);
  }

  /**
   * Permanently forbids voting from this data directory, because its record of votes is incomplete. `reason` is shown
   * on later attempts to start.
   *
   * The ban is written durably to the label and to its copies next to the keys, because a lost label could be restored
   * from a copy. If a write fails, the remaining files are still written, and the first error is thrown afterwards.
   */
  renounce(reason: string): void {
    this.own = { ...this.own, renounced: reason };
    const failures: unknown[] = [];
    for (const path of [join(this.dataDir, LABEL_FILE), ...[this.keyFile, ...this.adopted].map(twinOf)]) {
      try {
        writeLabel(path, this.own);
      } catch (error) {
        failures.push(error);
      }
    }
    if (failures.length > 0) throw failures[0];
  }

  /** Throws if `adopt` would fail for the key in this file. Changes nothing. */
  checkAdoptable(file: string): void {
    if (readCopy(file, this.own.node_id, this.dataDir, this.own) === undefined)
      accessSync(dirname(file), constants.W_OK);
  }

  /**
   * Binds an additional key of this member to the directory. Call this after `bind` and before the key signs anything.
   * Throws a VotingStateError if the key has run with another directory.
   */
  adopt({ publicKey, file }: KeyLocation): void {
    const { own, dataDir } = this;
    const copy = readCopy(file, own.node_id, dataDir, own);
    const key = toBase64Url(publicKey);
    if (!keysOf(own).includes(key)) {
      this.own = { ...own, further_keys: [...(own.further_keys ?? []), key] };
      writeLabel(join(dataDir, LABEL_FILE), this.own);
    }
    // Write the copy next to the key last. After a crash, a key that has a copy is then always listed in the
    // directory's label.
    if (copy === undefined) writeLabel(twinOf(file), this.own);
    this.adopted.add(file);
  }
}
