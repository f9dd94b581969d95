import { epoch, invariant, provenKey, sequence, type MemberChange, type TableStep } from '@concordat/protocol';
import type { OperatorChange, StateOperation } from '@concordat/shared-state';
import { nodeName } from '../world/epoch-history';
import { holdersIn } from './facts';
import { operatorsOf, type Stage } from './stage';

export const asChange = (request: StateOperation): OperatorChange => ({ kind: 'state', request }) as OperatorChange;

/** Returns a request that needs operator rights. There are few of them, so that changes repeat and supersede each other. */
export function privilegedRequest({ random, kinds: [kind] }: Stage): StateOperation {
  const version = random.between(1, 2);
  if (random.chance(0.6)) return { op: 'put', key: '~agent/key', value: `${version}` };
  const terms = { name: kind, kinds: [kind], requesters: 'anybody', rule: 0, executors: [] } as const;
  return { op: 'set_policy', ...terms, life_ms: 1000 * version };
}

export function reputationChange({ random, facts }: Stage): MemberChange {
  const { name } = random.pick(holdersIn(facts(), 'member'));
  return { kind: 'reputation', node_id: name, behavior_score: random.pick([0, 0.5]), reason: '' };
}

/** Returns a change of the members that keeps f, so that the Byzantine members are still tolerated. */
function memberChange(stage: Stage): MemberChange {
  const { cluster, random, keyring, facts } = stage;
  const { f, certificateForm } = cluster.options;
  const outside = cluster.members.find(({ index }) => !facts().has(`member/${nodeName(index)}`));
  const { index } = outside ?? random.pick(cluster.members);
  const nodeId = nodeName(index);
  const hasSpare = holdersIn(facts(), 'member').length > 3 * f + 1;
  if (outside === undefined && random.chance(hasSpare ? 0.8 : 0.1)) return { kind: 'leave', node_id: nodeId, f };
  const key = cluster.keys[index]?.take();
  invariant(key !== undefined, 'every node must have keys');
  const signer = keyring.signerOf(keyring.add(key));
  const bls = certificateForm === 'bls-aggregate' ? { bls: cluster.signatures.blsKeyOf(key) } : {};
  const claim = { epoch: epoch(0), stableSequence: sequence(0), nodeId, publicKey: key.publicKey, ...bls };
  const proven = provenKey(keyring.swarm.swarmId, claim, (bytes) => signer.sign(bytes));
  return outside === undefined ? { kind: 'rotate', ...proven } : { kind: 'join', ...proven, f };
}

/** Returns a change after which the hostile operators are still below the threshold, and the honest ones can reach it. */
function operatorsChange(stage: Stage): TableStep {
  const { random, keyring, honestMin } = stage;
  const hostile = operatorsOf(stage, 'hostile').map(({ key }) => key);
  const { name, key } = random.pick(operatorsOf(stage, 'honest'));
  const choice = random.pick(['add', 'rotate', 'expel', 'threshold']);
  if (choice === 'add') return { kind: 'operators', add: [{ name: 'newcomer', key: keyring.add() }] };
  if (choice === 'rotate') return { kind: 'operators', remove: [key], add: [{ name, key: keyring.add() }] };
  if (choice === 'expel' && hostile.length > 0)
    return { kind: 'operators', remove: hostile, threshold: random.between(1, honestMin) };
  return { kind: 'operators', threshold: random.between(hostile.length + 1, honestMin) };
}

export function guardChange({ facts, keyring }: Stage): TableStep {
  if (facts().has('guard/logger')) return { kind: 'dismiss', node_id: 'logger' };
  const until = Number.MAX_SAFE_INTEGER;
  return { kind: 'appoint', node_id: 'logger', role: 'memory-logger', public_key: keyring.add(), until };
}

/** Returns a change that honest operators may want now. It can be invalid by the time that it is approved. */
export function honestChange(stage: Stage): OperatorChange {
  const { random, facts } = stage;
  const name = stage.kinds.find((kind) => facts().has(`halt/kind/${kind}`));
  if (name !== undefined && random.chance(0.4)) return asChange({ op: 'resume', scope: 'kind', name });
  if (random.chance(0.35)) return asChange(privilegedRequest(stage));
  if (random.chance(0.1))
    return { kind: 'together', changes: [memberChange(stage), operatorsChange(stage), guardChange(stage)] };
  return random.pick([memberChange, memberChange, reputationChange, operatorsChange, operatorsChange, guardChange])(
    stage,
  );
}
