import { createEpochTable } from './epochs/genesis';
import { epoch } from './ids';
import { PROTOCOL_VERSION, protocolOf, unknownRules } from './protocol-version';
import { createSwarm } from './testing/swarm';

const [first, ...others] = createSwarm({ n: 4 }).genesis.table.members;
const known = (...protocols: readonly number[]) => ({
  epoch: epoch(3),
  members: protocols.map((protocol) => ({ ...first!, protocol })),
});

it('a new swarm (cluster) uses the latest protocol version', () => {
  const members = [first!, ...others].map(({ nodeId, publicKey }) => ({ nodeId, publicKey }));
  expect(protocolOf(createEpochTable({ members }))).toBe(PROTOCOL_VERSION);
});

it('an epoch uses the highest protocol version that all its members support', () => {
  expect(protocolOf(known(4, 2, 3, 9))).toBe(2);
});

it('an old release reports that it needs an upgrade only once the whole cluster has moved to a newer protocol version', () => {
  const next = PROTOCOL_VERSION + 1;
  expect(unknownRules(known(next, next, next, PROTOCOL_VERSION))).toBeUndefined();
  expect(unknownRules(known(next, next, next + 1, next))).toBe(
    `epoch 3 follows protocol ${String(next)}, but this release supports only protocols up to ${String(PROTOCOL_VERSION)}: upgrade to a newer release`,
  );
});
