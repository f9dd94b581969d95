import { existsSync } from 'node:fs';
import { usageError } from '@concordat/tooling';
import { type PartyFolder } from './party-folder';

export const VOTING_STATE = 'member/key.json.voting-state';

/** The note stays next to the key, because `abandoned/` can be deleted or left behind on another machine. */
const noteOf = (folder: PartyFolder, id: string): string => folder.path('member', `key.json.voted-in-${id}`);

/** Returns true if the member's voting state for the swarm with this id is in `abandoned/`. */
export const areVotesSetAside = (folder: PartyFolder, id: string): boolean =>
  existsSync(folder.path('abandoned', id, VOTING_STATE));

/** Records that the member's key has run in the swarm with this id, if it has. Call it before the votes are moved. */
export function noteVotes(folder: PartyFolder, id: string): void {
  if (existsSync(folder.path(VOTING_STATE)))
    folder.files.write(noteOf(folder, id), 'Keep this file: the key must not run in that swarm without its votes.\n');
}

/** Throws a CliError if the member has run in the swarm with this id. Call it if that swarm's votes are not in place. */
export function checkNeverVoted(folder: PartyFolder, id: string): void {
  if (!existsSync(noteOf(folder, id))) return;
  const advice = areVotesSetAside(folder, id)
    ? 'run `concordat party found` with the files and options of this genesis, which restores them'
    : `put ${folder.path('abandoned', id)} back, or have this party replaced by a new one`;
  throw usageError(
    `the member of ${folder.name} has run with this genesis before, and its votes are missing, so it could contradict them: ${advice}.`,
  );
}
