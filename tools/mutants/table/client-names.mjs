import { patch, test } from './build.mjs';

/** Mutants of the names that stand for client ids, and of updates to a policy. */
export const CLIENT_NAMES = [
  {
    name: 'revoked-client-keeps-its-name',
    section: '17',
    rule: 'A revoked client is not shown like the client that reuses its name.',
    patches: [patch('shared-state/clients/display-names', "state === 'admitted'", "state !== 'freed'")],
    killers: [test('shared-state/clients/display-names')],
  },
  {
    name: 'label-poses-as-client',
    section: '17',
    rule: "A label that resembles a client's name is marked as a label.",
    patches: [patch('shared-state/clients/display-names', 'return resemblesClient(label)', 'return false')],
    killers: [test('shared-state/clients/display-names')],
  },
  {
    name: 'file-poses-as-client',
    section: '17',
    rule: 'A key file never replaces the client that has the same name.',
    patches: [patch('cli/clients/client-arguments', 'namesake !== null && namesake.id !== id', 'false')],
    killers: [test('cli/clients/client-arguments')],
  },
  {
    name: 'revoked-name-gets-a-right',
    section: '17',
    rule: 'The name of a revoked client is not added to a policy or a namespace.',
    patches: [patch('cli/clients/client-arguments', "client.state !== 'admitted'", 'false')],
    killers: [test('cli/clients/client-arguments')],
  },
  {
    name: 'policy-version-ignored',
    section: '15.3',
    rule: 'A policy is replaced only at the version that the request expects.',
    patches: [patch('shared-state/tickets/policies', 'terms.if_version !== version', 'false')],
    killers: [test('shared-state/tickets/policies')],
  },
  {
    name: 'policy-update-unconditional',
    section: '15.3',
    rule: 'An update of a policy does not undo a concurrent change.',
    patches: [patch('cli/ticket/policy-edit', 'ifVersion: before.version', 'ifVersion: undefined')],
    killers: [test('cli/ticket/policy-edit')],
  },
  {
    name: 'absent-approver-removed',
    section: '15',
    rule: 'Removing a client that a policy does not list fails.',
    patches: [patch('cli/ticket/policy-edit', 'absent !== undefined', 'false')],
    killers: [test('cli/ticket/policy-edit')],
  },
];
