import { nativeHash, verifierPrimitives } from '@concordat/crypto';
import { type GatewayPorts } from '@concordat/gateway';
import { type Committee, reject } from '@concordat/protocol';
import { Callers, encodeStateRequest } from '@concordat/shared-state';
import { StorageFailure } from '@concordat/storage';
import { readDiskSpace } from '@concordat/telemetry';
import { AgeClock } from '../disk/age-clock';
import { DISK_REMEDY } from '../disk/disk-space';
import { isEssential } from '../disk/essential-requests';
import { MemberDisk } from '../disk/member-disk';
import { type SwarmIdentity } from '../identity/read-swarm';
import { type OrderRequest } from '../requests/order-request';
import { type MemberOptions } from './member-options';
import { type SharedStatePort, type StatusPort } from './member-port';
import { absentBecause } from './unready';

/** Builds the component that limits the member's disk use. `onDropped` is called after decisions were deleted. */
export function buildDisk(
  member: StatusPort & SharedStatePort,
  { folder, retention, settings, metrics, logger, onHalted }: MemberOptions,
  order: OrderRequest,
  onDropped: () => void,
): MemberDisk {
  const monotonicMs = (): number => member.monotonicMs();
  const clock = new AgeClock({ logTime: () => member.state().logTime, systemMs: () => member.clock(), monotonicMs });
  const disk = new MemberDisk({
    folder,
    limits: retention,
    reserveMebibytes: settings.local.DISK_RESERVE_MEBIBYTES,
    checkpointInterval: member.committee.table.checkpointInterval,
    readSpace: () => readDiskSpace(folder.folder),
    stateBytes() {
      const { usage } = member.shared.view;
      return usage.bytes + usage.history_bytes;
    },
    now: () => clock.now(),
    monotonicMs,
    tick() {
      if (absentBecause(member).length === 0) void order('state', encodeStateRequest({ op: 'tick' }));
    },
    onDropped,
    onError(error) {
      if (error instanceof StorageFailure) onHalted({ code: 'storage', message: error.message, cause: error });
      else logger.warn({ err: error }, 'measuring or pruning the data directory failed');
    },
  });
  metrics.sampleBeforeScrape(() => {
    const { usedBytes, isFull } = disk.report();
    metrics.storageUsed.set(usedBytes);
    metrics.storageFull.set(isFull ? 1 : 0);
  });
  return disk;
}

/** Returns the gateway's check for disk space. Requests that other members accept never pass through it. */
export function checkDiskOf(
  { nodeId, swarmId }: Pick<SwarmIdentity, 'nodeId' | 'swarmId'>,
  member: { readonly committee: Committee; readonly disk: Pick<MemberDisk, 'isFull'> },
): GatewayPorts['checkDisk'] {
  let known: { readonly committee: Committee; readonly callers: Callers } | undefined;
  return (subject) => {
    if (!member.disk.isFull) return undefined;
    const { committee } = member;
    if (known?.committee !== committee) {
      const verify = verifierPrimitives(committee.table.signatureScheme).verifySignature;
      known = { committee, callers: new Callers({ hash: nativeHash, swarmId, committee, verify }) };
    }
    const { callers } = known;
    const isAccepted =
      'signer' in subject
        ? subject.decodeRequests().every((request) => isEssential(request, subject, callers))
        : isEssential(subject, undefined, callers);
    if (isAccepted) return undefined;
    return reject(
      'disk_full',
      `the disk of ${nodeId} is nearly full, so it accepts no new writes: try another member, or ask its operator to ${DISK_REMEDY}`,
    );
  };
}
