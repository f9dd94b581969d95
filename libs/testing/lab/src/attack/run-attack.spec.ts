import { setTimeout as pause } from 'node:timers/promises';
import { type AttackedSwarm } from './attacked-swarm';
import { ATTACKS } from './attacks';
import { runAttack, type AttackPlan } from './run-attack';

// The orchestrator's first response arrives as soon as the attack starts.
jest.mock('./attack-observer', () => ({
  waitForNoThreats: () => Promise.resolve(),
  AttackObserver: jest.fn(() => ({ first: new Map([['response', { text: 'watch-closely' }]]), stop: jest.fn() })),
}));
jest.mock('./liveness-probe', () => ({ LivenessProbe: jest.fn(() => ({ stop: jest.fn() })) }));
jest.mock('./stolen-key', () => ({ StolenKey: jest.fn() }));

const HOUR_MS = 3_600_000;
const SEVERAL_POLLS_MS = 150;

function start(kind: 'equivocate' | 'collude' | 'flood', nodeIds: readonly string[], durationMs = HOUR_MS) {
  const members = nodeIds.map((nodeId) => ({ nodeId, isolated: false }));
  const table = { members: [{ nodeId: 'isolated-earlier', isolated: true }, ...members] };
  const swarm = { committee: { table }, catchUp: () => Promise.resolve() } as unknown as AttackedSwarm;
  const stopLying = jest.fn();
  const attack = { ...ATTACKS[kind], lying: () => stopLying };
  const plan = { attack, members, strength: 1, durationMs, untilAnswered: true } as unknown as AttackPlan;
  const { signal } = new AbortController();
  const outcome = runAttack(swarm, plan, {
    natsUrl: '',
    signal,
    detour: jest.fn(),
    onBegin: jest.fn(),
    onRemark: jest.fn(),
  });
  return { members, stopLying, outcome };
}

describe('a test attack that is set to run until the cluster counters it', () => {
  it.each([
    ['equivocate', ['node-3']],
    ['collude', ['node-5', 'node-6']],
  ] as const)(
    'continues until all attacking members have lost their voting rights, if their misbehaviour is provable (attack: %s)',
    async (kind, nodeIds) => {
      const { members, stopLying, outcome } = start(kind, nodeIds);
      for (const member of members) {
        await pause(SEVERAL_POLLS_MS);
        expect(stopLying).not.toHaveBeenCalled();
        member.isolated = true;
      }
      expect(await outcome).toMatchObject({ isolated: nodeIds });
      expect(stopLying).toHaveBeenCalledTimes(1);
    },
  );

  it('stops at the first countermeasure if the attack leaves no proof of misbehaviour', async () => {
    expect(await start('flood', ['node-3']).outcome).toMatchObject({ isolated: [] });
  });

  it('stops at its time limit if the attacking member never loses its voting rights', async () => {
    expect(await start('equivocate', ['node-3'], SEVERAL_POLLS_MS).outcome).toMatchObject({ isolated: [] });
  });
});
