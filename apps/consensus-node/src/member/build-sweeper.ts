import { ClientSweeper, type SweeperPorts } from '@concordat/gateway';
import { asciiBytes, supports } from '@concordat/protocol';
import { encodeStateRequest } from '@concordat/shared-state';
import { type OrderRequest } from '../requests/order-request';
import { type StatusPort } from './member-port';
import { ownView } from './unready';

const STATE_TICK = encodeStateRequest({ op: 'tick' });
/**
 * The request that advances log time under protocol 1. That protocol has no no-op request, so an ordinary proposal is
 * used.
 */
const GENERAL_TICK = asciiBytes('{"concordat":"tick"}');

/** Builds the component that removes expired clients from the table in which the members track clients' nonces. */
export function buildSweeper(
  member: StatusPort,
  order: OrderRequest,
  expiredClients: SweeperPorts['expiredClients'],
): ClientSweeper {
  return new ClientSweeper({
    state: () => member.state(),
    committee: () => member.committee,
    self: () => member.self,
    expiredClients,
    canOrder() {
      const swarm = member.swarm();
      const isBehind = ownView(swarm, member.nodeId)?.state === 'behind';
      return member.state().votes && swarm.reachesQuorum && !isBehind && !member.isLeaving;
    },
    now: () => member.now(),
    monotonicMs: () => member.monotonicMs(),
    orderTick(done) {
      const hasState = supports(member.committee.table, 'sharedState');
      void (hasState ? order('state', STATE_TICK) : order('general', GENERAL_TICK)).then(done);
    },
  });
}
