import { nativeHash } from '@concordat/crypto';
import {
  Committee,
  decodeEpochTable,
  type Epoch,
  type EpochTable,
  fromBase64Url,
  type MemberChange,
  REPUTATION_ONE,
} from '@concordat/protocol';
import {
  type ChangeState,
  CliError,
  fetchEpochs,
  type HttpApi,
  readGenesisFile,
  renderFields,
} from '@concordat/tooling';
import { type Applied } from './approve-change';

/** The result of a change of one member. A pending change has an `id`, and a system request a `proposal_id`. */
export type ChangeReport = Omit<ChangeState, 'proposal_id'> & { readonly id?: string; readonly proposal_id?: string };

async function tableOf(epoch: number, api: HttpApi, genesisFile: string): Promise<EpochTable | undefined> {
  const { next_epoch: next } = await api.call('get_cluster_status');
  if (next?.epoch === epoch) return decodeEpochTable(fromBase64Url(next.table));
  return (await fetchEpochs(api, readGenesisFile(genesisFile), { since: epoch })).of(epoch as Epoch)?.table;
}

async function effectOf(change: MemberChange, table: EpochTable, api: HttpApi): Promise<Partial<ChangeState>> {
  const { members } = table;
  if (change.kind !== 'reputation') {
    const { n, f, quorumWeight: quorum } = new Committee(table, nativeHash);
    return { cluster_size: n, byzantine_threshold: f, quorum, current_nodes: members.map(({ nodeId }) => nodeId) };
  }
  const reputation = members.find(({ nodeId }) => nodeId === change.node_id)?.reputation ?? 0;
  const { byzantine_nodes: byzantine } = await api.call('get_health');
  return { new_reputation: reputation / REPUTATION_ONE, is_byzantine: byzantine.includes(change.node_id) };
}

/** Adds the effect on the member table to an applied change. It is omitted if the member does not respond. */
export async function reportOf(
  change: MemberChange,
  applied: Applied,
  api: HttpApi,
  genesisFile: string,
): Promise<ChangeReport> {
  const report = { ...applied, node_id: change.node_id };
  try {
    const table = await tableOf(applied.effective_epoch ?? 0, api, genesisFile);
    return { ...report, ...(table && (await effectOf(change, table, api))) };
  } catch (thrown) {
    if (thrown instanceof CliError) return report;
    throw thrown;
  }
}

/** Formats the result of a change of one member. */
export function describeChange(report: ChangeReport): string {
  const since = `epoch ${String(report.effective_epoch)} (starting at sequence ${String(report.first_sequence)})`;
  return renderFields([
    ['status', report.status],
    ['node', report.node_id],
    ['change', report.id],
    ['proposal', report.proposal_id],
    ['effective from', report.effective_epoch === undefined ? undefined : since],
    ['members', report.current_nodes],
    ['faults tolerated', report.byzantine_threshold],
    ['quorum', report.quorum],
    ['reputation', report.new_reputation],
    ['proven Byzantine', report.is_byzantine],
  ]);
}
