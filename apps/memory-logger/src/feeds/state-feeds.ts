import { type TicketNote } from '@concordat/audit-log';
import { type SwarmClient } from '@concordat/client';
import { type AttestedPagesOptions } from '@concordat/client/internal';
import { type GuardIdentity, type ServiceLogger } from '@concordat/service';
import { type AuditLogFiles } from '@concordat/storage';
import { loggedOpenTickets } from '../log/open-tickets';
import { type RetentionBounds } from '../log/retention-bounds';
import { findRevision, rememberRevision } from '../log/ticket-position';
import { EpochFeed } from './epoch-feed';
import { NoteDetails } from './note-details';
import { repairOpenTickets } from './open-ticket-repair';
import { TicketFeed, type TicketFeedOptions } from './ticket-feed';
import { TicketRecovery } from './ticket-recovery';

/** What the feeds of the shared state and of the member table need from the logger. */
export interface StateFeedParts
  extends
    Pick<AttestedPagesOptions, 'follower' | 'primitives' | 'ask'>,
    Pick<TicketFeedOptions, 'mayRecord' | 'record'> {
  readonly identity: GuardIdentity;
  readonly client: SwarmClient;
  readonly files: AuditLogFiles;
  readonly retention: RetentionBounds;
  readonly logger: ServiceLogger;
  readonly now: () => number;
  /** Resolves when the recorded entries are on disk. */
  readonly flush: () => Promise<void>;
}

/** Creates the feed of one part of the shared state's history. */
export function createTicketFeed(
  of: TicketFeedOptions['of'],
  parts: StateFeedParts,
  onFailed: (reason: string) => void,
): TicketFeed {
  const { identity, follower, primitives, ask, client, files, retention, logger, now, mayRecord, record } = parts;
  const { swarmId, genesis } = identity;
  // Each user counts its own failures.
  const createDetails = (): NoteDetails => new NoteDetails({ swarmId, follower, client, logger });
  const details = createDetails();
  const repair = async (revision: number): Promise<TicketNote[]> =>
    repairOpenTickets({ tickets: client.tickets, details, logged: await loggedOpenTickets(files) }, revision);
  const isSuccessor = genesis.predecessor !== undefined;
  return new TicketFeed({
    ...{ of, swarmId, follower, primitives, ask, details, mayRecord, record, onFailed },
    ...(of === 'tickets' && {
      repair,
      recovery: new TicketRecovery({ files, client, isSuccessor, now, retention, details: createDetails() }),
    }),
    confirmedEpoch: () => client.confirmedEpoch(),
    findPlace: () => findRevision(files, of),
    settle: async (revision) => {
      await parts.flush();
      await rememberRevision(files, revision, of);
    },
  });
}

/** Creates the feed of the member table's changes. */
export const createEpochFeed = ({ follower, files, mayRecord, record, flush }: StateFeedParts): EpochFeed =>
  new EpochFeed({
    ...{ epochs: follower.epochs, mayRecord, record },
    findPlace: () => findRevision(files, 'epochs'),
    settle: async (epoch) => {
      await flush();
      await rememberRevision(files, epoch, 'epochs');
    },
  });
