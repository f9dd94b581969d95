import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { observer } from '@concordat/api';
import { type CommittedBlock } from '@concordat/consensus';
import { isMissing, replaceFile } from '@concordat/files';
import { type Committee, OUTCOMES, proposalId } from '@concordat/protocol';
import { z } from 'zod';
import { type MemberLogger } from '../telemetry/member-log';

const FILE = 'observers.json';
/** Any proposer can register an observer, so the list, and with it the cluster status, keeps only the newest. */
export const OBSERVERS_MAX = 32;
/** A write blocks the event loop, so a burst of registrations shares one. */
const SAVE_EVERY_MS = 1_000;
/** A valid registration is shorter. The limit keeps a member from parsing large values. */
const REGISTRATION_BYTES_MAX = 2_048;

const registration = z.strictObject({ observer });
const stored = z.array(z.object({ node_id: z.string(), capabilities: z.array(z.string()), proposal_id: z.string() }));

/** A node that has registered as an observer. */
export type RegisteredObserver = z.output<typeof stored>[number];

const decoder = new TextDecoder();

function observerIn(value: Uint8Array): z.output<typeof observer> | undefined {
  if (value.length > REGISTRATION_BYTES_MAX) return undefined;
  try {
    return registration.safeParse(JSON.parse(decoder.decode(value))).data?.observer;
  } catch {
    return undefined;
  }
}

/** The dependencies of an ObserverList. */
export interface ObserverListOptions {
  readonly dataDir: string;
  readonly committee: () => Pick<Committee, 'indexOf'>;
  readonly monotonicMs: () => number;
  readonly logger: Pick<MemberLogger, 'warn'>;
}

/**
 * The observers whose registrations this member has executed (Spec §13.1). The list is not part of the agreed state,
 * so a failure to read or save it is only logged.
 */
export class ObserverList {
  private readonly path: string;
  private observers: readonly RegisteredObserver[] = [];
  private isSaved = true;
  private saveDueMs = 0;

  constructor(private readonly options: ObserverListOptions) {
    this.path = join(options.dataDir, FILE);
    try {
      this.observers = stored.parse(JSON.parse(readFileSync(this.path, 'utf8'))).slice(-OBSERVERS_MAX);
    } catch (error) {
      if (!isMissing(error))
        options.logger.warn({ err: error }, 'the list of observers cannot be read: they must join again');
    }
  }

  /** The observers that are not members, oldest registration first. */
  get all(): readonly RegisteredObserver[] {
    const committee = this.options.committee();
    return this.observers.filter(({ node_id: node }) => committee.indexOf(node) === undefined);
  }

  onExecuted({ batch, outcomes }: Pick<CommittedBlock, 'batch' | 'outcomes'>): void {
    let offset = 0;
    for (const envelope of batch?.envelopes ?? []) {
      if (envelope.summary.categories.includes('configuration'))
        for (const [index, { category, value }] of envelope.requests.entries()) {
          const isDecided = category === 'configuration' && outcomes[offset + index] === OUTCOMES.decided;
          const found = isDecided ? observerIn(value) : undefined;
          if (found !== undefined) this.add(found, proposalId(envelope, index));
        }
      offset += envelope.summary.count;
    }
    this.saveIfDue();
  }

  /** Forgets the observers that have become members, so that they are not listed again after they leave. */
  onEpochBegan(): void {
    const { all } = this;
    if (all.length < this.observers.length) this.replace(all);
  }

  saveIfDue(): void {
    if (!this.isSaved && this.options.monotonicMs() >= this.saveDueMs) this.save();
  }

  /** Saves the list if it has changed. Never throws. */
  save(): void {
    if (this.isSaved) return;
    this.isSaved = true;
    this.saveDueMs = this.options.monotonicMs() + SAVE_EVERY_MS;
    try {
      replaceFile(this.path, JSON.stringify(this.observers));
    } catch (error) {
      this.options.logger.warn(
        { err: error },
        'the list of observers cannot be saved: a restart will forget the newest',
      );
    }
  }

  private add({ node_id: node, capabilities = [] }: z.output<typeof observer>, proposal: string): void {
    const others = this.all.filter((each) => each.node_id !== node);
    this.replace([...others, { node_id: node, capabilities, proposal_id: proposal }].slice(-OBSERVERS_MAX));
  }

  private replace(observers: readonly RegisteredObserver[]): void {
    this.observers = observers;
    this.isSaved = false;
  }
}
