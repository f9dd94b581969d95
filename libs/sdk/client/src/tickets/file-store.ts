import { randomUUID } from 'node:crypto';
import { appendFile, readdir, readFile, rm } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { discardFile, keepOutOfGit, makeFileAsync, makeFolder, readTrimmed } from '@concordat/files';
import { checkSurplus } from '../options/check-options';
import { SwarmError } from '../swarm/errors';
import { pause } from '../swarm/waiting';
import { FilePruning } from './file-pruning';
import { MarkerFiles } from './marker-files';
import { withoutResult } from './outcomes';
import { parseRecord } from './record-check';
import { createRunMarker, isRunning } from './run-marker';
import { KEY_TAKEN, type StoredOutcome, STALE_FENCE, type StoredGrant, type TicketStore } from './ticket-store';

/** The interval at which a call checks whether a concurrent call for the same ticket has ended. */
/** What a store's directory contains, also as the store of the MCP proxy. */
const STORE_NAMES =
  /^(store-id|secret|markers|due|calls|fence-.*|scan-\w+|\w+-\d+\.(begun|json)|\w{32}\.last|\.run-.*|\.[\w-]{36})$/;
const POLL_MS = 50;

/**
 * Records the fence on disk, then returns whether a higher fence is recorded. Writing before reading makes concurrent
 * calls safe: the call with the lower fence either sees the higher fence, or finished its check before the higher fence
 * was written.
 */
async function isStale(folder: string, { resource, value }: NonNullable<StoredGrant['fence']>): Promise<boolean> {
  const fences = join(folder, `fence-${resource}`);
  await makeFolder(fences);
  await makeFileAsync(join(fences, String(value)), '');
  const seen = (await readdir(fences)).filter((name) => /^\d+$/.test(name)).map(Number);
  for (const lower of seen.filter((each) => each < value)) await discardFile(join(fences, String(lower)));
  return seen.some((each) => each > value);
}

/**
 * The two files that record one ticket:
 *
 * - `<ticket>.begun` is written before the effect runs. Its first line is the name of the RunMarker, which shows
 *   whether the process is still running.
 * - `<ticket>.json` contains the outcome. If this file cannot be written, the outcome is appended to `<ticket>.begun`
 *   instead, without the effect's return value.
 */
class TicketFiles {
  private readonly begun: string;
  private readonly ended: string;

  constructor(
    private readonly folder: string,
    private readonly grant: StoredGrant,
  ) {
    this.begun = join(folder, `${grant.ticket}.begun`);
    this.ended = join(folder, `${grant.ticket}.json`);
  }

  async once(work: () => Promise<StoredOutcome>, signal: AbortSignal | undefined): Promise<StoredOutcome | 'begun'> {
    for (;;) {
      const record = (await this.inspect()) ?? (await this.tryRun(work));
      if (record === 'running') await pause(POLL_MS, signal);
      else if (record !== undefined) return record;
    }
  }

  async inspect(): Promise<StoredOutcome | 'begun' | 'running' | undefined> {
    for (;;) {
      const [marker] = (await readTrimmed(this.begun))?.split('\n') ?? [];
      // An outcome forbids another run even if `<ticket>.begun` was lost.
      if (marker === undefined) return this.readEnd();
      // Check whether the other call is still running before reading its outcome. That call writes the outcome and then
      // removes its marker, so the opposite order could miss both.
      const isLive = await isRunning(this.folder, marker);
      const ended = await this.readEnd();
      if (ended !== undefined) return ended;
      if (isLive) return 'running';
      if ((await readTrimmed(this.begun))?.startsWith(marker) === true) return 'begun';
    }
  }

  /** Runs the work and resolves with its outcome, or with undefined if another call began first. */
  private async tryRun(work: () => Promise<StoredOutcome>): Promise<StoredOutcome | undefined> {
    const marker = await createRunMarker(this.folder);
    try {
      if (!(await makeFileAsync(this.begun, `${marker.name}\n`))) return undefined;
      return await this.writeEnd((await this.refusal()) ?? (await work()));
    } finally {
      await marker.remove();
    }
  }

  /** Records the fence and claims the marker. Resolves with the ticket's outcome if either forbids the run. */
  private async refusal(): Promise<StoredOutcome | undefined> {
    const { fence, marker } = this.grant;
    try {
      if (fence !== undefined && (await isStale(this.folder, fence))) return STALE_FENCE;
      return marker && (await new MarkerFiles(this.folder).add(marker)) !== marker.text ? KEY_TAKEN : undefined;
    } catch (thrown) {
      // The effect has not begun, so a later call may run it.
      await rm(this.begun, { force: true });
      throw thrown;
    }
  }

  private async writeEnd(ended: StoredOutcome): Promise<StoredOutcome> {
    try {
      await makeFileAsync(this.ended, JSON.stringify(ended));
      return ended;
    } catch (thrown) {
      // Append a short outcome to the existing file instead. It fits into the file's allocated block, so this works
      // even on a full disk.
      const short = withoutResult(ended, thrown);
      await appendFile(this.begun, `${JSON.stringify(short)}\n.`, { flush: true });
      return short;
    }
  }

  private async readEnd(): Promise<StoredOutcome | 'begun' | undefined> {
    // If `<ticket>.json` is missing, look for an outcome on the second line of `<ticket>.begun`. `writeEnd` appends a
    // dot after that line, so a line without the dot was not written completely.
    const text = (await readTrimmed(this.ended)) ?? /\n(.+)\n\.$/s.exec((await readTrimmed(this.begun)) ?? '')?.[1];
    return text === undefined ? undefined : parseRecord(text);
  }
}

/**
 * Opens a ticket store in a directory on a local disk, and creates the directory if necessary. Use it for effects
 * outside a database.
 *
 * The store writes `<ticket>.begun` before the effect and `<ticket>.json` after it, so an effect runs at most once.
 * After a crash between the two, the outcome is unknown (`UNSURE`). The processes of one executor may share the
 * directory. Never use a copy of the directory alongside the original.
 *
 * @example
 * ```ts
 * const store = await fileStore('/var/lib/payer/tickets');
 * const pay = withTicket(swarm, { kind: 'pay', store }, (payment: Payment) => bank.transfer(payment));
 * ```
 */
export async function fileStore(path: string, ...surplus: []): Promise<TicketStore> {
  checkSurplus('fileStore', surplus);
  const folder = resolve(path);
  await makeFolder(folder);
  keepOutOfGit(folder, [], STORE_NAMES);
  const idFile = join(folder, 'store-id');
  // Open an existing store without writing, so that this also works on a full disk.
  if ((await readTrimmed(idFile)) === undefined) await makeFileAsync(idFile, randomUUID());
  const id = (await readFile(idFile, 'utf8')).trim();
  const markers = new MarkerFiles(folder);
  return {
    id,
    rollsBack: false,
    markers,
    pruning: new FilePruning(folder, markers),
    inspect: (grant) => new TicketFiles(folder, grant).inspect(),
    async once(grant, work, signal) {
      // If the directory was emptied, its ticket records are lost. Continuing with the old store id could repeat an
      // effect, or wrongly report that an effect never happened.
      if ((await readTrimmed(idFile)) !== id)
        throw new SwarmError(`${folder} is not the store that was opened: its store-id is missing or has changed`);
      return new TicketFiles(folder, grant).once(() => work(undefined), signal);
    },
  };
}
