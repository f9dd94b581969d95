import { seeds } from './build.mjs';
import { TICKET_KEYS } from './ticket-keys.mjs';

/** Each schedule starts with protocol 4, and is upgraded. The mutants of a focus share a few, which keeps the gate short. */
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
    ['record-counts-from-shrinking', 'client-successor'],
    ['record-counts-jump', 'client-successor'],
    ['record-not-inherited', 'client-successor'],
    ['record-shrunk-without-revision', 'ticket-retention'],
    ['ticket-ignores-longer-period', 'ticket-retention'],
    ['shrink-without-policy', 'ticket-retention'],
    ['record-replaced-again', 'ticket-repeat'],
    ['hidden-record-shown', 'ticket-repeat'],
    ['equal-only-exact', 'ticket-equal'],
    ['record-clock-stands-still', 'client-successor'],
    ['record-ignores-longer-period', 'key-retention'],
    ['record-ignores-recorded-period', 'client-successor'],
    ['ticket-takes-old-period', 'ticket-retention'],
    ['shrink-without-benefit', 'ticket-retention'],
    ['equal-run-hidden-by-requests', 'ticket-equal'],
    ['equal-first-page-only', 'ticket-equal'],
    ['equal-skips-large-arguments', 'ticket-equal'],
    ['hidden-action-found-by-stranger', 'ticket-equal'],
    ['hidden-key-found-by-stranger', 'ticket-repeat'],
    ['hidden-run-told-to-stranger', 'ticket-repeat'],
    ['hidden-rejection-replaced', 'ticket-repeat'],
  ],
  replacement: [
    ['replaced-key-accepted', 'client-access'],
    ['replacement-proof-unchecked', 'client-replacement'],
    ['new-key-has-own-id', 'client-ownership'],
    ['new-key-escapes-own-halt', 'ticket-state'],
    ['new-key-change-replayed', 'operator-approval'],
    ['new-key-is-other-subject', 'operator-approval'],
    ['new-key-not-resumed', 'operator-progress'],
    ['replacement-undoes-revocation', 'operator-approval'],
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
