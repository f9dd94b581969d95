import { isDeepStrictEqual } from 'node:util';
import { nativeHash } from '@concordat/crypto';
import { swarmId } from '@concordat/protocol';
import { failureMessage, validateRequest, type ChangeDraft, type SwarmIdentity } from '@concordat/shared-state';
import {
  cellText,
  isInputStream,
  readGenesisFile,
  readJson,
  shellWord,
  STANDARD_STREAM,
  usageError,
} from '@concordat/tooling';
import { type Output } from '../output/output';
import { createJsonOutput, writeJsonOutput } from '../output/output-file';
import { isOutputStream } from '../output/output-target';

const FORMAT = 'concordat.change.v1';
const FILE_BYTES_MAX = 4 * 1024 * 1024;

/** An approval or a withdrawal, without its signature. */
export type UnsignedRequest =
  | ({ readonly op: 'approve_change' } & ChangeDraft)
  | { readonly op: 'withdraw_change'; readonly id: string; readonly revision: number };

/** The content of the file that offline keys sign (Spec §16.8). */
export interface ChangeFile {
  readonly request: UnsignedRequest;
  readonly signatures: readonly { readonly key: string; readonly signature: string }[];
}

/** Returns the swarm that a genesis file defines. */
export const swarmOf = (genesisFile: string): SwarmIdentity => ({
  hash: nativeHash,
  swarmId: swarmId(nativeHash, readGenesisFile(genesisFile)),
});

const toJson = (swarm: SwarmIdentity, content: ChangeFile): object => ({
  format: FORMAT,
  swarm_id: swarm.swarmId,
  ...content,
});

/**
 * Replaces a change file that was read as `before`. If another signer has changed it since, that version is kept. The new
 * version of a stream goes to standard output.
 */
export function replaceChangeFile(
  path: string,
  swarm: SwarmIdentity,
  { before, after }: Readonly<Record<'before' | 'after', ChangeFile>>,
  output: Output,
): void {
  const supersedes = (earlier: string): boolean => isDeepStrictEqual(readChangeFile(earlier, swarm), before);
  writeJsonOutput(isInputStream(path) ? STANDARD_STREAM : path, toJson(swarm, after), {
    output,
    supersedes,
    isPrivate: true,
  });
}

/** Writes a new file for an offline key, and returns the text that names the next steps. Throws a CliError on failure. */
export function createChangeFile(path: string, genesisFile: string, request: UnsignedRequest, output: Output): string {
  createJsonOutput(path, toJson(swarmOf(genesisFile), { request, signatures: [] }), { output });
  const isStream = isOutputStream(path);
  const file = isStream ? 'FILE' : shellWord(path);
  return `Wrote ${isStream ? 'the change file' : path}. Run \`concordat operator change sign ${file}\` where the key is, and then \`concordat operator change submit ${file}\`.`;
}

/** Reads and validates a change file of the given swarm. Throws a CliError on failure. */
export function readChangeFile(path: string, swarm: SwarmIdentity): ChangeFile {
  const json = Object(readJson(path, 'change file', FILE_BYTES_MAX)) as Readonly<Record<string, unknown>>;
  if (json['format'] !== FORMAT) throw usageError(`${path} is not a change file: create one with the option --out.`);
  const { swarm_id: id, request, signatures } = json;
  if (id !== swarm.swarmId)
    throw usageError(`${path} is for the swarm ${cellText(id)}, but the genesis defines ${swarm.swarmId}.`);
  const fields = Object(request) as { readonly op?: unknown };
  if ((fields.op !== 'approve_change' && fields.op !== 'withdraw_change') || !Array.isArray(signatures))
    throw usageError(`${path} is damaged: it must have an approval or a withdrawal, and a list of signatures.`);
  // Take only these two fields, so that an entry of the list cannot replace a part of the request.
  const signed = signatures.map((each: unknown) => {
    const { key, signature } = Object(each) as ChangeFile['signatures'][number];
    return { key, signature };
  });
  for (const each of [{ key: '-', signature: '-' }, ...signed]) {
    const failure = validateRequest({ ...fields, ...each });
    if (failure !== undefined) throw usageError(`${path} is damaged: ${failureMessage(failure)}.`);
  }
  return { request: request as UnsignedRequest, signatures: signed };
}
