import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { CLIENT_CHANGES, type ServiceName } from '@concordat/local-swarm';
import { CliError, EXIT, HttpApi, isSamePath } from '@concordat/tooling';
import { announce, presentIn, withLock } from '../presence';
import { VOTING_STATE } from './earlier-votes';
import { probeBroker, probeFile } from './party-broker';
import { PartyFolder } from './party-folder';
import { localSettings } from './party-services';

const RELOAD_TIMEOUT_MS = 30_000;
const PROBE_INTERVAL_MS = 250;

const presenceDir = (folder: PartyFolder, service: ServiceName): string => folder.path('.running', service);

const notApplied = (reason: string): CliError =>
  new CliError(EXIT.no, 'NOT_APPLIED', `the change is saved, but ${reason}.`);

/** Runs `work` with a party's current settings, while no other command changes its directory. */
export const withParty = async <T>(dir: string, work: (folder: PartyFolder) => T | Promise<T>): Promise<T> =>
  withLock(PartyFolder.open(dir).files, dir, () => work(PartyFolder.open(dir)));

/** Like `withParty`, and resolves only when the party's NATS server, if it runs, has loaded the change. */
export const changeParty = <T>(dir: string, work: (folder: PartyFolder) => T | Promise<T>): Promise<T> =>
  withParty(dir, async (folder) => {
    const result = await work(folder);
    await confirmBroker(folder);
    return result;
  });

/** Tells later commands that this process runs these services, until the returned function is called. */
export const announceServices = (dir: string, services: readonly ServiceName[]): Promise<() => void> =>
  withParty(dir, async (folder) => {
    const presences = await Promise.all(services.map((name) => announce(folder.files, presenceDir(folder, name))));
    return () => presences.forEach((presence) => presence?.end());
  });

/** Returns true if `concordat run` runs or is starting a service. Call it only while the directory is locked. */
export const isRunning = async (folder: PartyFolder, service: ServiceName): Promise<boolean> =>
  (await presentIn(presenceDir(folder, service))).length > 0;

/** Resolves when the party's NATS server has its current configuration, or does not run. */
export async function confirmBroker(folder: PartyFolder, timeoutMs = RELOAD_TIMEOUT_MS): Promise<void> {
  if (!existsSync(probeFile(folder))) return;
  const deadline = performance.now() + timeoutMs;
  for (;;) {
    const failure = await probeBroker(folder);
    if (failure === undefined) return;
    // A server that is starting may have read the old configuration, although it does not listen yet.
    const isOutdated = /authorization/i.test(failure) || (await isRunning(folder, 'broker'));
    if (!isOutdated) return;
    if (performance.now() > deadline)
      throw notApplied(
        `the NATS server has not loaded it within ${timeoutMs / 1_000} s (${failure}): read its log, and restart it with \`concordat run\``,
      );
    await pause(PROBE_INTERVAL_MS);
  }
}

/** Rejects with a CliError if the running member cannot use its files of tokens and clients. */
export async function confirmMember(folder: PartyFolder): Promise<void> {
  const local = localSettings(folder, 'member');
  for (const [setting, own] of Object.entries({
    API_TOKENS_FILE: '../tokens.json',
    CLIENT_CHANGES_DIR: CLIENT_CHANGES,
  }))
    if (!isSamePath(resolve(folder.path('member'), local[setting] ?? own), folder.path('member', own)))
      throw notApplied(`the member does not read it: remove ${setting} from member/local.env, and restart the member`);
  if (!existsSync(folder.path(VOTING_STATE))) return;
  const api = new HttpApi(folder.memberUrl(), folder.adminToken(), { ca: folder.own().ca });
  const health = await api.call('get_health', {}, { timeoutMs: 2_000 }).catch(() => undefined);
  const problem = health?.problems.find(({ code }) => code === 'tokens_file_invalid');
  if (problem !== undefined) throw notApplied(`the member cannot load it: ${problem.message}`);
}
