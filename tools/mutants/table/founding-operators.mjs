import { patch, test } from './build.mjs';

/** Mutants of the rules for the operators of new and local swarms. */
export const FOUNDING_OPERATORS = [
  {
    name: 'provision-signs-for-listed-guard',
    section: '16',
    rule: 'A guard in the genesis gets no signed appointment, which a dismissal would not revoke.',
    patches: [patch('provisioning/provision', '!isListed && ', '')],
    killers: [
      test(
        'cli/commands/deployment/provision',
        'lists the guards in the member table, and never signs an appointment that would outlast a dismissal',
      ),
    ],
  },
  {
    name: 'generated-operators-need-half',
    section: '16',
    rule: 'Generated operators need a majority, unless the user sets a threshold.',
    patches: [patch('local-swarm/folder/operator-form', 'Math.floor(count / 2) + 1', 'Math.ceil(count / 2)')],
    killers: [
      test(
        'cli/arguments/operator-form-options',
        '--operators generates numbered key files, and sets the threshold to a majority',
      ),
    ],
  },
  {
    name: 'local-change-begins-with-too-few-keys',
    section: '16',
    rule: "A local swarm does not touch a member's files unless it has the keys to complete the change.",
    patches: [patch('local-swarm/members/local-operators', 'this.keyFiles.length < threshold', 'false')],
    killers: [test('local-swarm/members/local-operators')],
  },
  {
    name: 'local-swarm-reappoints-dismissed-guard',
    section: '16',
    rule: 'A local swarm does not appoint a guard that the operators have dismissed.',
    patches: [patch('local-swarm/members/guard-listing', '!tables.some(', '!tables.slice(-1).some(')],
    killers: [test('local-swarm/members/local-operators')],
  },
];
