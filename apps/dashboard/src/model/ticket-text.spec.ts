import { awaitedText, budgetShare, countedText, haltText, leftText, mayVote, partyText, ruleText } from './ticket-text';

const [ADA, BOB, EVE] = ['a', 'b', 'e'].map((letter) => letter.repeat(32)) as [string, string, string];
const awaited = [
  { id: ADA, name: 'Ada\u202e', may_vote: true },
  { id: BOB, name: '', may_vote: false },
];
const budget = { name: 'pay', limit: 100, window_ms: 0, window_start: 0, spent: 50, reserved: 0 };
const halt = { scope: 'all', name: '', reason: '', by: ADA, revision: 9 } as const;

describe("the dashboard's display of approval tickets", () => {
  it('offers voting only to an approver who has not voted yet and whom the approval policy still lists', () => {
    expect([ADA, BOB, EVE, undefined].map((id) => mayVote({ awaited }, id))).toEqual([true, false, false, false]);
  });

  it.each([
    [awaitedText({ awaited }, ADA), 'aaaaaaaaaa, you (labelled "Ada\\u{202e}"), bbbbbbbbbb (no longer an approver)'],
    [partyText(ADA, 'Ada', ADA, { [ADA]: 'acme/ada' }), 'Ada (acme/ada, you)'],
    [partyText(EVE, 'acme/ada', ADA, { [EVE]: 'evil/eve' }), 'evil/eve (labelled "acme/ada")'],
    [
      haltText({ ...halt, scope: 'agent', name: BOB }, { [BOB]: 'acme/bob' }),
      'The agent acme/bob is halted by aaaaaaaaaa, since revision 9',
    ],
    [ruleText('two_thirds'), 'two thirds of its approvers'],
    [ruleText(2), 'approvals with a total weight of 2'],
    [leftText(301_000, 1_000), '5 min left'],
    [leftText(1_000, 1_000), 'expired'],
    [haltText(halt), 'Every ticket is halted by aaaaaaaaaa, since revision 9'],
    [haltText({ ...halt, by: '' }), 'Every ticket is halted by the succession, since revision 9'],
    [
      haltText({ ...halt, scope: 'kind', name: 'pay', by: '' }),
      'The kind pay is halted by its policy, since revision 9',
    ],
    [countedText({ id: 5, state: 'asked', reason: '' }), 'Your vote is counted. Ticket 5 is waiting for more votes.'],
    [
      countedText({ id: 5, state: 'refused', reason: 'too few approve' }),
      'Your vote is counted. Ticket 5 is refused: too few approve.',
    ],
  ])(
    'renders approvers, approval rules, deadlines and statuses as readable text (expected text: %j)',
    (text, expected) => {
      expect(text).toBe(expected);
    },
  );

  it.each([
    [{}, { percentText: '50 %', tone: 'good', detail: '50 spent and 0 reserved of 100' }],
    [{ reserved: 31 }, { percentText: '81 %, nearly spent', tone: 'care' }],
    [
      { limit: 0, spent: 0 },
      { percentText: 'spent', tone: 'bad' },
    ],
    [{ window_ms: 60_000 }, { detail: '50 spent and 0 reserved of 100; resets in 45 s' }],
  ])("counts both spent and reserved amounts in a spending budget's usage (budget settings: %j)", (changed, share) => {
    expect(budgetShare({ ...budget, ...changed }, 15_000)).toMatchObject(share);
  });
});

it('an approver whose first key was replaced is shown by a current key, and votes only with those', () => {
  const ticket = { awaited: [{ id: 'lost', keys: ['old', 'browser', 'phone'], name: '', may_vote: true }] };
  const names = { old: 'old (revoked, was acme/ada)', phone: 'acme/ada' };
  expect(awaitedText(ticket, undefined, names)).toBe('acme/ada');
  expect(awaitedText(ticket, 'browser', names)).toBe('browser (you)');
  expect(['lost', 'browser'].filter((key) => mayVote(ticket, key))).toEqual(['browser']);
});
