import { type LocalMemberStatus } from './member-status';
import { checkReplaceable } from './replace-member';

type State = LocalMemberStatus['state'];

const statusOf = (nodeId: string, state: State, byzantine: readonly string[]): LocalMemberStatus =>
  ({ member: { nodeId }, state, health: { byzantine_nodes: byzantine, byzantine_threshold: 1 } }) as LocalMemberStatus;

/** Returns the check of node-3, against which only node-0 may have evidence. */
function check(state: State, isProven: boolean, other: State = 'ready'): () => void {
  const own = statusOf('node-3', state, []);
  const witness = statusOf('node-0', 'ready', isProven ? ['node-3'] : []);
  return () => checkReplaceable(own, [witness, statusOf('node-1', 'ready', []), statusOf('node-2', other, []), own]);
}

describe('the replacement of a running member in a local swarm', () => {
  it.each([
    ['ready', 'is participating'],
    ['coming', 'is still starting'],
  ] as const)('is accepted for a %s member only if it is proven Byzantine', (state, refusal) => {
    expect(check(state, true)).not.toThrow();
    expect(check(state, false)).toThrow(refusal);
  });

  it('is refused if the swarm needs the vote of the Byzantine member', () => {
    expect(check('ready', true, 'out')).toThrow('the swarm may have no quorum without node-3');
  });
});
