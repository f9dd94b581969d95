import { ApiError } from '@concordat/api';
import { FAILURES } from '@concordat/shared-state';
import { orderState } from '../api/order-state';
import { type OrderingPort } from '../member/member-port';
import { type MemberLogger } from '../telemetry/member-log';
import { type ClientChange, type ClientChanges } from './client-changes';

const ORDER_MS = 10_000;

/** Returns whether execution has refused a request, and would refuse it again. */
const isFinal = ({ code }: ApiError): boolean => Object.hasOwn(FAILURES, code) && code !== 'ENVELOPE_FULL';

/** Returns false if the change must be ordered again later. */
async function orderChange(member: OrderingPort, changes: ClientChanges, change: ClientChange): Promise<boolean> {
  if (!changes.isOnDisk(change)) return true;
  try {
    await orderState(member, change.request.op, { ...change.request, timeout_ms: ORDER_MS });
    changes.finish(change);
  } catch (thrown) {
    if (!(thrown instanceof ApiError)) throw thrown;
    if (!isFinal(thrown)) return false;
    changes.finish(change, { code: thrown.code, message: thrown.message });
  }
  return true;
}

/**
 * Tries once to order each waiting change. An admission never overtakes an earlier change, which may free its name. A
 * revocation waits only for changes of the same client, because a member with a full disk refuses admissions.
 */
export async function orderChanges(
  member: OrderingPort,
  changes: ClientChanges,
  logger: Pick<MemberLogger, 'error'>,
): Promise<void> {
  const delayed = new Set<string>();
  for (const change of changes.pending()) {
    const { committee, nodeId } = member;
    if (member.migration !== undefined || committee.indexOf(nodeId) === undefined) return;
    if (!member.swarm().reachesQuorum) return;
    const id = member.shared.view.clients.get(change.id)?.id ?? change.id;
    const mustWait = change.request.op === 'admit_client' ? delayed.size > 0 : delayed.has(id);
    try {
      if (mustWait || !(await orderChange(member, changes, change))) delayed.add(id);
    } catch (error) {
      delayed.add(id);
      logger.error({ err: error, file: change.file }, 'a file in CLIENT_CHANGES_DIR cannot be read or removed');
    }
  }
}
