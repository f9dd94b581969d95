import { patch, test } from './build.mjs';

const GATE = 'client/frameworks/tool-gate';

/** Mutants (deliberate bugs that tests must detect) of the adapters for agent frameworks. */
export const FRAMEWORKS = [
  {
    name: 'adapter-key-without-call-id',
    section: '15',
    rule: 'A deliberate repeat of a tool call gets a new ticket.',
    patches: [patch(GATE, "[id ?? '', digest]", '[digest]')],
    killers: [test(GATE, 'reuses a ticket only for a tool call with the same call id and the same input')],
  },
  {
    name: 'adapter-key-without-digest',
    section: '15',
    rule: 'Tool calls with the same id and different inputs get different tickets.',
    patches: [patch(GATE, "[id ?? '', digest]", "[id ?? '']")],
    killers: [test(GATE, 'reuses a ticket only for a tool call with the same call id and the same input')],
  },
  {
    name: 'adapter-ignores-key',
    section: '15',
    rule: "A tool runs at most once for the user's key.",
    patches: [patch(GATE, 'this.options.key ?? this.callKey(call)', 'this.callKey(call)')],
    killers: [test(GATE, 'runs a tool once per user-supplied idempotency key, even with different call ids')],
  },
  {
    name: 'adapter-interrupts-running-sibling',
    section: '15',
    rule: 'A graph pauses only after the effects of parallel calls have ended.',
    patches: [patch('client/frameworks/sibling-calls', 'while (this.active.size > 0)', 'if (this.active.size > 0)')],
    killers: [
      test(GATE, 'lets a caller wait until all tool calls have ended, including calls that start while it waits'),
    ],
  },
];
