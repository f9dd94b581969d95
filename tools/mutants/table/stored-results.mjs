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
    killers: [test(CHECKS)],
  },
  {
    name: 'stored-record-ignores-its-check',
    section: '15',
    rule: 'A record is reported only for the run that wrote it.',
    patches: [patch(CHECKS, 'originId, id, kind, key, digest)', 'originId)')],
    killers: [test(CHECKS)],
  },
  {
    name: 'stored-outcome-needs-begun-file',
    section: '15',
    rule: 'A stored outcome forbids another run.',
    patches: [patch('client/tickets/file-store', 'undefined) return this.readEnd();', 'undefined) return undefined;')],
    killers: [test(CHECKS)],
  },
  {
    name: 'returned-generator-is-not-read',
    section: '15',
    rule: 'A returned iterator runs before its ticket is done.',
    patches: [patch(LAZY, 'if (!isLazy(value)) return value;', 'if (true) return value;')],
    killers: [test(LAZY)],
  },
  {
    name: 'nested-generator-is-done',
    section: '15',
    rule: 'A result that holds a generator is not done.',
    patches: [patch('client/tickets/with-ticket', 'checkNoGenerator(value);', '')],
    killers: [test(LAZY)],
  },
  {
    name: 'stored-result-keeps-a-client',
    section: '15',
    rule: 'A store keeps no instance that holds a function.',
    patches: [patch(JSON_FORM, 'isLive(value) || isClient(value)', 'isLive(value)')],
    killers: [test(JSON_FORM)],
  },
  {
    name: 'stored-response-keeps-its-request',
    section: '15',
    rule: 'A store keeps only the status and the body of an HTTP response.',
    patches: [patch(JSON_FORM, 'unlessThrown(() => isResponse(value))', 'false')],
    killers: [test(JSON_FORM)],
  },
  {
    name: 'failed-selection-loses-the-outcome',
    section: '15',
    rule: 'An action that has run is done, also if the function that selects its stored result fails.',
    patches: [
      patch(
        'client/tickets/outcomes',
        'serialized(await storedResult(itemsOr(value) as Result))',
        'Promise.resolve(storedResult(value)).then(serialized)',
      ),
    ],
    killers: [test('client/tickets/selected-results')],
  },
];
