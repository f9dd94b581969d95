import { chmodSync, chownSync, realpathSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { type MemberEndpoint, type SuccessionProof } from '@concordat/client';
import { checkGenesis, type NamedContext, parsePin } from '@concordat/client/internal';
import { type Genesis, genesisToJson, toBase64Url, tryParseJson } from '@concordat/protocol';
import { memberAddressOf, readPublicFile } from '@concordat/provisioning';
import {
  CliError,
  EXIT,
  genesisText,
  readText,
  replaceFile,
  resolving,
  type SwarmContext,
  usageError,
  writeContextFile,
} from '@concordat/tooling';
import { pinOf } from '../arguments/epoch-pin';
import { ignoreKeyFile } from '../output/ignored-key';
import { type Session } from '../session';
import { type KnownEpochOptions, knownChains, pinsOf, successionVerdict } from '../verification/succession-check';
import { changeContexts } from './context-changes';
import { isPortable, type KeepFile, withCopies } from './context-copies';
import { ContextStore } from './context-store';

/** The inputs of `concordat context follow`. */
export interface FollowOptions extends KnownEpochOptions {
  readonly succession: string;
  /** The public files of the successor's parties. */
  readonly parties: readonly string[];
  /** A context of the successor that supplies the addresses. */
  readonly from?: string;
}

const PUBLIC_MODE = 0o644;

async function verified(old: NamedContext, options: FollowOptions, session: Session): Promise<SuccessionProof> {
  const genesis = resolving(() => checkGenesis(old));
  const text = readText(options.succession, 'succession');
  const claimed = (tryParseJson(text) as { readonly successor?: unknown } | null | undefined)?.successor;
  if (isDeepStrictEqual(claimed, genesisToJson(genesis)))
    throw new CliError(
      EXIT.no,
      'ALREADY_APPLIED',
      `nothing changed: the context ${old.name} already uses swarm ${genesis.swarm}, the successor in ${options.succession}.`,
    );
  const pin = pinOf(options, session) ?? parsePin(old.pinEpoch ?? '');
  const pins = pinsOf(await knownChains(genesis, options, session), genesis, pin);
  if (pins.length === 0)
    throw usageError(
      "pass the old swarm's last epoch with --pin-epoch or --epochs, because the operators of an earlier epoch could also sign a succession.",
    );
  const verdict = successionVerdict(text, genesis, pins, options.maxEpochAge);
  if (verdict.holds) return verdict;
  throw new CliError(
    EXIT.no,
    'SUCCESSION_REFUSED',
    `${options.succession} is not a valid succession of swarm ${genesis.swarm}, which the context ${old.name} uses now: ${verdict.reason}.`,
  );
}

/** In a public file, the member's key signs for the party's authority, and that authority signs the address. */
function membersIn(files: readonly string[], { swarm, table }: Genesis): MemberEndpoint[] {
  const members = files.map((file) => {
    const { party } = readPublicFile(file);
    const listed = table.members.find(({ nodeId }) => nodeId === party.name);
    if (listed === undefined || toBase64Url(listed.publicKey) !== party.member.public_key)
      throw usageError(`${file} does not describe a member of swarm ${swarm}: use the files that founded that swarm.`);
    const member = memberAddressOf(party);
    if (member === undefined) throw usageError(`${file} has no API port: ask ${party.name} for its current file.`);
    return member;
  });
  return table.members.map(({ nodeId }) => {
    const member = members.find((each) => each.nodeId === nodeId);
    if (member === undefined) throw usageError(`the public file of ${nodeId} is missing: pass those of all parties.`);
    return member;
  });
}

/** Returns the successor's addresses and their credentials. `keep` stores a public file, and returns its path. */
function addressesOf(
  old: NamedContext,
  { successor, successor_id: id }: SuccessionProof,
  { parties, source }: { readonly parties: readonly string[]; readonly source: NamedContext | undefined },
  keep: KeepFile,
): Omit<SwarmContext, 'swarmId' | 'genesis'> {
  const own = old.members?.[0]?.nodeId;
  if (source !== undefined) {
    if (source.swarmId !== id) throw usageError(`the context ${source.name} is not one of swarm ${successor.swarm}.`);
    if (own !== undefined && source.members === undefined)
      throw usageError(`the context ${source.name} lists no members: get one from \`concordat client refresh\`.`);
    return source;
  }
  if (parties.length === 0) {
    if (own === undefined && (old.ca ?? old.natsCa) === undefined) return old;
    throw usageError(
      "the successor has its own certificate authorities: pass its parties' public files, or one of its contexts with --from.",
    );
  }
  if (own === undefined)
    throw usageError(
      `the context ${old.name} has no admitted key, and a successor inherits no tokens: get a new grant, and pass it with --from.`,
    );
  const members = membersIn(parties, successor)
    .sort((a, b) => Number(b.nodeId === own) - Number(a.nodeId === own))
    .map(({ nodeId, url, ca }) => ({ nodeId, url, ca: ca && keep(`${nodeId}.pem`, ca) }));
  return { servers: [], members };
}

/** Replaces a context file. A service that could read the old file can read the new one. */
function rewrite(file: string, context: SwarmContext): void {
  const { mode, uid, gid } = statSync(file);
  writeContextFile(file, context);
  chmodSync(file, mode);
  if (process.geteuid?.() === 0) chownSync(file, uid, gid);
}

/**
 * Verifies a succession against a context's genesis, and points the context at the successor. The client keeps its keys.
 * Only the context file is replaced, so an interruption leaves the old context intact. Rejects with a CliError.
 */
export async function followSuccessor(
  selector: string,
  options: FollowOptions,
  session: Session,
): Promise<SuccessionProof> {
  const { from, parties } = options;
  if (from !== undefined && parties.length > 0) throw usageError('pass either public files or --from, not both.');
  const store = new ContextStore(session.env);
  const old = store.read(selector);
  if (old.localFolder !== undefined) throw usageError(`${old.name} is a local swarm: select a context file.`);
  const proof = await verified(old, options, session);
  const file = realpathSync(old.file);
  const keep: KeepFile = (name, text, mode = PUBLIC_MODE) => {
    const path = join(dirname(file), `${proof.successor_id.slice(0, 16)}.${name}`);
    replaceFile(path, text);
    chmodSync(path, mode);
    if (mode !== PUBLIC_MODE) ignoreKeyFile(path, session.output);
    return path;
  };
  await changeContexts(dirname(file), () => {
    if (!isDeepStrictEqual(store.read(selector), old))
      throw new CliError(EXIT.no, 'BUSY', `another command has changed the context ${old.name}: try again.`);
    const addresses = addressesOf(old, proof, { parties, source: from === undefined ? from : store.read(from) }, keep);
    const next: SwarmContext = {
      ...addresses,
      swarmId: proof.successor_id,
      genesis: keep('genesis.json', genesisText(proof.successor)),
      // Policies and ticket keys refer to the client's id.
      key: old.key,
      accessKey: old.members === undefined ? (addresses.accessKey ?? addresses.key) : old.accessKey,
      // The successor counts its epochs from 0.
      pinEpoch: undefined,
    };
    // An operator's key may be offline, and must not reach an agent's directory.
    const kept = [old.key, old.accessKey, next.operatorKey];
    rewrite(file, from !== undefined && isPortable(file, old) ? withCopies(next, dirname(file), kept, keep) : next);
  });
  return proof;
}
