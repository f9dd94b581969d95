import { patch, test } from './build.mjs';

const SPEC = 'client/options/check-options';

/** Mutants of the rule that a client ignores no option silently. */
export const CLIENT_OPTIONS = [
  {
    name: 'put-ignores-revision',
    section: '14',
    rule: '`put` with `ifRevision` does not overwrite another revision.',
    patches: [patch('client/state/swarm-state', '{ key, value, if_revision: options.ifRevision }', '{ key, value }')],
    killers: [test(SPEC, 'writes only at the given revision, also with a lease')],
  },
  {
    name: 'unknown-option-is-ignored',
    section: '14',
    rule: 'A write with an unknown option is not sent.',
    patches: [patch(SPEC, 'if (!known.includes(name))', 'if (false)')],
    killers: [test(SPEC, 'rejects put with if_revision before it sends a request')],
  },
  {
    name: 'revision-as-options-is-ignored',
    section: '14',
    rule: 'A write with a number in place of its options is not sent.',
    patches: [patch(SPEC, 'if (!hasFields(options))', 'if (false)')],
    killers: [test(SPEC, 'rejects 17 in place of the options')],
  },
  {
    name: 'surplus-argument-is-ignored',
    section: '14',
    rule: 'A write with an argument after its options is not sent.',
    patches: [patch(SPEC, 'each !== undefined', 'false')],
    killers: [test(SPEC, 'rejects options after the last parameter, which would make a write unconditional')],
  },
  {
    name: 'proposal-alters-value',
    section: '14',
    rule: 'A value that JSON would alter is not proposed.',
    patches: [patch('client/json/value-texts', 'checkJson(name, value);', 'void name;')],
    killers: [test('client/json/strict-json', 'rejects NaN, and names its path')],
  },
  {
    name: 'member-ignores-condition',
    section: '14',
    rule: 'A member does not execute a request whose condition or idempotency key it would ignore.',
    patches: [patch('service/api/check-headers', 'present.length > 0', 'false')],
    killers: [test('node/api/unsupported-input', 'rejects If-Match on state/txn, and executes nothing')],
  },
];
