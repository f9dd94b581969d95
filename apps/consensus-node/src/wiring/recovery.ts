import { type Sequence, type View } from '@concordat/protocol';
import { type EpochStart } from '@concordat/replica-host';
import { LeaseTimesFile } from '@concordat/storage';
import { LogTimeOrigin } from '../clocks/log-time-origin';
import { memberIndexOf } from '../member/epoch-runtime';
import { type SnapshotBase, withInitialState } from '../member/initial-state';
import { type MemberOptions } from '../member/member-options';
import { checkBroker } from '../member/network-port';
import { recoverFolder } from '../member/storage-ports';
import { SavedTimes } from '../state/saved-times';

/** What a member has read from its data directory. The other parts are created from it, without further waiting. */
export class Recovery {
  private constructor(
    readonly start: EpochStart,
    /** The last stored decision. */
    readonly last: { readonly sequence: Sequence; readonly view: View } | undefined,
    readonly timeOrigin: LogTimeOrigin,
    readonly savedTimes: SavedTimes,
    /** The swarm's initial state. It can be large, so ReplicaPart removes it once a checkpoint is stable. */
    public initial: SnapshotBase | undefined,
  ) {}

  /**
   * Replays the data directory, without sending anything. Rejects with a BrokerLimitError, or with the error of a
   * failed replay.
   */
  static async read({ identity, settings, folder, bus, logger }: MemberOptions): Promise<Recovery> {
    const { genesis, keys, swarmId } = identity;
    for (const detail of settings.warnings) logger.warn({ detail }, 'the genesis caps a setting');
    const recovered = await recoverFolder(folder, {
      genesis: genesis.table,
      memberIndexOf: (each) => memberIndexOf(each, keys),
    });
    const { start, initial } = withInitialState(recovered, genesis, settings.local);
    checkBroker(bus, start.epochs.limits);
    const [record] = await folder.decisions.recent(1);
    const last = record && { sequence: record.certificate.sequence, view: record.certificate.view };
    const savedTimes = await SavedTimes.open(new LeaseTimesFile(folder.folder, swarmId), logger);
    const timeOrigin = await LogTimeOrigin.find(folder.decisions);
    return new Recovery(start, last, timeOrigin, savedTimes, initial);
  }
}
