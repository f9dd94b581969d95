import { foundingSettings } from './founding-settings';

describe('the genesis of a new local swarm', () => {
  const usual = { nodes: 4, f: 1, engine: 'pbft', weightedVoting: false };

  it.each([
    [{ TOTAL_NODES: '' }, {}],
    [{ TOTAL_NODES: ' "7"\r' }, { nodes: 7, f: 2 }],
    [{ BYZANTINE_THRESHOLD: '2' }, { nodes: 7, f: 2 }],
    [{ BYZANTINE_THRESHOLD: '0' }, { f: 0 }],
    [{ TOTAL_NODES: '9', BYZANTINE_THRESHOLD: '1' }, { nodes: 9 }],
    [{ CONSENSUS_PROTOCOL: 'HotStuff' }, { engine: 'hotstuff' }],
    [{ WEIGHTED_VOTING: 'True' }, { weightedVoting: true }],
  ])('follows the settings %p', (env, expected) => {
    expect(foundingSettings(undefined, {}, env)).toEqual({ ...usual, ...expected });
  });

  it.each([
    [4, {}, { TOTAL_NODES: '7' }, '--nodes is 4, but TOTAL_NODES is 7'],
    [4, {}, { BYZANTINE_THRESHOLD: '2' }, 'BYZANTINE_THRESHOLD is 2, which needs 7 members, but --nodes is 4'],
    [undefined, {}, { BYZANTINE_THRESHOLD: '2', TOTAL_NODES: '6' }, 'needs 7 members, but TOTAL_NODES is 6'],
    [4, { engine: 'pbft' }, { CONSENSUS_PROTOCOL: 'hotstuff' }, '--engine is pbft, but CONSENSUS_PROTOCOL is'],
    [undefined, {}, { TOTAL_NODES: '101' }, 'TOTAL_NODES must be an integer from 1 to 100, not "101"'],
    [undefined, {}, { WEIGHTED_VOTING: 'yes' }, 'WEIGHTED_VOTING must be true or false, not "yes"'],
  ] as const)('is not created for --nodes %p, the options %p and the settings %p', (nodes, form, env, message) => {
    expect(() => foundingSettings(nodes, form, env)).toThrow(message);
  });
});
