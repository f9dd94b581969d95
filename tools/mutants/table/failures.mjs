import { patch, test } from './build.mjs';

/** @param {string} name @param {string} rule @param {[string, string, string]} change */
const mutant = (name, rule, [file, find, replace]) => ({
  name,
  section: '14',
  rule,
  patches: [patch(`shared-state/${file}`, find, replace)],
  killers: [test('shared-state/failures/failures')],
});

/** Mutants of the rules for the failures that members sign. */
export const FAILURES = [
  mutant('reasons-signed-in-protocol-3', 'Members sign sentences until the swarm uses protocol 4.', [
    'shared-state',
    "hadFeature(this.basis.committee.table, 'failureReasons')",
    'true',
  ]),
  mutant('work-limit-counts-unsigned-form', 'The work limit counts a failure in the form that the protocol signs.', [
    'shared-state',
    'answerBytes(this.signedForm(outcome))',
    'answerBytes(outcome)',
  ]),
  mutant('unsigned-message-shown', "A client builds an error's message only from signed fields.", [
    'failures/messages',
    'if (reason === undefined)',
    'if (reason === undefined || message !== error)',
  ]),
];
