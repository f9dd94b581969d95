import { dirname, join, resolve } from 'node:path';
import { asciiBytes, type Hash } from '@concordat/protocol';
import { DecisionStore, type DecisionStoreOptions } from './decisions/decision-store';
import { EndMarks } from './end-marks';
import { StorageCorruption, StorageFailure } from './errors';
import { FailureLatch } from './failure-latch';
import type { FileSystem } from './file-system';
import { GatewayCounter } from './counters/gateway-counter';
import { openOrRecreateLevel, type Level, writeDurably } from './level';
import { MessageNumbers } from './counters/message-numbers';
import { nodeFileSystem } from './node-file-system';
import { PageStore, type PageStoreOptions } from './pages/page-store';
import { VoteLog, type VoteLogOptions } from './vote-log/vote-log';

/** Options for a data directory. Omitted limits take the defaults of the individual stores. */
export interface DataFolderOptions {
  /** The SHA-256 function, used to rebuild batches. */
  readonly hash: Hash;
  /**
   * Set `mustExist` if the member has voted from this directory, so that a missing vote log is an error even if the
   * directory looks new.
   */
  readonly voteLog?: Pick<VoteLogOptions, 'mustExist' | 'segmentBytesMax' | 'pendingBytesMax'>;
  readonly decisions?: {
    readonly segmentBytesMax?: number;
    readonly segmentSpanMs?: number | undefined;
    readonly indexIntervalMs?: number;
    readonly pendingEntriesMax?: number;
  };
  readonly pages?: Pick<PageStoreOptions, 'fileBytesMax'>;
  /** The first value of the gateway counter in a new directory. Default: 1. */
  readonly firstGatewayNumber?: bigint;
  /**
   * The value at which the gateway's nonce counter resumes if an existing directory has lost the counter. The value
   * must exceed every number that the counter may have issued. Default: `firstGatewayNumber`.
   */
  readonly gatewayNumberAfterLoss?: bigint;
  /** The first number for the member's messages in a new directory. Default: 1. */
  readonly firstMessageNumber?: bigint;
  /** See `DecisionStoreOptions.onDamaged`. */
  readonly onDamagedDecision?: DecisionStoreOptions['onDamaged'];
  /** Default: the operating system's file system. LevelDB does not use this option. */
  readonly fileSystem?: FileSystem;
}

const BEGUN = asciiBytes('begun');
const CACHE_BYTES = 1 << 20;

/**
 * All persistent data of one member: vote log, decisions, state pages and counters. One lock protects the directory, so
 * that two processes never sign from the same data. Back up or move the directory only as a whole, and only while no
 * process has it open.
 */
export class DataFolder {
  private constructor(
    readonly folder: string,
    readonly voteLog: VoteLog,
    readonly decisions: DecisionStore,
    readonly pages: PageStore,
    readonly gatewayCounter: GatewayCounter,
    readonly messageNumbers: MessageNumbers,
    private readonly state: Level,
    private readonly ends: EndMarks,
    /** One human-readable message for each repair that was made while opening. */
    readonly repairs: readonly string[],
  ) {}

  /**
   * Opens a data directory, or creates it with mode 0700. Damaged parts that can be rebuilt are repaired and listed in
   * `repairs`. Rejects with a FolderInUse if the directory is already open, with a StorageCorruption if any part of the
   * vote log is damaged or missing, or with a StorageFailure.
   */
  static async open(folder: string, options: DataFolderOptions): Promise<DataFolder> {
    const { fileSystem = nodeFileSystem, onDamagedDecision: onDamaged } = options;
    try {
      fileSystem.createFolder(folder);
      fileSystem.syncFolder(dirname(resolve(folder)));
    } catch (error) {
      throw new StorageFailure(folder, 'create', error);
    }
    const location = join(folder, 'state');
    const { level: state, ...files } = await openOrRecreateLevel(location, CACHE_BYTES, folder);
    const latch = new FailureLatch();
    const opened: { close(): void | Promise<void> }[] = [state];
    try {
      const isKnown = (await latch.runLater(location, 'index', () => state.get(BEGUN))) !== undefined;
      const mustExist = isKnown || files.damage !== undefined;
      // Open the decision store before the vote log, because the decision index has a second lock. The directory's main
      // lock is in the database `state`. If that database was deleted while another process uses the directory, the
      // second lock still stops this process before it opens the vote log.
      const decisions = await DecisionStore.open({
        folder,
        fileSystem,
        mustExist,
        hash: options.hash,
        ...(onDamaged && { onDamaged }),
        ...options.decisions,
      });
      opened.push(decisions);
      const ends = await EndMarks.open(fileSystem, folder);
      opened.push(ends);
      const voteLog = await openVotes(
        { folder, fileSystem, mark: ends.votes, ...options.voteLog },
        mustExist || decisions.lastSequence > 0 || options.voteLog?.mustExist === true,
      );
      opened.push(voteLog);
      const wasUsed = mustExist || voteLog.replayedCount > 0 || decisions.lastSequence > 0;
      const copy = decisions.database;
      const { firstGatewayNumber: begin = 1n, gatewayNumberAfterLoss: afterLoss = begin } = options;
      const gatewayCounter = await GatewayCounter.open(state, {
        first: wasUsed ? afterLoss : begin,
        second: copy,
        mark: ends.nonces,
        doubt: files.isTorn ? afterLoss : undefined,
      });
      const messageNumbers = await MessageNumbers.open(state, options.firstMessageNumber, copy);
      // As the last step, mark the directory as initialized. On later starts, any missing part is treated as lost
      // instead of new.
      if (!isKnown)
        await latch.runLater(location, 'index', () => writeDurably(state, (sync) => state.put(BEGUN, BEGUN, sync)));
      const repairs = [...decisions.repairs];
      if (wasUsed && !isKnown)
        repairs.push(
          `${location} was ${files.damage === undefined ? 'lost' : `damaged (${files.damage})`} and has been recreated: its counters continue above all numbers used before`,
        );
      const pages = new PageStore({ folder, fileSystem, hash: options.hash, ...options.pages });
      return new DataFolder(folder, voteLog, decisions, pages, gatewayCounter, messageNumbers, state, ends, repairs);
    } catch (error) {
      for (const part of opened.reverse()) await part.close();
      throw error;
    }
  }

  /**
   * Flushes and closes all stores, and releases the lock last. Continues after a failure, and then rejects with the
   * first failure.
   */
  async close(): Promise<void> {
    const failures: unknown[] = [];
    const { voteLog, decisions, gatewayCounter, messageNumbers, state } = this;
    const settled: { close(): void | Promise<void> } = {
      close: async () => {
        await gatewayCounter.settle();
        await messageNumbers.settle();
      },
    };
    const pages = {
      close: () =>
        this.pages.close().catch((error: unknown) => {
          // Discard the pending vote log records, because a state record among them may refer to pages that are not
          // durable.
          voteLog.discard();
          throw error;
        }),
    };
    // Wait for the counters' writes first, because the counters store backup copies in the decision index, which is
    // closed below.
    for (const part of [settled, pages, voteLog, this.ends, decisions, state]) {
      try {
        await part.close();
      } catch (error) {
        failures.push(error);
      }
    }
    if (failures.length > 0) throw failures[0];
  }
}

/**
 * Opens the vote log, and adds recovery advice to a corruption error. No other member has a copy of the log, and
 * without it this member could contradict its earlier votes.
 */
async function openVotes(options: VoteLogOptions, mustExist: boolean): Promise<VoteLog> {
  try {
    return await VoteLog.open({ ...options, mustExist });
  } catch (error) {
    if (!(error instanceof StorageCorruption)) throw error;
    const { path, offset, reason } = error;
    const advice =
      'The vote log is the only record of how this member has voted. Give the member a new key and an empty data directory; in a local swarm, run `concordat member replace-node`';
    throw new StorageCorruption(path, offset, `${reason}. ${advice}`);
  }
}
