import { createEpochTable } from './epochs/genesis';
import { epoch } from './ids';
import { FIRST_PROTOCOL, PROTOCOL_VERSION, protocolOf, hadFeature, unknownRules } from './protocol-version';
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

/** Only add features to the unreleased protocol. Any other change would make members of two releases disagree. */
const FEATURES_BY_PROTOCOL = {
  2: ['fastPath', 'sharedState'],
  3: [
    'largeArguments',
    'lockRequest',
    'operatorChanges',
    'operatorNames',
    'operatorThreshold',
    'pendingChanges',
    'reservedClientKeys',
    'restoredLogs',
    'snapshotSuccessors',
    'tableGuards',
  ],
  4: [
    'admittedClients',
    'applications',
    'arrayCallChecks',
    'derivedCosts',
    'expiryBeforeWrites',
    'failureReasons',
    'keepAlives',
    'stableToolKeys',
  ],
  5: [
    'accessHistory',
    'appRepairs',
    'callerlessKeys',
    'conversationKeys',
    'earlyRefusals',
    'equalSearch',
    'idempotencyKeys',
    'keyRecords',
    'keyReplacement',
    'largeCode',
    'largeQuotas',
    'largeStateLimit',
    'ownershipByParty',
    'sandboxVersions',
    'signatureLimits',
  ],
  6: ['delegatedProposals', 'earlierRejections', 'longTerms', 'ticketTimes'],
  7: ['keptSharedKeys', 'rememberedKeys', 'requiredCosts'],
};

it('each feature keeps its first protocol', () => {
  const rows = Object.entries(FEATURES_BY_PROTOCOL).flatMap(([protocol, features]) =>
    features.map((feature) => [feature, Number(protocol)]),
  );
  expect(FIRST_PROTOCOL).toEqual(Object.fromEntries(rows));
});

it('a protocol supports a feature from its first protocol on', () => {
  expect([0, 3, 4, 5].map((protocol) => hadFeature(protocol, 'keepAlives'))).toEqual([false, false, true, true]);
});

it('an epoch supports a feature only if all its members do', () => {
  expect(hadFeature(known(5, 4, 3, 4), 'keepAlives')).toBe(false);
  expect(hadFeature(known(5, 4, 4, 4), 'keepAlives')).toBe(true);
});

it('an old release reports that it needs an upgrade only once the whole cluster has moved to a newer protocol version', () => {
  const next = PROTOCOL_VERSION + 1;
  expect(unknownRules(known(next, next, next, PROTOCOL_VERSION))).toBeUndefined();
  expect(unknownRules(known(next, next, next + 1, next))).toBe(
    `epoch 3 follows protocol ${String(next)}, but this release supports only protocols up to ${String(PROTOCOL_VERSION)}: upgrade to a newer release`,
  );
});
