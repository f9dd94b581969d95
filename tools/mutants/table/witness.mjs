import { liar, patch, seeds, test } from './build.mjs';

/** @import { Mutant } from '../types' */

const hears = (/** @type {string} */ title) => test('evidence/witness/witness', title);
const doubleVotes = liar(2, 'double-voter');

/**
 * Mutants of `Witness`, the component that checks signed statements for contradictions. It must detect every
 * equivocating member, and must accuse no other member.
 *
 * @type {readonly Mutant[]}
 */
export const WITNESS = [
  {
    name: 'accused-by-a-stranger',
    section: '8',
    rule: "A message that an outsider forges in a member's name is not evidence.",
    patches: [patch('evidence/witness/epoch-witness', '|| !this.isValid(second)) return', ') return')],
    killers: [hears('are not reported as equivocation if either message is forged')],
  },
  {
    name: 'stranger-keeps-the-truth-out',
    section: '8',
    rule: 'An earlier forged message does not displace a message that the member really signed.',
    patches: [patch('evidence/witness/epoch-witness', '      replace();\n', '')],
    killers: [hears('are reported as equivocation even if forged messages arrive first')],
  },
  {
    name: 'liar-moves-the-window',
    section: '8',
    rule: "The witness's window advances only when f + 1 members have advanced.",
    patches: [patch('evidence/witness/horizon', 'farthest[this.committee.f]', 'farthest[0]')],
    killers: [hears("stays bounded under a flood from f Byzantine members, without evicting other members' votes")],
  },
  {
    name: 'witness-forgets',
    section: '8',
    rule: 'The witness finds evidence against every member against which another member finds evidence.',
    patches: [patch('evidence/witness/epoch-witness', 'this.received.set(slot, received);\n    return', 'return')],
    killers: [seeds(20, ['watchdog-owed'], doubleVotes)],
  },
  {
    name: 'witness-reads-no-certificates',
    section: '8',
    rule: 'The witness also compares the votes inside certificates.',
    patches: [patch('evidence/witness/witness', '.flatMap((signed) => this.observe(signed))', '.flatMap(() => [])')],
    killers: [seeds(1000, ['watchdog-owed'], liar(0, 'equivocating-leader')), test('evidence/witness/new-views')],
  },
  {
    name: 'witness-forgets-who-was-ahead',
    section: '8',
    rule: 'A statement from a member that is ahead of the window is compared once the window reaches it.',
    patches: [
      patch(
        'evidence/witness/epoch-witness',
        ' ?? (isNear ? this.adoptOutlier(slot, owner, received) : undefined)',
        '',
      ),
    ],
    killers: [
      hears('keeps a CHECKPOINT for a future sequence, and detects a conflicting one that the same member sends later'),
    ],
  },
  {
    name: 'witness-keeps-what-is-farthest',
    section: '8',
    rule: 'A Byzantine member cannot evict its earlier statements from the witness by sending ones that are farther ahead.',
    patches: [patch('evidence/witness/outliers', 'away(a) - away(b)', 'away(b) - away(a)')],
    killers: [
      hears('keeps a CHECKPOINT for a future sequence, and detects a conflicting one that the same member sends later'),
    ],
  },
  {
    name: 'slots-of-all-views-mixed',
    section: '8',
    rule: 'Different statements in different views are not equivocation.',
    patches: [
      patch('evidence/witness/slot-window', '(!hasView(a) || a.view === b.view) &&', ''),
      patch(
        'evidence/witness/slot-window',
        'const inView = hasView(statement) ? views.placeOf(view) : 0;',
        'const inView = 0;',
      ),
      patch('protocol/messages/kinds', ' && a.view === b.view', ''),
    ],
    killers: [seeds(50, ['watchdog-framing'])],
  },
  {
    name: 'new-view-judged-by-a-part',
    section: '8',
    rule: 'A NEW-VIEW is verified only when all the VIEW-CHANGEs that it lists are available.',
    patches: [
      patch(
        'evidence/witness/new-views',
        'viewChanges.length < newView.viewChanges.length ||',
        'viewChanges.length < 1 ||',
      ),
    ],
    killers: [test('evidence/witness/new-views')],
  },
];
