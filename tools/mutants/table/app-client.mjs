import { patch, test } from './build.mjs';

/** Mutants of the client's rules for applications. */
export const APP_CLIENT = [
  {
    name: 'client-query-without-caller',
    rule: 'An unordered query has the same caller as an ordered query.',
    patches: [patch('client/state/signed-channel', "reads.some(({ op }) => op === 'query_app')", 'false')],
    killers: [test('client/apps/swarm-app', 'gives a query the id of its caller (unordered: true)')],
  },
  {
    name: 'client-repeats-app-call',
    rule: 'A client without a key does not repeat a call that a member may have accepted.',
    patches: [patch('client/state/unsigned-channel', "repeat === 'never'", "repeat === 'never' && op !== 'call_app'")],
    killers: [test('client/apps/swarm-app', 'does not repeat a call without a key after UNKNOWN_OUTCOME')],
  },
  {
    name: 'client-alters-app-input',
    rule: 'A client rejects input that JSON would alter.',
    patches: [patch('client/apps/app-json', 'JSON.stringify(value, rejectLost)', 'JSON.stringify(value)')],
    killers: [test('client/apps/swarm-app', 'rejects invalid input before it sends a request (0)')],
  },
  {
    name: 'client-calls-app-when-logged',
    rule: 'Serializing the methods of an application runs none of them.',
    patches: [patch('client/apps/swarm-app', "'then', 'toJSON',", "'then',")],
    killers: [
      test('client/apps/swarm-app', 'sends no request and shows no key when it is awaited, logged or compared'),
    ],
  },
].map((mutant) => ({ section: '19', ...mutant }));
