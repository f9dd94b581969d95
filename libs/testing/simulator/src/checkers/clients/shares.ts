import { POOL, SHARE_NAMES, type Limits, type Resource, type Share } from '@concordat/shared-state';
import type { Census } from './census';
import type { ClientModel, Findings, Step } from './model';

const RULE = 'client-shares';

const limitOf = (model: ClientModel, limits: Limits, resource: Resource): number =>
  ({ ...limits, tickets: 20_000, records: model.table.clientsMax, clients: 100_000 })[resource];

const currentShares = ({ shares, parties }: ClientModel): Map<string, Share> =>
  new Map([...shares].filter(([holder]) => holder === POOL || parties.includes(holder)));

const totalOf = (shares: ReadonlyMap<string, Share>, resource: Resource): number =>
  [...shares.values()].reduce((sum, share) => sum + (share[resource] ?? 0), 0);

/** Returns the share of a party or of the pool (Spec §17.4), or Infinity if only the swarm's limit applies. */
export function shareOf(model: ClientModel, census: Census, holder: string, resource: Resource): number {
  const { parties, rules } = model;
  const shares = currentShares(model);
  const setFor = (each: string): number | undefined => shares.get(each)?.[resource];
  const set = setFor(holder);
  if (set !== undefined) return set;
  if (holder !== POOL && !parties.includes(holder)) return 0;
  const limit = limitOf(model, model.limits, resource);
  const taken = totalOf(shares, resource);
  if (resource !== 'clients' && rules.default_shares !== 'on')
    return holder === POOL && rules.default_shares !== 'off' && (taken > 0 || resource === 'bytes')
      ? limit - taken
      : Infinity;
  const departed = census.sum((account) => account !== POOL && !parties.includes(model.partyOf(account) ?? ''));
  const whole = resource === 'bytes' || resource === 'records' ? Math.ceil((limit * 15) / 16) : limit;
  const rest = Math.max(0, whole - taken - (resource === 'records' ? 0 : departed[resource]));
  const unset = parties.filter((party) => setFor(party) === undefined).length;
  const hasPool = resource !== 'clients' && setFor(POOL) === undefined;
  const ofPool = hasPool ? Math.floor(rest / (unset === 0 ? 1 : 4)) : 0;
  return holder === POOL ? ofPool : Math.floor((rest - ofPool) / unset);
}

/** Returns the quota of a client's account, or of a party's callers without a key (Spec §17.3). */
export function quotaOf(model: ClientModel, census: Census, account: string, resource: Resource): number {
  if (resource === 'clients') return Infinity;
  const client = model.clients.get(account);
  const share = shareOf(model, census, model.partyOf(account) ?? POOL, resource);
  const part = resource === 'bytes' ? model.clientBytesPart : 1 / 4;
  return client === undefined ? Math.ceil(share / 2) : (client.quota[resource] ?? Math.ceil(share * part));
}

/** Checks a request that changes the operators' rules, and applies it to the model. */
export function checkRules(
  model: ClientModel,
  findings: Findings,
  step: Step<'set_share' | 'set_limits' | 'set_access' | 'set_namespace'>,
): void {
  const { actor, request, status } = step;
  if (!actor.hasOperatorRights) {
    findings.expect(RULE, 'the result', status, 'NOT_PERMITTED');
    findings.reach('share_without_rights');
  } else if (request.op === 'set_access') {
    findings.expect(RULE, 'the result', status, 'ok');
    const { closed = model.rules.closed, default_shares: isOn, owners_by_party: byParty } = request;
    model.rules = { ...model.rules, closed, ...(isOn !== undefined && { default_shares: isOn ? 'on' : 'off' }) };
    if (byParty !== undefined) model.rules = { ...model.rules, owners_by_party: byParty };
  } else if (request.op === 'set_namespace') {
    if (status === 'ok')
      model.namespaces.set(request.prefix, { writers: request.writers ?? [], readers: request.readers ?? [] });
  } else checkDivision(model, findings, { ...step, request });
}

function checkDivision(
  model: ClientModel,
  findings: Findings,
  { request, status }: Step<'set_share' | 'set_limits'>,
): void {
  const shares = currentShares(model);
  const limits = { ...model.limits, ...(request.op === 'set_limits' && request) };
  if (request.op === 'set_share') {
    const merged = { ...shares.get(request.party), ...request };
    shares.set(request.party, Object.fromEntries(Object.entries(merged).filter(([, max]) => typeof max === 'number')));
  }
  const isAbove = SHARE_NAMES.some((resource) => {
    const excessBefore = totalOf(currentShares(model), resource) - limitOf(model, model.limits, resource);
    return totalOf(shares, resource) - limitOf(model, limits, resource) > Math.max(0, excessBefore);
  });
  const isOfStranger = [...shares.keys()].some((holder) => holder !== POOL && !model.parties.includes(holder));
  findings.expect(RULE, 'the result', status, isAbove || isOfStranger ? 'INVALID_FIELD' : 'ok');
  if (isAbove && !isOfStranger) findings.reach('shares_above_limit');
  if (status !== 'ok') return;
  model.limits = limits;
  model.shares.clear();
  for (const [holder, share] of shares) if (Object.keys(share).length > 0) model.shares.set(holder, share);
  if (request.op === 'set_share') findings.reach('share_set');
}
