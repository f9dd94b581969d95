import { namedOperators, toBase64Url, type EpochTable, type TableStep } from '@concordat/protocol';
import { isFailure, type OperatorChange, type Result, type StateChange, type StateView } from '@concordat/shared-state';
import { BOARD } from '../applications/board-code';
import { effectOf } from './request-effects';

/** Everything that operators control in a schedule, by item, such as `member/node-1` or `threshold`. */
export type Facts = ReadonlyMap<string, string>;
type Step = TableStep | StateChange;

/** Reads the facts from a member table and a shared state. Only the keys that start with `prefix` are facts. */
export function factsOf(table: EpochTable, state?: StateView, prefix = ''): Facts {
  const facts = new Map([['threshold', String(table.operatorThreshold ?? 1)]]);
  for (const { name, key } of namedOperators(table)) facts.set(`operator/${name}`, key);
  for (const { nodeId, publicKey } of table.guards ?? []) facts.set(`guard/${nodeId}`, toBase64Url(publicKey));
  for (const { nodeId, publicKey, reputation } of table.members)
    facts.set(`member/${nodeId}`, toBase64Url(publicKey)).set(`reputation/${nodeId}`, String(reputation));
  for (const { nodeId, protocol } of table.members) facts.set(`upgrade/${nodeId}`, String(protocol));
  if (state === undefined) return facts;
  for (const { key, value } of state.list({ prefix }).entries) facts.set(`key/${key}`, value);
  for (const { name, life_ms: lifeMs } of state.tickets.policies.list().policies)
    facts.set(`policy/${name}`, String(lifeMs));
  for (const { name, limit } of state.tickets.budgets.all(0)) facts.set(`budget/${name}`, String(limit));
  for (const { scope, name } of state.tickets.halts.all) facts.set(`halt/${scope}/${name}`, 'halted');
  const board = state.resultFor(undefined, { op: 'get_app', app: BOARD }, 0) as Result<'get_app'>;
  if (!isFailure(board)) facts.set(`app/${BOARD}`, String(board.app.code.length));
  return facts;
}

/** Returns the names and public keys of the operators or of the members. */
export const holdersIn = (facts: Facts, role: 'operator' | 'member'): { name: string; key: string }[] =>
  [...facts].flatMap(([item, key]) => (item.startsWith(`${role}/`) ? { name: item.slice(role.length + 1), key } : []));

export const thresholdIn = (facts: Facts): number => Number(facts.get('threshold'));

const protocolIn = (facts: Facts): number =>
  Math.min(...holdersIn(facts, 'member').map(({ name }) => Number(facts.get(`upgrade/${name}`))));

function stepsOf(change: OperatorChange): readonly Step[] {
  if (change.kind === 'override') throw new RangeError('the reference model has no overrides');
  return change.kind === 'together' ? change.changes : [change];
}

function itemOf(step: Exclude<Step, { kind: 'operators' }>): string {
  if (step.kind === 'appoint' || step.kind === 'dismiss') return `guard/${step.node_id}`;
  if (step.kind === 'reputation' || step.kind === 'upgrade') return `${step.kind}/${step.node_id}`;
  if (step.kind !== 'state') return `member/${step.node_id}`;
  return effectOf(step.request).item;
}

/** Returns the items for which a change supersedes earlier approvals (Spec §16.5). */
export const itemsOf = (change: OperatorChange): string[] =>
  stepsOf(change).flatMap((step) => {
    if (step.kind === 'state' && step.request.op === 'remove_app')
      return (['remove_app', 'pause_app', 'restore_app'] as const).map((op) => effectOf({ ...step.request, op }).item);
    if (step.kind !== 'operators') return itemOf(step);
    const added = (step.add ?? []).map(({ name }) => `operator/${name}`);
    return step.threshold === undefined ? added : [...added, 'threshold'];
  });

/**
 * The reference model of changes. Returns the facts after a change, or undefined if the change must be refused.
 * `usedKeys` contains every key that has been in a member table.
 */
export function factsAfter(before: Facts, change: OperatorChange, usedKeys: ReadonlySet<string>): Facts | undefined {
  const facts = new Map(before);
  return stepsOf(change).every((step) => applyStep(facts, step, usedKeys)) ? facts : undefined;
}

function applyStep(facts: Map<string, string>, step: Step, usedKeys: ReadonlySet<string>): boolean {
  if (step.kind === 'operators') return applyOperators(facts, step, usedKeys);
  const item = itemOf(step);
  const old = facts.get(item);
  switch (step.kind) {
    case 'state': {
      const { value } = effectOf(step.request);
      if (value === null) return facts.delete(item);
      if (value !== undefined) facts.set(item, value);
      return true;
    }
    case 'appoint':
      facts.set(item, step.public_key);
      return true;
    case 'dismiss':
      return facts.delete(item);
    case 'upgrade':
      facts.set(item, String(step.protocol));
      return step.protocol > Number(old);
    case 'join':
      facts.set(`upgrade/${step.node_id}`, String(protocolIn(facts)));
      facts.set(item, step.public_key).set(`reputation/${step.node_id}`, '1000000');
      return old === undefined && !usedKeys.has(step.public_key);
    case 'rotate':
      facts.set(item, step.public_key);
      return old !== undefined && !usedKeys.has(step.public_key);
    case 'leave':
      facts.delete(`upgrade/${step.node_id}`);
      facts.delete(`reputation/${step.node_id}`);
      return facts.delete(item) && holdersIn(facts, 'member').length > 3 * (step.f ?? 0);
    case 'reputation':
      facts.set(item, String(Math.round((7 * Number(old) + 3_000_000 * step.behavior_score) / 10)));
      return old !== undefined;
    default:
      throw new RangeError(`the reference model has no change of the kind ${step.kind}`);
  }
}

function applyOperators(
  facts: Map<string, string>,
  { add = [], remove = [], threshold = thresholdIn(facts) }: Extract<Step, { kind: 'operators' }>,
  usedKeys: ReadonlySet<string>,
): boolean {
  if (add.length + remove.length === 0 && threshold === thresholdIn(facts)) return false;
  const removed = holdersIn(facts, 'operator').filter(({ key }) => remove.includes(key));
  for (const { name } of removed) facts.delete(`operator/${name}`);
  for (const { name, key } of add) {
    if (usedKeys.has(key) || facts.has(`operator/${name}`)) return false;
    facts.set(`operator/${name}`, key);
  }
  facts.set('threshold', String(threshold));
  return removed.length === remove.length && threshold <= holdersIn(facts, 'operator').length;
}
