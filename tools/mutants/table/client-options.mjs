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
    name: 'harmful-option-only-warns',
    section: '14',
    rule: 'A write with an option that would change its result is not sent.',
    patches: [patch(SPEC, 'options[real] === undefined', 'false')],
    killers: [test(SPEC, 'rejects put with if_revision before it sends a request')],
  },
];
