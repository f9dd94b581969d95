import { seeds } from './build.mjs';
import { TICKET_KEYS } from './ticket-keys.mjs';

/** Each schedule starts with protocol 4, and is upgraded. The mutants of a focus share one, which keeps the gate short. */
const MIX = {
  protocol: 4,
  sharedState: true,
  tickets: true,
  operators: true,
  admittedClients: true,
  unorderedReads: true,
};

/**
 * The mutants of TICKET_KEYS that a mixed simulation must also detect, by its focus, with the violated rule.
 *
 * @type {Record<string, [name: string, rule: string][]>}
 */
const COPIED = {
  repeats: [
    ['record-counts-from-shrinking', 'key-retention'],
    ['record-counts-jump', 'client-successor'],
    ['record-not-inherited', 'client-successor'],
    ['record-shrunk-without-revision', 'ticket-retention'],
    ['ticket-ignores-longer-period', 'ticket-retention'],
    ['shrink-without-policy', 'ticket-retention'],
    ['record-replaced-again', 'ticket-repeat'],
    ['hidden-record-shown', 'ticket-repeat'],
    ['equal-only-exact', 'ticket-equal'],
  ],
  replacement: [
    ['replaced-key-accepted', 'client-access'],
    ['replacement-proof-unchecked', 'client-replacement'],
    ['new-key-has-own-id', 'client-ownership'],
    ['new-key-escapes-own-halt', 'ticket-state'],
  ],
  ownership: [
    ['owner-of-any-party', 'client-ownership'],
    ['owner-cancels-across-parties', 'lock-cancellation'],
    ['owner-renews-across-parties', 'client-ownership'],
  ],
};

/** Mutants that show that the simulator's checks of the rules of protocol 5 can fail. */
export const SIMULATED_TICKET_KEYS = Object.entries(COPIED).flatMap(([clientFocus, rows]) =>
  rows.map(([name, rule]) => {
    const mutant = TICKET_KEYS.find((each) => each.name === name);
    if (mutant === undefined) throw new Error(`no mutant is called ${name}`);
    return { ...mutant, name: `mixed-${name}`, killers: [seeds(40, [rule], { ...MIX, clientFocus })] };
  }),
);
