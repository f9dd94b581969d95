import { DAY_MS, Reader } from '@concordat/protocol';
import { POOL, SharedState, successorState, type Basis, type Limits } from '@concordat/shared-state';
import { prepareWrite } from '../../reads/replay';
import { isOpen } from '../tickets';
import { Census } from './census';
import type { ClientModel, Findings } from './model';
import { checkReports } from './reports';
import { isShrunk, lifeOf, type Known } from './ticket-memory';

const RULE = 'client-successor';
/** Only a second successor shows whether the first one has reset the transient bytes. */
const GENERATIONS = 2;
/** A jump of log time that exceeds every period of a schedule. */
const JUMP_MS = 1000 * DAY_MS;
/** Each age is well beyond one of the periods that schedules use: seconds, 30 days and 400 days. */
const AGES_MS = [2, 32, 402].map((days) => days * DAY_MS);

const permanentItemsOf = ({ keys, tickets, records }: Census): unknown[] => [
  ...records,
  ...[...keys].filter(([, { lease }]) => lease === 0),
  ...[...tickets].map(([id, { account, state }]) => [id, account, isOpen(state)]),
];

const itemCountOf = ({ keys, tickets, leases, claims, uploads, records }: Census): number =>
  keys.size + tickets.size + records.size + leases.size + claims.size + uploads.size;

/**
 * Builds the successors of the state after a batch, with the same members. They must keep the clients, the rules and the
 * permanent items, and their balances must equal a new census (Spec §7.13).
 */
export function checkSuccessors(
  model: ClientModel,
  findings: Findings,
  basis: Basis,
  { limits, census: before }: { readonly limits: Limits; readonly census: Census },
): void {
  let pages = before.version;
  if (!model.isActive || pages === undefined) return;
  const permanent = permanentItemsOf(before);
  for (let generation = 1; generation <= GENERATIONS; generation++) {
    const ofSuccessor: Findings = {
      reach: (event) => findings.reach(event),
      expect: (_, subject, ...values) => findings.expect(RULE, `in successor ${generation}, ${subject}`, ...values),
    };
    const initial = successorState(basis.hash, { limits, pages }, model.time + generation);
    pages = initial.pages;
    const census = new Census(pages, before);
    ofSuccessor.expect(RULE, 'the list of permanent items', permanentItemsOf(census), permanent);
    ofSuccessor.expect(RULE, 'the number of items', itemCountOf(census), permanent.length);
    const state = SharedState.read(basis, new Reader(initial.counters), pages, initial.revision);
    checkReports(model, ofSuccessor, state, census);
    if (generation === GENERATIONS) checkJump(model, ofSuccessor, basis, state);
  }
  noteCases(model, findings, before);
}

/** Lets the log time of a successor jump. The keys whose period had not ended must still be remembered afterwards. */
function checkJump({ memory, time }: ClientModel, findings: Findings, basis: Basis, state: SharedState): void {
  const remembered = memory.runs.filter(
    (known) => (isShrunk(known) || known.rememberMs > 0) && known.endedAt + lifeOf(known) > time,
  );
  if (remembered.length === 0) return;
  prepareWrite(state, time + JUMP_MS);
  for (const { ticket } of remembered) {
    const { id, kind, key } = ticket;
    const result = state.resultFor(undefined, { op: 'find_ticket', kind, key }, time + JUMP_MS);
    const found = 'ticket' in result ? result.ticket : undefined;
    findings.expect(RULE, `after a jump, the key ${key}`, [found?.id ?? 0, found?.partial ?? ''], [id, 'shrunk']);
  }
  checkAging(findings, basis, state, remembered);
}

/** Builds a successor whose log time is earlier. Each record must last there for its period, and no longer. */
function checkAging(findings: Findings, basis: Basis, before: SharedState, remembered: readonly Known[]): void {
  before.endBatch();
  const pages = before.commit();
  if (pages === undefined) return;
  const initial = successorState(basis.hash, { limits: before.limits, pages }, 0);
  const state = SharedState.read(basis, new Reader(initial.counters), initial.pages, initial.revision);
  prepareWrite(state, 0);
  for (const ageMs of AGES_MS) {
    state.endBatch();
    prepareWrite(state, ageMs);
    for (const known of remembered) {
      const { kind, key } = known.ticket;
      const result = state.resultFor(undefined, { op: 'find_ticket', kind, key }, ageMs);
      const isKept = 'ticket' in result && result.ticket !== null;
      findings.expect(RULE, `whether the key ${key} is remembered after ${ageMs} ms`, isKept, lifeOf(known) > ageMs);
    }
  }
}

function noteCases(model: ClientModel, findings: Findings, { keys, claims, tickets, uploads, records }: Census): void {
  const cases = [
    ['closed', model.rules.closed],
    ['shares', model.shares.size > 0],
    ['revoked', [...model.clients.values()].some(({ state }) => state === 'revoked')],
    ['leased_key', [...keys.values()].some(({ account, lease }) => account !== POOL && lease !== 0)],
    ['lock', [...claims.values()].some(({ account }) => account !== POOL)],
    ['open_ticket', [...tickets.values()].some(({ account, state }) => account !== POOL && isOpen(state))],
    ['upload', [...uploads.values()].some((requester) => model.clients.has(requester))],
    ['key_record', records.size > 0],
    ['later_key', model.laterKeys.size > 0],
  ] as const;
  for (const [name, applies] of cases) if (applies) findings.reach(`successor_of_${name}`);
}
