import { nativeHash } from '@concordat/crypto';
import { Committee, createEpochTable, nodeId } from '@concordat/protocol';
import { CoolDowns } from '../respond/cool-downs';
import { type MemberStatus } from '../watch/swarm-watch';
import { ThreatRegistry } from '../watch/threat-registry';
import { securityStatus, type StatusParts } from './security-status';

const members = [0, 1, 2, 3].map((at) => ({ nodeId: nodeId(`n${at}`), publicKey: new Uint8Array(32).fill(at + 1) }));
const committee = new Committee(createEpochTable({ members }), nativeHash);
const honest: MemberStatus = {
  ...{ epoch: 0, current_view: 5, current_leader: 'n1', executed_sequence: 100, view_changes_count: 5 },
};
const statusOf = (said: readonly MemberStatus[]) =>
  securityStatus({
    identity: { nodeId: 'o', genesis: { swarm: 's' } } as StatusParts['identity'],
    committee,
    members: new Map(said.map((each, at) => [`n${at}`, each])),
    guards: { validation: undefined, memory: undefined, monitor: undefined },
    threatRegistry: new ThreatRegistry(
      () => 0,
      () => 0,
    ),
    coolDowns: new CoolDowns(() => 0),
    level: 'standard',
    startedAt: 0,
    integrity: null,
  });

it.each([
  ['a false view and sequence', { current_view: 9_000, executed_sequence: 9_000_000, current_leader: 'n3' }],
  ['a nonexistent epoch', { epoch: 7, current_view: 1, current_leader: 'n3', view_changes_count: 9_000 }],
])("the threat response service's cluster status report ignores one Byzantine member that claims %s", (_, lie) => {
  const status = statusOf([honest, { ...honest, executed_sequence: 99 }, honest, { ...honest, ...lie }]);
  expect(status.consensus).toMatchObject({ current_view: 5, sequence_number: 100, primary_node: 'n1' });
  expect(status.metrics).toMatchObject({ consensus_rounds: 100, view_changes: 5 });
});

it("the threat response service's cluster status report has no view, sequence or leader if only one member responds", () => {
  expect(statusOf([honest]).consensus).toMatchObject({ current_view: null, sequence_number: null, primary_node: null });
});
