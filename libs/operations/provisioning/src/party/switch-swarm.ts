import { existsSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { nativeHash } from '@concordat/crypto';
import { renameFile, syncFolder } from '@concordat/files';
import { CLIENT_CHANGES, GUARDS, isListening } from '@concordat/local-swarm';
import { type Genesis, swarmId } from '@concordat/protocol';
import { GROUP_HEADER_BYTES } from '@concordat/records';
import { measureFolder } from '@concordat/storage';
import {
  CONTEXT_FILE,
  genesisText,
  messageOf,
  readContextFile,
  readJson,
  systemCode,
  usageError,
} from '@concordat/tooling';
import { z } from 'zod';
import { jsonText } from '../files';
import { areVotesSetAside, checkNeverVoted, noteVotes, VOTING_STATE } from './earlier-votes';
import { type PartyFolder } from './party-folder';
import { localSettings } from './party-services';
import { parsed } from './public-file';
import { isRunning } from './running-party';

/** Names the swarm whose files are being moved, so that an interrupted run can be repeated. */
const MOVING = 'abandoned/moving.json';
/** The files that belong to one swarm. The keys do not, because each signature covers the swarm id. */
const SWARM_FILES = [VOTING_STATE, `member/${CLIENT_CHANGES}`, ...['member', ...GUARDS].map((name) => `${name}/data`)];

const label = z.object({ swarm_id: z.string().regex(/^[0-9a-f]{64}$/) });

/** Returns the id of the swarm to which the party's data belongs. */
function currentSwarm(folder: PartyFolder): string | undefined {
  const file = [MOVING, VOTING_STATE].map((name) => folder.path(name)).find((path) => existsSync(path));
  if (file !== undefined) return parsed(label, readJson(file, 'voting state'), file).swarm_id;
  if (!existsSync(folder.path('genesis.json'))) return undefined;
  const id = swarmId(nativeHash, folder.genesis());
  // The genesis of an abandoned swarm can only have been copied here by hand.
  return areVotesSetAside(folder, id) ? readContextFile(folder.path(CONTEXT_FILE)).swarmId : id;
}

async function checkLeaving(folder: PartyFolder, mayAbandon: boolean): Promise<void> {
  const hasRun = existsSync(folder.path(VOTING_STATE));
  const running = await Promise.all((['broker', ...folder.services] as const).map((name) => isRunning(folder, name)));
  if (running.includes(true) || (hasRun && (await isListening(folder.memberUrl()))))
    throw usageError(`the services of ${folder.name} run with another genesis: stop them, and repeat this command.`);
  if (hasRun && folder.services.some((name) => localSettings(folder, name)['DATA_DIR'] !== undefined))
    throw usageError(
      `the data of ${folder.name} cannot be set aside, because a local.env sets DATA_DIR: run \`concordat party init\` in a new directory.`,
    );
  const { decisionFiles } = await measureFolder(folder.path('member', 'data'));
  const hasDecided = decisionFiles.some(({ bytes }) => bytes > GROUP_HEADER_BYTES);
  if (hasDecided && !mayAbandon)
    throw usageError(
      `the member of ${folder.name} has already run and decided requests with another genesis: pass the same files and options as before, or pass --abandon to leave that swarm.`,
    );
}

function move(folder: PartyFolder, id: string, from: string, to: string): void {
  folder.files.write(folder.path(MOVING), jsonText({ swarm_id: id }));
  // Without a genesis, the member cannot start while its votes are missing.
  rmSync(folder.path('genesis.json'), { force: true });
  syncFolder(folder.dir);
  for (const name of SWARM_FILES.filter((each) => existsSync(join(from, each)))) {
    folder.files.folder(dirname(join(to, name)));
    try {
      renameFile(join(from, name), join(to, name));
    } catch (thrown) {
      throw usageError(
        `${join(from, name)} cannot be moved to ${join(to, name)} (${systemCode(thrown) ?? messageOf(thrown)}): move it yourself, and repeat this command.`,
      );
    }
    for (const dir of [from, to]) syncFolder(dirname(join(dir, name)));
  }
}

/**
 * Makes `genesis` the party's genesis, and sets the data of an earlier swarm aside. The same files and options give the
 * same swarm id again. Its data then returns, because a member without its earlier votes could contradict them.
 * Returns true if the member already runs or has run with this genesis, so that nothing has changed.
 */
export async function switchSwarm(folder: PartyFolder, genesis: Genesis, mayAbandon: boolean): Promise<boolean> {
  const archiveOf = (id: string): string => folder.path('abandoned', id);
  const current = currentSwarm(folder);
  const next = swarmId(nativeHash, genesis);
  // The context is the last file that `found` writes.
  const isComplete =
    [VOTING_STATE, 'genesis.json', CONTEXT_FILE].every((name) => existsSync(folder.path(name))) &&
    readContextFile(folder.path(CONTEXT_FILE)).swarmId === next;
  if (current !== next && !areVotesSetAside(folder, next)) checkNeverVoted(folder, next);
  if (current !== undefined && current !== next) {
    await checkLeaving(folder, mayAbandon);
    noteVotes(folder, current);
    move(folder, current, folder.dir, archiveOf(current));
  }
  if (SWARM_FILES.some((name) => existsSync(join(archiveOf(next), name))))
    move(folder, next, archiveOf(next), folder.dir);
  rmSync(folder.path(MOVING), { force: true });
  if (existsSync(folder.path('abandoned'))) syncFolder(folder.path('abandoned'));
  folder.files.keep(folder.path('genesis.json'), genesisText(genesis));
  return current === next && isComplete;
}
