import { type AnswerOf } from '@concordat/api';
import { must } from '@concordat/client/internal';
import { type Genesis, genesisToJson } from '@concordat/protocol';
import {
  peekSnapshot,
  type Snapshot,
  snapshotHead,
  snapshotRecords,
  type SnapshotTrust,
  SnapshotVerifier,
} from '@concordat/recovery';
import { CliError, EXIT, fetchChain, type HttpApi } from '@concordat/tooling';
import { apiOf } from '../member-api';
import { type Supersedes } from '../output/earlier-file';
import { OutputFile } from '../output/output-file';
import { memberUrlOf, type ServerOptions, type Session } from '../session';
import { snapshotError } from './snapshot-check';

/** The time for which a member that does not respond delays the choice of a member. */
const OFFER_TIMEOUT_MS = 5_000;

/** The swarm whose snapshot is wanted, and the file to save it to, if any. */
export interface SnapshotRequest {
  readonly genesis: Genesis;
  readonly trust: SnapshotTrust;
  readonly file?: string;
  /** The last sequence of the snapshot that the file already contains. An older snapshot must not replace it. */
  readonly savedSequence?: number;
}

/** Returns the member that the user named, or otherwise all known members. */
export function membersOf(options: ServerOptions, session: Session): HttpApi[] {
  const others = options.server === undefined ? session.target.urlsOf('member') : [];
  return [...new Set([memberUrlOf(options, session), ...others])].map((server) => apiOf({ server }, session));
}

async function offerOf(api: HttpApi, { swarmId }: SnapshotTrust): Promise<AnswerOf<'get_snapshot'>> {
  const offer = await api.call('get_snapshot', {}, { timeoutMs: OFFER_TIMEOUT_MS });
  if (offer.swarm_id === swarmId) return offer;
  throw new CliError(
    EXIT.no,
    'SNAPSHOT_REFUSED',
    `${api.server} belongs to another swarm (${offer.swarm_id}): check --genesis.`,
  );
}

async function download(
  api: HttpApi,
  claimed: number,
  request: SnapshotRequest,
  saving?: OutputFile,
): Promise<Snapshot> {
  const { genesis, trust, file = '', savedSequence = 0 } = request;
  // Ask again, because the first offer may have expired during a failed download from another member.
  const { base, sequence, certified, state_bytes, swarm_id } = await offerOf(api, trust);
  must(sequence >= claimed, `it ends with sequence ${sequence}, although the member had offered ${claimed}`);
  if (sequence < savedSequence)
    throw new CliError(
      EXIT.no,
      'SNAPSHOT_REFUSED',
      `${api.server} offers sequence ${sequence}, but ${file} already ends with sequence ${savedSequence}: use another member or another file.`,
    );
  const epochs = await fetchChain(api, genesis, trust.maxEpochAge);
  const header = { swarm_id, sequence, state_bytes, certified, genesis: genesisToJson(genesis), epochs };
  const verifier = new SnapshotVerifier(header, trust);
  saving?.write(snapshotHead(header));
  for (let from = 0; !verifier.isComplete;) {
    const page = await api.call('list_snapshot_records', { base, sequence, from });
    const records = page.records.map((record) => Buffer.from(record, 'base64url'));
    must(records.length > 0, 'it is truncated');
    for (const record of records) verifier.add(record);
    saving?.write(snapshotRecords(records));
    from += records.length;
  }
  return verifier.finish();
}

const supersedes: Supersedes = (earlierFile, nextFile) => {
  const earlier = peekSnapshot(earlierFile);
  const next = peekSnapshot(nextFile);
  return next !== undefined && earlier?.swarmId === next.swarmId && earlier.sequence <= next.sequence;
};

/**
 * Downloads and verifies the newest snapshot that one of the members can prove. One member is enough, and it need not
 * be trusted. Rejects with a CliError if no member supplies a valid snapshot.
 */
export async function fetchSnapshot(
  members: readonly HttpApi[],
  request: SnapshotRequest,
  { output }: Pick<Session, 'output'>,
): Promise<{ readonly snapshot: Snapshot; readonly omissions: readonly string[] }> {
  const answers = await Promise.allSettled(
    members.map(async (api) => ({ api, ...(await offerOf(api, request.trust)) })),
  );
  const offers = answers.flatMap((answer) => (answer.status === 'fulfilled' ? [answer.value] : []));
  let failure: unknown = answers.find((answer) => answer.status === 'rejected')?.reason;
  for (const offer of offers.sort((a, b) => b.sequence - a.sequence)) {
    const { file } = request;
    using saving =
      file === undefined
        ? undefined
        : new OutputFile(file, { output, supersedes, isPrivate: true, isProvisional: true });
    let snapshot: Snapshot;
    try {
      snapshot = await download(offer.api, offer.sequence, request, saving);
    } catch (thrown) {
      failure = snapshotError(`of ${offer.api.server}`, thrown);
      if (!(failure instanceof CliError) || offer === offers.at(-1)) break;
      const { message } = failure;
      output.event({ event: 'member_skipped', message }, `warning: ${message} Trying another member.`);
      continue;
    }
    saving?.commit();
    const omission = `the snapshot lacks acknowledged writes, because ${offer.api.server} failed to replay the decisions after sequence ${offer.sequence}. Start the earlier build or a corrected one, and save another snapshot.`;
    return { snapshot, omissions: offer.incomplete === true ? [omission] : [] };
  }
  throw failure;
}
