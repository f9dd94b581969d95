import type { Hash } from '@concordat/protocol';
import { splitArguments, type StateOperation } from '@concordat/shared-state';
import { asChange } from '../../operators/proposals';
import { largeArgumentsOf } from '../../tickets/large-arguments';
import { isUpgraded, upgrades } from '../governance';
import { JOB, SHARED } from '../names';
import type { Script, Stage } from '../stage';

const TTL_MS = 500;
const LOCK = `${SHARED}border`;
/** The rounds after which a swarm with protocol 4 is upgraded, and the length of each setting of the rule. */
const UPGRADE_ROUND = 2;
const SETTING_ROUNDS = { on: 7, off: 3 } as const;

/** Draws a request on a lease of any caller without a key. */
function leaseRequest({ random, view }: Stage): StateOperation {
  const leases = [...view.leases.values()].filter(({ owner }) => owner === '').map(({ id }) => id);
  if (leases.length === 0 || random.chance(0.2)) return { op: 'grant', ttl_ms: TTL_MS };
  const lease = random.pick(leases);
  return random.pick<StateOperation>([
    { op: 'put', key: `${LOCK}/leased`, value: '', lease },
    { op: 'acquire', name: LOCK, lease },
    { op: 'release', name: LOCK, lease },
    { op: 'renew', leases },
    { op: 'revoke', lease },
  ]);
}

/** The callers of both parties use the same call ids, which change every second round. */
function lockRequest({ random }: Stage, round: number): StateOperation {
  const call = { name: LOCK, call_id: String(round >> 1).padStart(16, '0') };
  return random.chance(0.7) ? { op: 'lock', ...call, ttl_ms: TTL_MS } : { op: 'cancel_lock', ...call };
}

function ticketRequest({ random, view }: Stage): StateOperation {
  const open = [...view.tickets.registry.open.values()].filter(({ requester }) => requester === '');
  if (open.length > 0 && random.chance(0.6)) return { op: 'revoke_ticket', ticket: random.pick(open).id };
  return { op: 'ask', kind: JOB, key: `job-${random.u32()}`, arguments: '{}' };
}

/** Lets one party upload large arguments. The other party then requests the ticket before the first does. */
function uploadForBoth({ random, sender, parties }: Stage, hash: Hash): void {
  const key = `job-${random.u32()}`;
  const { ask, uploads } = splitArguments(hash, { op: 'ask', kind: JOB, key }, largeArgumentsOf(key));
  const [uploader = 0, other = 0] = random.shuffled(parties);
  sender.asGateway(uploader, uploads);
  sender.asGateway(other, [ask]);
  sender.asGateway(uploader, [ask]);
}

/** Lets the callers without a key of two parties use each other's items, while the operators switch the rule. */
export function* crossBorders(first: Stage, hash: Hash): Script {
  const { random, sender, parties } = first;
  for (let round = 0, stage = first; ; round++, stage = yield) {
    const isOn = round % (SETTING_ROUNDS.on + SETTING_ROUNDS.off) < SETTING_ROUNDS.on;
    if (round >= UPGRADE_ROUND && !isUpgraded(stage, 'ownershipByParty')) stage.govern(upgrades(stage));
    else if (round >= UPGRADE_ROUND && isOn !== (stage.view.clients.rules.owners_by_party ?? false))
      stage.govern([asChange({ op: 'set_access', owners_by_party: isOn })]);
    for (const party of random.shuffled(parties))
      sender.asGateway(party, [leaseRequest(stage), lockRequest(stage, round), ticketRequest(stage)]);
    if (random.chance(0.1)) uploadForBoth(stage, hash);
  }
}
