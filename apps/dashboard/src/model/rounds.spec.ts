import { type LiveFrame, progressOf, type Rounds, withFrame } from './rounds';

const at = { view: 0, sequence: 5 };
const proposal: LiveFrame = { type: 'proposal', ...at, leader_node: 'node-0', proposals: ['a', 'b'] };
const vote = (phase: string, voter: string): LiveFrame => ({ type: 'vote', ...at, phase, voter });
const decided: LiveFrame = { type: 'decided', ...at, decisions: [{ proposal_id: 'a' }] };
const after = (...frames: readonly LiveFrame[]): Rounds =>
  frames.reduce<Rounds>((rounds, frame, index) => withFrame(rounds, frame, index), []);

describe("the dashboard's display of each batch's consensus progress", () => {
  it.each([
    {
      name: "counts a proposal as the leader's vote",
      frames: [proposal],
      step: 'proposed',
      voters: ['node-0'],
      progress: 1 / 6,
    },
    {
      name: 'counts a duplicate vote once',
      frames: [proposal, vote('prepare', 'node-1'), vote('prepare', 'node-1')],
      ...{ step: 'proposed', voters: ['node-0', 'node-1'], progress: 2 / 6 },
    },
    {
      name: 'marks a batch as prepared at the first COMMIT, and ignores later PREPAREs',
      frames: [proposal, vote('prepare', 'node-1'), vote('commit', 'node-2'), vote('prepare', 'node-3')],
      ...{ step: 'prepared', voters: ['node-2'], progress: 4 / 6 },
    },
    {
      name: 'ignores votes for a decided batch',
      frames: [proposal, vote('commit', 'node-2'), decided, vote('commit', 'node-3')],
      ...{ step: 'decided', voters: ['node-2'], progress: 1 },
    },
    {
      name: 'resets the progress on a proposal in a later view',
      frames: [proposal, vote('commit', 'node-2'), { ...proposal, view: 1 }],
      ...{ step: 'proposed', voters: ['node-0'], progress: 1 / 6 },
    },
  ] as const)('$name', ({ frames, step, voters, progress }) => {
    const [round] = after(...frames);
    expect(round).toMatchObject({ sequence: 5, step, voters });
    expect(round === undefined ? NaN : progressOf(round, 3)).toBeCloseTo(progress);
  });

  it('omits empty batches', () =>
    expect(after({ ...proposal, proposals: [] }, vote('prepare', 'node-1'), { ...decided, decisions: [] })).toEqual(
      [],
    ));

  it('keeps only the six newest batches, in sequence order', () => {
    const many = Array.from({ length: 100 }, (_, index) => ({ ...decided, sequence: 100 - index }));
    expect(after(...many).map(({ sequence }) => sequence)).toEqual([95, 96, 97, 98, 99, 100]);
  });
});
