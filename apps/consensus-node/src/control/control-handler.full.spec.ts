import { type MemberCommand } from '@concordat/guards';
import { nodeId, view } from '@concordat/protocol';
import { ControlHandler, type ControlPorts } from './control-handler';

it('a member flooded with invalid evidence of misbehaviour spends under 30% of its time verifying that evidence', () => {
  const clock = { now: 0, judged: 0 };
  const command: MemberCommand = { kind: 'approve-isolation', node_id: 'n1', proof: 'AA' };
  const ports: ControlPorts = {
    nodeId: nodeId('n0'),
    notes: { read: () => ({ at: 0, content: command, sender: 'thief', isOperator: false }) as never },
    committee: () => {
      throw new Error('nobody asked for that');
    },
    view: () => view(0),
    giveUp: () => undefined,
    reconcile: () => undefined,
    clients: { set: () => 0 },
    timeoutJitter: { randomise: () => undefined },
    approvals: {
      isolation: () => {
        clock.now += 20;
        clock.judged += 20;
        return { declined: 'the evidence does not prove that n1 misbehaved' };
      },
      release: () => ({ declined: 'n1 is not isolated' }),
    },
    monotonicMs: () => clock.now,
    log: () => undefined,
  };
  const handler = new ControlHandler(ports);
  for (; clock.now < 10_000; clock.now++) expect(() => handler.obey({})).toThrow(/does not prove|retry later/);
  expect(clock.judged).toBeGreaterThan(2_000);
  expect(clock.judged).toBeLessThan(3_000);
});
