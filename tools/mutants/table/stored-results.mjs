import { patch, test } from './build.mjs';

const CHECKS = 'client/tickets/record-check';
const LAZY = 'client/tickets/lazy-results';
const JSON_FORM = 'client/tickets/result-json';

/** Mutants of what a ticket store keeps of a result, and of who receives it. */
export const STORED_RESULTS = [
  {
    name: 'stored-result-ignores-ticket-digest',
    section: '15',
    rule: "A stored result is returned only if it matches the ticket's digest.",
    patches: [patch(CHECKS, "typeof run.result === 'string' &&", 'false &&')],
    killers: [test(CHECKS, "of version 0.4.0 is returned only if it matches the ticket's digest")],
  },
  {
    name: 'stored-record-ignores-its-check',
    section: '15',
    rule: 'A record is reported only for the run that wrote it.',
    patches: [patch(CHECKS, 'originId, id, kind, key, digest)', 'originId)')],
    killers: [test(CHECKS, 'is not reported for a ticket if it was copied from another one')],
  },
  {
    name: 'stored-outcome-needs-begun-file',
    section: '15',
    rule: 'A stored outcome forbids another run.',
    patches: [patch('client/tickets/file-store', 'undefined) return this.readEnd();', 'undefined) return undefined;')],
    killers: [test(CHECKS, 'prevents a second run after the file that marks its beginning was lost')],
  },
  {
    name: 'returned-generator-is-not-read',
    section: '15',
    rule: 'A returned iterator runs before its ticket is done.',
    patches: [patch(LAZY, 'if (!isLazy(value)) return value;', 'if (true) return value;')],
    killers: [test(LAZY, 'runs while the ticket is started, and only once, if it is an iterable object')],
  },
  {
    name: 'nested-generator-is-done',
    section: '15',
    rule: 'A result that holds a generator is not done.',
    patches: [patch('client/tickets/with-ticket', 'checkNoGenerator(value);', '')],
    killers: [test(LAZY, 'does not run, and its ticket is not done, if it is only a part of the result')],
  },
  {
    name: 'stored-result-keeps-a-client',
    section: '15',
    rule: 'A store keeps no object with behaviour.',
    patches: [patch(JSON_FORM, 'if (!isOutermost || isLive(value))', 'if (isLive(value))')],
    killers: [test(JSON_FORM, 'omits the credentials of a client in plain data')],
  },
  {
    name: 'stored-response-keeps-its-request',
    section: '15',
    rule: 'A store keeps only the status and the body of an HTTP response.',
    patches: [patch(JSON_FORM, 'if (isResponse(value))', 'if (false)')],
    killers: [test(JSON_FORM, 'omits the credentials of a response that is a plain object')],
  },
  {
    name: 'plain-response-keeps-its-request',
    section: '15',
    rule: 'A store does not keep the request of a response that is plain data.',
    patches: [patch(JSON_FORM, 'return withoutRequest(value);', 'return undefined;')],
    killers: [test(JSON_FORM, 'omits the credentials of a response without behaviour')],
  },
  {
    name: 'stored-instance-keeps-a-token-in-its-url',
    section: '15',
    rule: 'A store keeps no nested instance whose URL holds a credential.',
    patches: [patch(JSON_FORM, '!holdsCredential(String(value))', 'true')],
    killers: [test(JSON_FORM, 'omits the credentials of a URL with a token')],
  },
];
