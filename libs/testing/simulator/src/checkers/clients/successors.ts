import type { Version } from '@concordat/page-tree';
import { Reader } from '@concordat/protocol';
import { POOL, SharedState, successorState, type Basis, type Limits } from '@concordat/shared-state';
import { isOpen } from '../tickets';
import { Census } from './census';
import type { ClientModel, Findings } from './model';
import { checkReports } from './reports';

const RULE = 'client-successor';
/** Only a second successor shows whether the first one has reset the transient bytes. */
const GENERATIONS = 2;

const permanentItemsOf = ({ keys, tickets }: Census): unknown[] => [
  ...[...keys].filter(([, { lease }]) => lease === 0),
  ...[...tickets].map(([id, { account, state }]) => [id, account, isOpen(state)]),
];

const itemCountOf = ({ keys, tickets, leases, claims, uploads }: Census): number =>
  keys.size + tickets.size + leases.size + claims.size + uploads.size;

/**
 * Builds the successors of the state after a batch, with the same members. They must keep the clients, the rules and the
 * permanent items, and their balances must equal a new census (Spec §7.13).
 */
export function checkSuccessors(
  model: ClientModel,
  findings: Findings,
  basis: Basis,
  old: { readonly limits: Limits; readonly pages: Version | undefined },
): void {
  if (!model.isActive || old.pages === undefined) return;
  const before = new Census(old.pages);
  const permanent = permanentItemsOf(before);
  let { pages } = old;
  for (let generation = 1; generation <= GENERATIONS; generation++) {
    const ofSuccessor: Findings = {
      reach: (event) => findings.reach(event),
      expect: (_, subject, ...values) => findings.expect(RULE, `in successor ${generation}, ${subject}`, ...values),
    };
    const initial = successorState(basis.hash, { ...old, pages }, model.time + generation);
    pages = initial.pages;
    const census = new Census(pages);
    ofSuccessor.expect(RULE, 'the list of permanent items', permanentItemsOf(census), permanent);
    ofSuccessor.expect(RULE, 'the number of items', itemCountOf(census), permanent.length);
    checkReports(
      model,
      ofSuccessor,
      SharedState.read(basis, new Reader(initial.counters), pages, initial.revision),
      census,
    );
  }
  noteCases(model, findings, before);
}

function noteCases(model: ClientModel, findings: Findings, { keys, claims, tickets, uploads }: Census): void {
  const cases = [
    ['closed', model.rules.closed],
    ['shares', model.shares.size > 0],
    ['revoked', [...model.clients.values()].some(({ state }) => state === 'revoked')],
    ['leased_key', [...keys.values()].some(({ account, lease }) => account !== POOL && lease !== 0)],
    ['lock', [...claims.values()].some(({ account }) => account !== POOL)],
    ['open_ticket', [...tickets.values()].some(({ account, state }) => account !== POOL && isOpen(state))],
    ['upload', [...uploads.values()].some((requester) => model.clients.has(requester))],
  ] as const;
  for (const [name, applies] of cases) if (applies) findings.reach(`successor_of_${name}`);
}
