import { VOTER_NAME_LENGTH_MAX, VOTER_TAGS, VOTER_WEIGHT_MAX } from '@concordat/ballots';
import { type Check, type Checks, flag, hexDigest as digest, integer, list, object } from '@concordat/protocol/checks';
import { bytesOf } from '../callers';
import { clientIdText, count, key, matching, must, oneOfWords, pair, prefix, text } from '../checks';
import { areCanonical } from '../tickets/canonical-form';
import { TICKET_BOUNDS as BOUNDS } from '../tickets/bounds';
import { ENDS, HALT_SCOPES, RULES, TICKET_STATES } from '../tickets/types';
import type { OperationTable } from './entry';

const name = matching(/^[\w.:-]{1,64}$/, 'not_name');
const [ticket, cost, reason] = [integer(1), integer(0, BOUNDS.cost), text(BOUNDS.reasonBytes)];
const timeMs = integer(BOUNDS.timeMsMin, BOUNDS.timeMsMax);
const label: Check = (input) => text(VOTER_NAME_LENGTH_MAX)(input) ?? key(input);

const argumentsText: Check = (input) =>
  text(BOUNDS.argumentBytes)(input) ?? must(areCanonical(input as string), 'arguments_not_canonical');

/** Builds a check for a list without duplicates. */
const distinct =
  (max: number, item: Check, field?: string): Check =>
  (input) => {
    const wrong = list(max, item)(input);
    if (wrong !== undefined) return wrong;
    const names = (input as Record<string, unknown>[]).map((each) => (field === undefined ? each : each[field]));
    return must(new Set(names).size === names.length, 'repeated_item', { property: field ?? 'item' });
  };

const parties = distinct(BOUNDS.parties, clientIdText);
const tags = object({}, Object.fromEntries(VOTER_TAGS.map((tag) => [tag, label])));
const approverKeys: Check = (input) =>
  distinct(BOUNDS.approverKeys, clientIdText)(input) ?? must((input as unknown[]).length > 0, 'empty_text');
const approverFields = { name: label, weight: integer(1, VOTER_WEIGHT_MAX), tags };
const approver = object({ id: clientIdText }, approverFields);
const approverWithKeys = object({ id: clientIdText }, { ...approverFields, keys: approverKeys });
const cap = object({ tag: oneOfWords(VOTER_TAGS), percent: integer(1, 99) });
const rule: Check = (input) =>
  must(
    oneOfWords(RULES)(input) === undefined || integer(0, BOUNDS.approvers * VOTER_WEIGHT_MAX)(input) === undefined,
    'not_rule',
    { words: RULES },
  );
const scope = oneOfWords(HALT_SCOPES);

const pointerSyntax = matching(/^\/(?:[^~\p{Cc}]|~[01])*$/u, 'not_pointer');
const costTerms: Checks = {
  cost_from: (input) => text(BOUNDS.pointerBytes)(input) ?? pointerSyntax(input),
  tiers: list(BOUNDS.tiers, object({ up_to: cost, rule })),
  // Digits or right-to-left letters in a unit's name could make an amount look different.
  unit: object({ name: matching(/^[A-Za-z]{1,16}$/, 'not_unit'), decimals: integer(0, BOUNDS.unitDecimals) }),
};

const partData: Check = (input) => {
  const bytes = typeof input === 'string' ? (bytesOf(input)?.length ?? 0) : 0;
  return must(bytes > 0 && bytes <= BOUNDS.partBytes, 'not_part', { max: BOUNDS.partBytes });
};

/** The operations on tickets, policies, budgets and halts (Spec §15.3). */
export const TICKET_OPERATIONS = {
  ask: {
    since: 2,
    shape: [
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
    added: { 3: { parts: list(BOUNDS.parts, digest) } },
    permission: 'anybody',
    restricted: 'filtered',
    affects: 'other',
    repeat: 'idempotent',
    onFullDisk: 'refuse',
    audited: 'ticket',
    route: 'ask_ticket',
  },
  vote: {
    since: 2,
    shape: [{ ticket, digest, cost_max: cost, approve: flag }, { reason }],
    permission: 'anybody',
    restricted: 'filtered',
    affects: 'other',
    repeat: 'never',
    onFullDisk: 'refuse',
    audited: 'ticket',
  },
  revoke_ticket: {
    since: 2,
    shape: [{ ticket }, { reason }],
    permission: 'anybody',
    restricted: 'filtered',
    affects: 'other',
    repeat: 'idempotent',
    onFullDisk: 'accept',
    audited: 'ticket',
    route: 'revoke_ticket',
    inChangeSince: 3,
    checkInChange: 'cheap',
    hasUserData: true,
  },
  start: {
    since: 2,
    shape: [{ ticket, kind: name, resource: prefix, digest, store: name }, { cost }],
    permission: 'anybody',
    restricted: 'filtered',
    affects: 'other',
    repeat: 'idempotent',
    onFullDisk: 'refuse',
    audited: 'ticket',
  },
  finish: {
    since: 2,
    shape: [
      { ticket, outcome: oneOfWords([...ENDS, 'unsure']) },
      { cost, result: digest, reason },
    ],
    added: { 5: { early: flag } },
    permission: 'anybody',
    restricted: 'filtered',
    affects: 'other',
    repeat: 'idempotent',
    onFullDisk: 'accept',
    audited: 'ticket',
    inChangeSince: 3,
    checkInChange: 'cheap',
    hasUserData: true,
  },
  expire_tickets: {
    since: 2,
    shape: [{ tickets: list(BOUNDS.expiredAtOnce, pair) }],
    permission: 'member',
    affects: 'other',
    repeat: 'idempotent',
    onFullDisk: 'accept',
    audited: 'ticket',
    unmetered: true,
  },
  set_policy: {
    since: 2,
    shape: [
      {
        name,
        kinds: distinct(BOUNDS.kinds, name),
        requesters: (input) => (Array.isArray(input) ? parties(input) : must(input === 'anybody', 'not_requesters')),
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
    added: {
      4: { if_version: count, approvers: distinct(BOUNDS.approvers, approverWithKeys, 'id'), ...costTerms },
      5: { remember_ms: integer(0, BOUNDS.longMsMax), shrink_early: flag },
    },
    permission: 'operator',
    changesReadRules: true,
    affects: 'other',
    repeat: 'never',
    onFullDisk: 'refuse',
    audited: 'terms',
    inChangeSince: 3,
    checkInChange: 'cheap',
  },
  set_budget: {
    since: 2,
    shape: [{ name, limit: cost }, { window_ms: integer(0, BOUNDS.longMsMax) }],
    permission: 'operator',
    changesReadRules: false,
    affects: 'other',
    repeat: 'never',
    onFullDisk: 'refuse',
    audited: 'terms',
    inChangeSince: 3,
    checkInChange: 'cheap',
  },
  restart_budget: {
    since: 5,
    shape: [{ name }],
    permission: 'operator',
    changesReadRules: false,
    affects: 'other',
    repeat: 'never',
    onFullDisk: 'refuse',
    audited: 'terms',
    inChangeSince: 5,
    checkInChange: 'cheap',
  },
  halt: {
    since: 2,
    shape: [{ scope }, { name, reason }],
    permission: 'operator',
    changesReadRules: false,
    affects: 'other',
    repeat: 'idempotent',
    onFullDisk: 'accept',
    audited: 'terms',
    inChangeSince: 3,
    checkInChange: 'cheap',
    unmetered: true,
    reserved: true,
  },
  resume: {
    since: 2,
    shape: [{ scope }, { name }],
    permission: 'operator',
    changesReadRules: false,
    affects: 'other',
    repeat: 'never',
    onFullDisk: 'refuse',
    audited: 'terms',
    inChangeSince: 3,
    checkInChange: 'cheap',
  },
  get_ticket: {
    since: 2,
    shape: [{ ticket }],
    permission: 'anybody',
    restricted: 'filtered',
    read: 'unordered',
    view: 'get_ticket',
  },
  find_ticket: {
    since: 2,
    shape: [{ kind: name, key }],
    added: { 5: { resource: prefix, digest } },
    permission: 'anybody',
    restricted: 'filtered',
    read: 'unordered',
    view: 'find_ticket',
  },
  equal_tickets: {
    since: 5,
    shape: [
      { kind: name, digest },
      {
        resource: prefix,
        arguments: argumentsText,
        ticket,
        ignore: list(BOUNDS.ignored, (input) => prefix(input) ?? pointerSyntax(input)),
        by_position: flag,
        before: ticket,
      },
    ],
    permission: 'anybody',
    restricted: 'filtered',
    read: 'unordered',
    view: 'equal_tickets',
    bulk: true,
  },
  list_tickets: {
    since: 2,
    shape: [
      {},
      {
        state: oneOfWords([...TICKET_STATES, 'open']),
        kind: name,
        party: clientIdText,
        before: ticket,
        limit: integer(1, BOUNDS.listed),
      },
    ],
    added: { 5: { voter: clientIdText } },
    permission: 'anybody',
    restricted: 'filtered',
    read: 'unordered',
    view: 'list_tickets',
    bulk: true,
  },
  get_policy: {
    since: 2,
    shape: [{ name }, { version: integer(1) }],
    permission: 'anybody',
    restricted: 'filtered',
    read: 'unordered',
    view: 'get_policy',
  },
  list_policies: {
    since: 2,
    shape: [{}, { after: name }],
    permission: 'anybody',
    restricted: 'filtered',
    read: 'unordered',
    view: 'list_policies',
  },
  list_budgets: {
    since: 2,
    shape: [{}],
    permission: 'anybody',
    restricted: 'filtered',
    read: 'ordered',
    view: 'list_budgets',
  },
  list_halts: {
    since: 2,
    shape: [{}],
    permission: 'anybody',
    restricted: 'filtered',
    read: 'unordered',
    view: 'list_halts',
  },
} as const satisfies Partial<OperationTable>;

/** The operations on large arguments (Spec §15.9). */
export const ARGUMENT_OPERATIONS = {
  upload_arguments: {
    since: 3,
    shape: [{ kind: name, key, data: partData }],
    permission: 'anybody',
    restricted: 'filtered',
    affects: 'other',
    repeat: 'idempotent',
    onFullDisk: 'refuse',
    audited: 'no',
    route: 'upload_arguments',
  },
  get_arguments: {
    since: 3,
    shape: [{ ticket }, { part: integer(0, BOUNDS.parts - 1) }],
    permission: 'anybody',
    restricted: 'filtered',
    read: 'unordered',
    view: 'get_arguments',
    bulk: true,
  },
} as const satisfies Partial<OperationTable>;
