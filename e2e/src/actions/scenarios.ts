// What every entry point must do (docs/actions.md). `call` states the outcome that the caller sees, and checks what
// reached the bank: see `Outcome` in cell.ts. A call has the entry point's default key unless it sets `key`.
import type { Settings } from './drivers/driver';
import {
  admitCaller,
  passYear,
  replaceKey,
  requestManyTickets,
  revokeAndGrant,
  untilDelivered,
  useOwnSwarm,
} from './lifetime-steps';
import type { Table } from './run-table';
import {
  approve,
  bankResponds,
  beginEffect,
  beginWaitingCall,
  budget,
  byFamily,
  call,
  ends,
  type Expected,
  kill,
  markUnsure,
  moveToSuccessor,
  pasteSettleCommand,
  policy,
  race,
  reject,
  replaceApprover,
  replyContains,
  showsFirstTicket,
  type Step,
  steps,
  tickets,
  untilTicketIs,
  use,
  using,
} from './steps';

/** The hook and `ticket run` store no output. */
export const STORED: Expected = { all: 'stored', hook: 'done', run: 'done' };
/** When `--wait` expires, `ticket run` has one exit code, whatever it was waiting for. */
export const RUNNING: Expected = { all: 'running', run: 'waiting' };
/** A store shows that the effect's process has died. The hook has none, and does not run the tool itself. */
export const INTERRUPTED: Expected = { all: 'unsure', hook: 'running' };

/** Another function with the same name, in another conversation with the same call id, with another credential. */
const OTHER_CALLER: Partial<Settings> = { code: 'changed', session: 'other', token: 'other', replica: 2 };

/** The default id is one that providers reuse in every conversation. */
export const UNIQUE_CALL_ID = 'call_9fKq2LmX7tRb41Zc';

export const granted = steps(call('waiting'), approve);
export const finished = steps(granted, call('ran', { losesResponse: true }));
export const crashed = steps(granted, beginEffect, kill);
const approvedInCall = steps(beginWaitingCall, approve, ends('ran'));

/** `ticket run` replaces a ticket that ended without effect only with `--again`. */
const asksAgain = byFamily({
  all: [granted, call('ran')],
  run: [call('ended'), call('waiting', { again: true }), approve, call('ran')],
});

/** Two functions must have different kinds. Other callers get their own ticket, with `ticket run` by their own key. */
const otherCallerIsRefused = byFamily({
  all: [call('waiting', OTHER_CALLER)],
  function: [call('key reused', OTHER_CALLER)],
  run: [call('waiting', { key: 'other' })],
});

const unsureAfter = (changes: Partial<Settings>): Step => steps(call('unsure', changes), tickets('unsure'));

/** The proxy cannot tell the retry of another key or token from another tenant's call. */
const DONE_BY_OTHER: Expected = { all: 'done', proxy: 'blocked' };
const LOST = { losesResponse: true };

/** Leaves a finished action, and an unsure one with the value `off`. */
export const finishedAndUnsure = steps(using({ value: 'off' }, crashed), markUnsure, finished);

const retriesAfter = (changeKey: Step, onSameDisk: Expected): Step =>
  steps(
    use({ callId: UNIQUE_CALL_ID }),
    finishedAndUnsure,
    changeKey,
    call(onSameDisk, LOST),
    call('unsure', { value: 'off' }),
    use({ disk: 'empty' }),
    call(DONE_BY_OTHER),
    call('unsure', { value: 'off' }),
    tickets('unsure', 'done'),
  );

const REJECTED_INVOICE = { key: 'invoice-18', value: 'off' };
const rejectedAndWaiting = steps(
  call('waiting', REJECTED_INVOICE),
  reject('no'),
  use({ key: 'invoice-17' }),
  call('waiting'),
);

const withNewClient = (role: 'proposer' | 'restricted'): Table => ({
  [`finished and unsure actions do not run again after a ${role} client is revoked, and another one granted`]: [
    admitCaller(role),
    retriesAfter(revokeAndGrant(role), DONE_BY_OTHER),
  ],
  [`a new ${role} client keeps the rejection of an action with a key, and cannot use the old client's ticket`]: [
    admitCaller(role),
    rejectedAndWaiting,
    revokeAndGrant(role),
    // The proxy and the hook take no key, so another client's call goes to the approvers.
    call({ all: 'rejected', proxy: 'waiting', hook: 'waiting' }, REJECTED_INVOICE),
    call({ all: 'key reused', proxy: 'waiting' }),
  ],
});

/** The scenarios that also run in the gate. */
export const BASIC_SCENARIOS: Table = {
  'an approved call runs once, and its retry succeeds without running': [finished, call(STORED), tickets('done')],
  'a rejected call does not run, and receives the reason': [
    call('waiting'),
    reject('wrong account'),
    call('rejected'),
    replyContains('wrong account'),
    tickets('refused'),
  ],
  'a call that is killed while it waits finds its ticket after a restart': [
    // An agent may die before it has saved its run. Only the call's id then identifies the call.
    use({ callId: UNIQUE_CALL_ID }),
    beginWaitingCall,
    untilTicketIs('asked'),
    kill,
    granted,
    call('ran'),
    tickets('done'),
  ],
  'an approval does not cover other arguments': [
    granted,
    call('waiting', { value: 'off' }),
    call('ran'),
    tickets('done', 'asked'),
  ],
  'a call that was killed during its effect does not run again on an empty disk': [
    crashed,
    use({ disk: 'empty' }),
    call(RUNNING),
    markUnsure,
    call('unsure'),
    tickets('unsure'),
  ],
  'a retry asks again after the approver was replaced': [
    call('waiting'),
    replaceApprover,
    granted,
    call('ran'),
    tickets('revoked', 'done'),
  ],
};

export const SCENARIOS: Table = {
  ...BASIC_SCENARIOS,

  // What an approval covers
  'a key does not carry an approval over to other arguments': [
    use({ key: 'invoice-17' }),
    granted,
    // The proxy and the hook take no key.
    call({ all: 'key reused', proxy: 'waiting', hook: 'waiting' }, { value: 'off' }),
    call('ran'),
  ],
  'another caller cannot use the approval of an equal call': [granted, otherCallerIsRefused, call('ran')],
  'another caller does not receive the result of an equal call': [
    finished,
    // This call may be the retry after a renewed token, so the proxy first reports the earlier ticket.
    byFamily({ all: [], proxy: [call('blocked', OTHER_CALLER)] }),
    otherCallerIsRefused,
  ],
  'a budget refuses a call without a cost, but its retry finds the ticket of a declared cost': [
    budget(100),
    async (cell) => expect((await cell.begin({ cost: undefined }).reply).text).toContain('cost_max: is required'),
    tickets(),
    call('waiting', { cost: 0 }),
    approve,
    call('ran', { cost: undefined }),
    tickets('done'),
  ],

  // Retries
  'a call with a key keeps its waiting ticket when the model repeats it with a new call id': [
    use({ key: 'invoice-17' }),
    call('waiting'),
    use({ callId: 'call-1' }),
    granted,
    call('ran'),
    tickets('done'),
  ],
  'three processes that retry an approved call at the same time run it once': [
    granted,
    race(RUNNING, { replica: 1 }, { replica: 2 }, { replica: 3, disk: 'other' }),
    tickets('done'),
  ],
  'a retry in another process does not run while the effect is running': [
    use({ losesResponse: true }),
    granted,
    beginEffect,
    call(RUNNING, { replica: 2 }),
    bankResponds,
    ends('ran'),
    call(STORED, { replica: 2 }),
    tickets('done'),
  ],
  'a call that was killed during its effect does not run again with another credential, session, code or cost': [
    crashed,
    call(INTERRUPTED),
    markUnsure,
    unsureAfter({ token: 'renewed' }),
    unsureAfter({ session: 'next', callId: 'call-1' }),
    unsureAfter({ code: 'changed', replica: 2 }),
    unsureAfter({ cost: 20 }),
    unsureAfter({ ...OTHER_CALLER, cost: 20, disk: 'empty' }),
  ],
  'an approved call does not start after an equal action under another key has become unsure': [
    granted,
    using({ ...OTHER_CALLER, key: 'other' }, crashed),
    markUnsure,
    // With two values of `--once`, the user has declared two actions.
    call({ all: 'unsure', run: 'ran' }),
  ],
  'a finished action is reported as done on an empty disk': [
    finished,
    kill,
    call('done', { disk: 'empty' }),
    tickets('done'),
  ],
  'a finished action does not run again with another cost': [finished, call(STORED, { cost: 20 }), tickets('done')],
  'a finished action with a key returns its result after the code has changed': [
    use({ key: 'invoice-17' }),
    finished,
    kill,
    call(STORED, { code: 'changed' }),
    tickets('done'),
  ],
  'finished and interrupted actions do not run again in a successor swarm': [
    using({ value: 'off' }, crashed),
    finished,
    moveToSuccessor,
    call(STORED),
    call('unsure', { value: 'off' }),
    tickets('unsure', 'done'),
  ],

  'finished and unsure actions do not run again with another credential, cost and disk after many other tickets': [
    finishedAndUnsure,
    requestManyTickets,
    use({ token: 'renewed', cost: 20, disk: 'empty' }),
    call(DONE_BY_OTHER),
    call('unsure', { value: 'off' }),
  ],

  // A later year
  'finished and unsure actions do not run again a year later': [
    useOwnSwarm,
    finishedAndUnsure,
    using({ key: 'invoice-17', value: 'paid' }, finished),
    passYear,
    call('stored or done', LOST),
    call('stored or done', { key: 'invoice-17', value: 'paid' }),
    call('unsure', { value: 'off' }),
    call('done', { disk: 'empty' }),
    tickets('unsure'),
  ],
  'a deliberate repeat runs a year later, and its ticket names the earlier run': [
    useOwnSwarm,
    // The approver's clock stays in this year.
    policy({ rule: 0 }),
    use({ repeats: true }),
    call('ran'),
    byFamily({ all: [], proxy: [untilDelivered] }),
    passYear,
    call('ran', { callId: 'call-1' }),
    async (cell) => expect((await cell.tickets())[0]?.purpose).toMatch(/equal action: ticket \d+, done/),
  ],

  // A new key
  'finished and unsure actions do not run again after the key of a restricted client is replaced': [
    admitCaller('restricted'),
    retriesAfter(replaceKey, STORED),
  ],
  'a restricted client keeps its waiting ticket and its rejection when its key is replaced': [
    admitCaller('restricted'),
    rejectedAndWaiting,
    replaceKey,
    approve,
    call('ran'),
    call('rejected', REJECTED_INVOICE),
    tickets('refused', 'done'),
  ],
  ...withNewClient('restricted'),
  ...withNewClient('proposer'),

  // Deliberate repeats
  '"on", "off", "on" runs three times if each call is a new action, and the approver sees the earlier "on"': [
    use({ repeats: true }),
    approvedInCall,
    use({ value: 'off', callId: 'call-1' }),
    approvedInCall,
    use({ value: 'on', callId: 'call-2' }),
    approvedInCall,
    showsFirstTicket,
    tickets('done', 'done', 'done'),
  ],
  'a deliberate repeat does not run while an equal action is unsure': [
    crashed,
    markUnsure,
    unsureAfter({ repeats: true, callId: 'call-1' }),
  ],

  // Calls that can continue
  'a call asks again after its ticket has lapsed': [
    policy({ life_ms: 5000 }),
    call('waiting'),
    policy({}),
    untilTicketIs('lapsed'),
    asksAgain,
    tickets('lapsed', 'done'),
  ],
  'a waiting call asks again when the approver is replaced': [
    beginWaitingCall,
    untilTicketIs('asked'),
    replaceApprover,
    approve,
    ends('ran'),
    tickets('revoked', 'done'),
  ],
  'a call that was refused for its budget asks again when the budget has room': [
    budget(10),
    call('waiting'),
    budget(5),
    approve,
    call('over budget'),
    budget(10),
    granted,
    call('ran'),
    tickets('refused', 'done'),
  ],
  'a waiting call outlasts a budget without room': [
    budget(10),
    beginWaitingCall,
    untilTicketIs('asked'),
    budget(5),
    approve,
    budget(10),
    approve,
    ends('ran'),
    tickets('refused', 'done'),
  ],
  'an interrupted call succeeds after the printed command has settled it as done': [
    // An operator can settle a ticket only after `receipt_ms`.
    policy({ receipt_ms: 10_000 }),
    crashed,
    markUnsure,
    call('unsure'),
    pasteSettleCommand('done'),
    call('done'),
    tickets('done'),
  ],
  'an interrupted call on a local swarm asks again after the printed command has settled it as no_effect': [
    use({ isLocal: true }),
    crashed,
    call(INTERRUPTED),
    pasteSettleCommand('no_effect'),
    asksAgain,
    tickets('no_effect', 'done'),
  ],
};
