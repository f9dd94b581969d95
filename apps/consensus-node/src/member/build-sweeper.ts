import { ClientSweeper, type SweeperPorts } from '@concordat/gateway';
import { encodeStateRequest } from '@concordat/shared-state';
import { type OrderRequest } from '../requests/order-request';
import { type StatusPort } from './member-port';
import { ownView } from './unready';

const STATE_TICK = encodeStateRequest({ op: 'tick' });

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
      return member.state().votes && swarm.reachesQuorum && !isBehind && !member.isLeaving && !member.migration;
    },
    now: () => member.now(),
    monotonicMs: () => member.monotonicMs(),
    orderTick: (done) => void order('state', STATE_TICK).then(done),
  });
}
