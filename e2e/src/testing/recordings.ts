import { execFileSync } from 'node:child_process';
import { chmodSync, cpSync, existsSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { zstdDecompressSync } from 'node:zlib';
import { genesisFromJson, isServed } from '@concordat/protocol';
import { until } from '@concordat/until';
import { CLI } from './command-line';
import { LocalUp } from './local-up';
import { ROOT } from './swarm';

export const json = (path: string): unknown => JSON.parse(readFileSync(path, 'utf8'));

const RELEASES = join(ROOT, 'releases');
const LISTED = json(join(RELEASES, 'releases.json')) as { readonly name: string; readonly protocol: number }[];
const NAMES = LISTED.map(({ name }) => name);

/** The data directory that a release wrote with one engine. `node releases/record.mjs` creates it. */
export interface Recording {
  readonly release: string;
  readonly engine: string;
  /** How the swarm ended. `releases/record-archives.mjs` writes all kinds but `stopped`, each as one archive. */
  readonly kind: 'stopped' | 'crashed' | 'upgraded' | 'half-upgraded';
}

/** The stopped swarms of all releases. */
export const RECORDINGS: readonly Recording[] = NAMES.flatMap((release) =>
  ['hotstuff', 'pbft'].map((engine) => ({ release, engine, kind: 'stopped' })),
);

const archiveOf = ({ release, engine, kind }: Recording): string =>
  join(RELEASES, release, `${kind}-${engine}.tar.zst`);

/** The recordings that are archives. Each release has a crashed swarm. */
export const ARCHIVES: readonly Recording[] = RECORDINGS.flatMap((recording): Recording[] => [
  { ...recording, kind: 'crashed' },
  ...(['upgraded', 'half-upgraded'] as const)
    .map((kind) => ({ ...recording, kind }))
    .filter((each) => existsSync(archiveOf(each))),
]);

/** Whether the recorded swarm has a protocol that this version does not serve. */
export const needsMigration = ({ release, kind }: Recording): boolean =>
  kind === 'half-upgraded' || LISTED.some(({ name, protocol }) => name === release && !isServed(protocol));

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

/** Returns a new temporary directory with a copy of a recording. */
export function unpack(recording: Recording): string {
  const folder = mkdtempSync(join(tmpdir(), 'concordat-released-'));
  if (recording.kind === 'stopped') copyRecorded(folderOf(recording), folder);
  else {
    const input = zstdDecompressSync(readFileSync(archiveOf(recording)));
    execFileSync('tar', ['-x', '-f', '-'], { cwd: folder, input });
  }
  return folder;
}

/** The fields of a member's cluster status that show the progress of a migration. */
export interface MigrationProgress {
  readonly swarm_id: string;
  readonly epoch: number;
  readonly next_epoch: object | null;
  readonly node_statuses: readonly { readonly protocol: number }[];
}

export const progressAt = async (url: string): Promise<MigrationProgress> =>
  (await (await fetch(`${url}/api/v1/cluster/status`)).json()) as MigrationProgress;

export const hasMigrated = ({ node_statuses: members }: MigrationProgress): boolean =>
  members.every(({ protocol }) => isServed(protocol));

/** Waits until each member is in an epoch whose protocol is served. A member can be ready before that. */
export async function untilServed(urls: readonly string[]): Promise<void> {
  for (const url of urls) await until(`${url} has migrated`, async () => hasMigrated(await progressAt(url)), 120_000);
}

/** Runs the current build on a copy of a recording, and waits for its migration. `urls` are those of its members. */
export async function startRecording(
  recording: Recording,
  hasGuards: boolean,
): Promise<{ readonly up: LocalUp; readonly urls: readonly string[] }> {
  const folder = unpack(recording);
  const { swarm } = genesisFromJson(json(join(folder, 'genesis.json')));
  const launch = { command: process.execPath, args: [CLI], env: process.env };
  const up = await LocalUp.launch(launch, folder, ['--swarm', swarm, ...(hasGuards ? [] : ['--no-guards'])]);
  const urls = (up.ready['nodes'] as readonly { readonly url: string }[]).map(({ url }) => url);
  await untilServed(urls).catch(async (error: unknown) => {
    await up.stop();
    throw error;
  });
  return { up, urls };
}
