import { isMemberChange } from '@concordat/protocol';
import type { OperatorChange, StateOperation } from '@concordat/shared-state';
import type { Acting } from '../state/state-handler';
import { holdersIn, thresholdIn } from './facts';
import type { Approving } from './keyring';
import { asChange, honestChange, privilegedRequest, reputationChange } from './proposals';
import { approvalBy, LONG_LIFE_MS, operatorsOf, type Stage } from './stage';

/** The fraction of signatures that are handed to a hostile operator, who submits them late or never. */
const HELD_BACK_RATE = 0.12;
const LAST_KEY = '~agent/last';

function send({ random, outbox, overheard }: Stage, signed: Stage['overheard'][number]): void {
  overheard.push(signed);
  if (!random.chance(HELD_BACK_RATE)) outbox.post(signed);
}

/**
 * Lets the honest operators, or the members, approve one change over several rounds. Some approvals expire quickly, and
 * some are withdrawn. The generator yields once for each round.
 */
export function* campaign(stage: Stage): Acting {
  const { random, keyring, facts, position } = stage;
  const change = honestChange(stage);
  const byMembers = isMemberChange(change) && random.chance(0.3);
  for (const { key } of random.shuffled(byMembers ? holdersIn(facts(), 'member') : operatorsOf(stage, 'honest'))) {
    send(stage, approvalBy(stage, key, change, random.chance(0.2) ? random.between(20, 200) : LONG_LIFE_MS));
    if (random.chance(0.15)) {
      yield;
      send(stage, keyring.withdrawal(key, change, position()));
      yield;
      if (random.chance(0.5)) send(stage, approvalBy(stage, key, change));
    }
    while (random.chance(0.3)) yield;
  }
}

/**
 * Lets just enough honest operators approve a request of another workload, and returns their approvals. Sometimes one
 * operator first tries the request alone, and the last approval arrives separately.
 */
export function approveRequest(stage: Stage, request: StateOperation): Approving[] {
  const { random, facts, outbox, overheard } = stage;
  const signers = random.shuffled(operatorsOf(stage, 'honest')).slice(0, thresholdIn(facts()));
  const approvals = signers.map(({ key }) => approvalBy(stage, key, asChange(request)));
  if (random.chance(0.15)) {
    outbox.post(request, random.pick(signers).key);
    if (approvals.length > 1) for (const late of approvals.splice(-1)) send(stage, late);
  }
  overheard.push(...approvals);
  return approvals;
}

/** Lets one honest operator halt, or make a request that is valid only while the threshold is 1. */
export function actAlone(stage: Stage): void {
  const { random, keyring, outbox } = stage;
  const { key } = random.pick(operatorsOf(stage, 'honest'));
  if (random.chance(0.5)) send(stage, keyring.systemRequest([key], reputationChange(stage)));
  else if (random.chance(0.6)) outbox.post(privilegedRequest(stage), key);
  else outbox.post({ op: 'halt', scope: 'kind', name: random.pick(stage.kinds) }, key);
}

/** Returns the changes that the honest operators still have to make at the end: a write, and the removal of the others. */
export function closingChanges(stage: Stage): OperatorChange[] {
  const remove = operatorsOf(stage, 'hostile').map(({ key }) => key);
  return [
    ...(stage.facts().has(`key/${LAST_KEY}`) ? [] : [asChange({ op: 'put', key: LAST_KEY, value: '' })]),
    ...(remove.length === 0 ? [] : [{ kind: 'operators', remove } as const]),
  ];
}
