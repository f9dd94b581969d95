import { canonicalJson, isRecord } from '@concordat/protocol';
import type { Ticket } from '@concordat/shared-state';
import { LARGE_ARGUMENTS } from '../../clients/focus/invoices';
import { isOpen } from '../tickets';
import type { ClientModel, Findings, Step } from './model';
import { checkRejections } from './rejections';
import { shownTo } from './shown-tickets';
import { hasKindInScope } from './terms';
import { hasRun, type Known } from './ticket-memory';

const RULE = 'ticket-equal';
/** The number of runs, and of waiting tickets, in a result. */
const LISTED = 3;
/** The number of tickets that one page compares with the large arguments. No other search needs a second page. */
const LARGE_PAGE = 2;

type Search = Step<'equal_tickets'>['request'];

/** Returns true if `wider` has at most additional fields. No workload ignores a value inside a list. */
function extendsValue(wider: unknown, value: unknown): boolean {
  if (!isRecord(wider) || !isRecord(value) || Object.keys(value).length === 0)
    return canonicalJson(wider) === canonicalJson(value);
  return Object.entries(value).every(([name, each]) => name in wider && extendsValue(wider[name], each));
}

function without(value: unknown, pointers: readonly string[], path = ''): unknown {
  if (!isRecord(value)) return value;
  const kept = Object.entries(value).filter(([name]) => !pointers.includes(`${path}/${name}`));
  return Object.fromEntries(kept.map(([name, each]) => [name, without(each, pointers, `${path}/${name}`)]));
}

/** Compares parsed values, where members compare texts. Parameters become fields that are named by their position. */
function areSimilar(one: string, other: string, { ignore = [], by_position: byPosition = false }: Search): boolean {
  const [first, second] = [one, other].map((text) => {
    const value: unknown = JSON.parse(text);
    return without(byPosition ? Object.fromEntries([value].flat().entries()) : value, ignore);
  });
  return extendsValue(first, second) || extendsValue(second, first);
}

/** Checks that a search returns exactly the equal actions (Spec §15.12). */
export function checkEqual(model: ClientModel, findings: Findings, step: Step<'equal_tickets'>): void {
  const { actor, request, result, status } = step;
  const { memory } = model;
  const { kind, resource = '', digest, before = Infinity } = request;
  const own = memory.all.get(request.ticket ?? 0);
  const isOwnWhole = own !== undefined && shownTo(model, actor.id, own, {}).partial === undefined;
  const isInScope = hasKindInScope(model, actor.id, kind);
  if (!isInScope || (request.ticket !== undefined && !isOwnWhole)) {
    findings.expect(RULE, 'the result', status, isInScope ? 'UNKNOWN_TICKET' : 'NO_POLICY');
    return;
  }
  const text = own === undefined ? (request.arguments ?? null) : (own.ticket.arguments ?? LARGE_ARGUMENTS);
  const isExact = (ticket: Ticket): boolean => ticket.digest === digest;
  const isSimilar = ({ arguments: other }: Ticket): boolean =>
    text !== null && other !== null && areSimilar(text, other, request);
  const among = (tickets: Iterable<Known>, matches: (ticket: Ticket) => boolean): Known[] =>
    [...tickets]
      .filter((each) => each !== own && each.ticket.kind === kind && each.ticket.resource === resource)
      .filter(({ ticket }) => matches(ticket))
      .reverse();
  const isRunning = ({ state }: Ticket): boolean => state === 'started' || state === 'unsure';
  const running = among(memory.all.values(), (each) => isRunning(each) && each.id < before);
  const page = text === LARGE_ARGUMENTS ? running.slice(0, LARGE_PAGE) : running;
  const next = page.length < running.length ? page.at(-1)?.ticket.id : null;
  const equal = page.filter(({ ticket }) => isExact(ticket) || isSimilar(ticket));
  const ran = among(next === null ? memory.runs : [], isExact);
  const waiting = among(
    next === null ? memory.all.values() : [],
    (each) => isOpen(each.state) && !isRunning(each) && isExact(each),
  );
  const tickets = [...equal, ...ran.slice(0, LISTED), ...waiting.slice(0, LISTED)]
    .map((known) => shownTo(model, actor.id, known, isExact(known.ticket) ? { resource, digest } : { resource }))
    .sort((a, b) => b.id - a.id);
  const more = ran.length > LISTED || waiting.length > LISTED;
  const indexed =
    memory.indexedAt !== undefined || [...memory.all.values()].every(({ ticket }) => isOpen(ticket.state));
  const hasRejections = own !== undefined && next === null && memory.hasRejectionIndex;
  const rejections = hasRejections && { rejections: checkRejections(model, findings, step, own.ticket) };
  const expected = { revision: result.revision, tickets, next, more, indexed, ...rejections };
  findings.expect(RULE, 'the result', result, expected);

  if (equal.some(({ ticket }) => !isExact(ticket))) findings.reach('similar_action_found');
  if (equal.length < running.length && text !== null) findings.reach('other_action_skipped');
  if (waiting.length > 0 && tickets.some(hasRun)) findings.reach('run_found_beside_waiting');
  if (next !== null) findings.reach('equal_search_paged');
  if (more) findings.reach('equal_list_shortened');
  for (const { partial } of tickets) if (partial !== undefined) findings.reach(`${partial}_action_found`);
}
