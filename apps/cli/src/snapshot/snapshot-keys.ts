import { readSnapshot } from '@concordat/recovery';
import { type Entry, type StateView } from '@concordat/shared-state';
import { readGenesisFile } from '@concordat/tooling';
import { pinOf } from '../arguments/epoch-pin';
import { type Session } from '../session';
import { type StateOptions } from '../state/connection';
import { fetchSnapshot, membersOf } from './fetch-snapshot';
import { endOf, onSnapshot, snapshotIn, trustIn } from './snapshot-check';

/** The keys at one revision. `warning` is set unless a quorum confirmed that they are current. */
export interface ExportedKeys {
  readonly revision: number;
  readonly entries: Iterable<Entry>;
  readonly warning?: string;
}

function* entriesOf(state: StateView, prefix: string): Generator<Entry> {
  for (let after: string | undefined = ''; after !== undefined;) {
    const { entries, more } = state.list({ prefix, after });
    yield* entries;
    after = more ? entries.at(-1)?.key : undefined;
  }
}

/** Reads the keys with a prefix from a snapshot file or, without one, from the snapshot of any member. */
export async function keysInSnapshot(
  prefix: string,
  options: StateOptions & { readonly snapshot?: string },
  session: Session,
): Promise<ExportedKeys> {
  const { snapshot: file } = options;
  const genesis = readGenesisFile(options.genesis);
  const trust = trustIn(genesis, { pin: pinOf(options, session) });
  const { snapshot, omissions } =
    file === undefined
      ? await fetchSnapshot(membersOf(options, session), { genesis, trust }, session)
      : { snapshot: onSnapshot(file, () => readSnapshot(snapshotIn(file), trust)), omissions: [] };
  for (const omission of omissions) session.output.warning(omission);
  const { state } = snapshot;
  const warning = `no quorum confirmed that this export is current. It is the verified state after ${endOf(snapshot)}, so later writes and deletions may be missing.`;
  return { revision: state.revision, entries: entriesOf(state, prefix), warning };
}
