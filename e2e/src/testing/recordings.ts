import { chmodSync, cpSync, existsSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { genesisFromJson } from '@concordat/protocol';
import { CLI } from './command-line';
import { LocalUp } from './local-up';
import { ROOT } from './swarm';

export const json = (path: string): unknown => JSON.parse(readFileSync(path, 'utf8'));

const RELEASES = join(ROOT, 'releases');
const NAMES = (json(join(RELEASES, 'releases.json')) as { readonly name: string }[]).map(({ name }) => name);

/** The data directory that a release wrote with one engine. `node releases/record.mjs` creates it. */
export interface Recording {
  readonly release: string;
  readonly engine: string;
}

/** The recordings of all releases. */
export const RECORDINGS: readonly Recording[] = NAMES.flatMap((release) =>
  ['hotstuff', 'pbft'].map((engine) => ({ release, engine })),
);

/** Whether `npm test` uses this recording: that of the newest release with PBFT. */
export const isQuick = ({ release, engine }: Recording): boolean => release === NAMES.at(-1) && engine === 'pbft';

export const folderOf = ({ release, engine }: Recording): string => join(RELEASES, release, engine);

/** Returns the recordings that contain a file or directory. */
export const recordingsWith = (name: string): Recording[] =>
  RECORDINGS.filter((recording) => existsSync(join(folderOf(recording), name)));

/**
 * Copies recorded files, and makes them accessible only to their owner, because git does not preserve that mode. The
 * copies have the current modification time, so the MCP proxy does not delete its results as too old.
 */
export function copyRecorded(from: string, to: string): void {
  cpSync(from, to, { recursive: true });
  for (const name of readdirSync(to, { recursive: true, encoding: 'utf8' })) chmodSync(join(to, name), 0o700);
}

/** Runs the current build on a copy of a recording. `urls` are those of its members. */
export async function startRecording(
  recording: Recording,
  hasGuards: boolean,
): Promise<{ readonly up: LocalUp; readonly urls: readonly string[] }> {
  const folder = mkdtempSync(join(tmpdir(), 'concordat-released-'));
  copyRecorded(folderOf(recording), folder);
  const { swarm } = genesisFromJson(json(join(folder, 'genesis.json')));
  const launch = { command: process.execPath, args: [CLI], env: process.env };
  const up = await LocalUp.launch(launch, folder, ['--swarm', swarm, ...(hasGuards ? [] : ['--no-guards'])]);
  return { up, urls: (up.ready['nodes'] as readonly { readonly url: string }[]).map(({ url }) => url) };
}
