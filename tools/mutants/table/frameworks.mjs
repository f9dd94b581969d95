import { patch, test } from './build.mjs';

const GATE = 'client/frameworks/tool-gate';
const LOOKUP = 'client/frameworks/call-lookup';

/** Mutants (deliberate bugs that tests must detect) of the adapters for agent frameworks. */
export const FRAMEWORKS = [
  {
    name: 'adapter-key-without-call-id',
    section: '15',
    rule: 'A deliberate repeat of a tool call gets a new ticket.',
    patches: [patch(LOOKUP, "[id ?? '', digest]", '[digest]')],
    killers: [test(GATE)],
  },
  {
    name: 'adapter-key-without-digest',
    section: '15',
    rule: 'Tool calls with the same id and different inputs get different tickets.',
    patches: [patch(LOOKUP, "[id ?? '', digest]", "[id ?? '']")],
    killers: [test(GATE)],
  },
  {
    name: 'adapter-ignores-key',
    section: '15',
    rule: "A tool runs at most once for the user's key.",
    patches: [patch(LOOKUP, 'if (this.userKey !== undefined) return this.findShared(this.userKey);', '')],
    killers: [test(GATE)],
  },
  {
    name: 'adapter-interrupts-running-sibling',
    section: '15',
    rule: 'A graph pauses only after the effects of parallel calls have ended.',
    patches: [patch('client/frameworks/sibling-calls', 'while (this.active.size > 0)', 'if (this.active.size > 0)')],
    killers: [test(GATE)],
  },
  {
    name: 'adapter-ignores-conversation',
    section: '15',
    rule: 'A conversation gets neither the approval nor the result of another.',
    patches: [patch(LOOKUP, "this.findOwn(key, conversation ?? '')", "this.findOwn(key, '')")],
    killers: [test(LOOKUP, 'gives each conversation its own result when the model reuses a call id')],
  },
  {
    name: 'adapter-repeats-changed-replay',
    section: '15',
    rule: 'A resumed call that may have run does not run again.',
    patches: [patch(LOOKUP, 'all.find(hasStarted)', 'undefined')],
    killers: [
      test(LOOKUP, "finds a conversation's run from before a migration, whose key names another version of the tool"),
    ],
  },
  {
    name: 'adapter-takes-unmarked-result',
    section: '15',
    rule: 'A new call with a reused id does not get a result that names no caller.',
    patches: [patch('client/old-keys/tool-calls', 'pause?.ownsUnmarked === true', 'true')],
    killers: [
      test(LOOKUP, 'gives a result of version 0.3.0 only to a resumed call, and runs a new call only with `repeat`'),
    ],
  },
  {
    name: 'adapter-ignores-tool',
    section: '15',
    rule: 'With a default kind, another tool cannot use the approval.',
    patches: [patch(GATE, 'toolIdentity(tool, entry, options.purpose)', 'undefined')],
    killers: [
      test(LOOKUP, 'keeps another tool of the same name from the approval, unless it takes the name as its `kind`'),
    ],
  },
  {
    name: 'adapter-generates-default-again',
    section: '15',
    rule: 'A tool runs with the generated values that were approved.',
    patches: [patch(LOOKUP, '? approved : input', '? input : input')],
    killers: [test(LOOKUP, 'runs with the approved default when the date has changed during the pause')],
  },
];
