import { changeTitle, missingText, thresholdText } from './change-text';

const signer = (name: string) =>
  ({ name, key: name, role: name.startsWith('node') ? 'member' : 'operator', expires_at: 0 }) as const;

it.each([
  [2, ['a'], ['b', 'c'], '1 of b and c'],
  [6, ['a'], ['b', 'c', 'd', 'e', 'f'], 'b, c, d, e and f'],
  [2, ['node-0'], ['a', 'b', 'node-1'], 'a and b, or a quorum of members (missing: node-1)'],
  [1, ['node-0'], ['node-1'], 'a quorum of members (missing: node-1)'],
])(
  'the dashboard lists whose approval a pending administrative action still lacks (operators required: %i, approved so far: %j)',
  (threshold, approved, missing, text) => {
    expect(missingText({ threshold, approvals: approved.map(signer), missing: missing.map(signer) })).toBe(text);
  },
);

it('the dashboard explains that each operator can act alone if only one approval is required', () => {
  expect(thresholdText(1, 3)).toContain('each of the 3 operators can act alone');
});

it.each([
  [{ kind: 'state', request: { op: 'pause_app' } }, 'Pause an application'],
  [{ kind: 'state', request: { op: 'of_a_newer_member' } }, 'Change the shared state'],
  [{ kind: 'constructor' }, 'Change'],
])('the dashboard has a heading for the change %j', (change, title) => {
  expect(changeTitle(change)).toBe(title);
});
