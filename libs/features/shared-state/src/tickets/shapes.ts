import { VOTER_NAME_LENGTH_MAX, VOTER_TAGS, VOTER_WEIGHT_MAX } from '@concordat/ballots';
import { bytesOf } from '../callers';
import {
  clientIdText,
  count,
  flag,
  hexDigest as digest,
  integer,
  key,
  list,
  matching,
  must,
  object,
  oneOf,
  pair,
  prefix,
  text,
  type Check,
  type Shape,
} from '../checks';
import { areCanonical } from './canonical-form';
import { TICKET_BOUNDS as BOUNDS } from './bounds';
import type { ArgumentsOperation, TicketOperation } from './requests';
import { ENDS, HALT_SCOPES, RULES, TICKET_STATES } from './types';

const name = matching(/^[\w.:-]{1,64}$/, '1 to 64 letters, digits or _ . : -');
const [ticket, cost, reason] = [integer(1), integer(0, BOUNDS.cost), text(BOUNDS.reasonBytes)];
const timeMs = integer(BOUNDS.timeMsMin, BOUNDS.timeMsMax);
const label: Check = (input) => text(VOTER_NAME_LENGTH_MAX)(input) ?? key(input);

const argumentsText: Check = (input) =>
  text(BOUNDS.argumentBytes)(input) ??
  must(areCanonical(input as string), 'canonical JSON (RFC 8785) with numbers below 2^53');

/** Builds a check for a list without duplicates. */
const distinct =
  (max: number, item: Check, field?: string): Check =>
  (input) => {
    const wrong = list(max, item)(input);
    if (wrong !== undefined) return wrong;
    const names = (input as Record<string, unknown>[]).map((each) => (field === undefined ? each : each[field]));
    return must(new Set(names).size === names.length, `a list that has each ${field ?? 'item'} once`);
  };

const parties = distinct(BOUNDS.parties, clientIdText);
const tags = object({}, Object.fromEntries(VOTER_TAGS.map((tag) => [tag, label])));
const approver = object({ id: clientIdText }, { name: label, weight: integer(1, VOTER_WEIGHT_MAX), tags });
const cap = object({ tag: oneOf(VOTER_TAGS), percent: integer(1, 99) });
const rule: Check = (input) =>
  must(
    oneOf(RULES)(input) === undefined || integer(0, BOUNDS.approvers * VOTER_WEIGHT_MAX)(input) === undefined,
    `the weight that has to approve, or one of ${RULES.join(' ')}`,
  );
const scope = oneOf(HALT_SCOPES);

/** The required and optional fields of each ticket operation (Spec §15.3). */
export const TICKET_SHAPES: Readonly<Record<Exclude<TicketOperation, ArgumentsOperation>['op'], Shape>> = {
  ask: [
    { kind: name, key },
    {
      resource: prefix,
      arguments: argumentsText,
      digest,
      purpose: reason,
      cost_max: cost,
      life_ms: timeMs,
      again: ticket,
    },
  ],
  vote: [{ ticket, digest, cost_max: cost, approve: flag }, { reason }],
  revoke_ticket: [{ ticket }, { reason }],
  start: [{ ticket, kind: name, resource: prefix, digest, store: name }, { cost }],
  finish: [
    { ticket, outcome: oneOf([...ENDS, 'unsure']) },
    { cost, result: digest, reason },
  ],
  expire_tickets: [{ tickets: list(BOUNDS.expiredAtOnce, pair) }],
  set_policy: [
    {
      name,
      kinds: distinct(BOUNDS.kinds, name),
      requesters: (input) =>
        Array.isArray(input) ? parties(input) : must(input === 'anybody', "a list of client ids, or 'anybody'"),
      rule,
      executors: parties,
    },
    {
      approvers: distinct(BOUNDS.approvers, approver, 'id'),
      caps: distinct(VOTER_TAGS.length, cap, 'tag'),
      budget: (input) => (input === null ? undefined : name(input)),
      exclusive: flag,
      life_ms: timeMs,
      settle_ms: timeMs,
      receipt_ms: integer(BOUNDS.timeMsMin, BOUNDS.receiptMsMax),
      keep_ms: integer(BOUNDS.timeMsMin, BOUNDS.longMsMax),
      halt_after: count,
    },
  ],
  set_budget: [{ name, limit: cost }, { window_ms: integer(0, BOUNDS.longMsMax) }],
  halt: [{ scope }, { name, reason }],
  resume: [{ scope }, { name }],
  get_ticket: [{ ticket }],
  find_ticket: [{ kind: name, key }],
  list_tickets: [
    {},
    {
      state: oneOf([...TICKET_STATES, 'open']),
      kind: name,
      party: clientIdText,
      before: ticket,
      limit: integer(1, BOUNDS.listed),
    },
  ],
  get_policy: [{ name }, { version: integer(1) }],
  list_policies: [{}, { after: name }],
  list_budgets: [{}],
  list_halts: [{}],
};

const partData: Check = (input) => {
  const bytes = typeof input === 'string' ? (bytesOf(input)?.length ?? 0) : 0;
  return must(bytes > 0 && bytes <= BOUNDS.partBytes, `1 to ${BOUNDS.partBytes} bytes in base64url without padding`);
};

/** The operations that protocol 3 adds or extends for large arguments (Spec §15.9). */
export const LARGE_ARGUMENT_SHAPES: Readonly<Record<ArgumentsOperation['op'] | 'ask', Shape>> = {
  ask: [TICKET_SHAPES.ask[0], { ...TICKET_SHAPES.ask[1], parts: list(BOUNDS.parts, digest) }],
  upload_arguments: [{ kind: name, key, data: partData }],
  get_arguments: [{ ticket }, { part: integer(0, BOUNDS.parts - 1) }],
};
