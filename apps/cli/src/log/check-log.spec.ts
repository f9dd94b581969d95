import { LogChain, type LogEvent, type LogHead, pruningReceipt, restoreEvent, signHead } from '@concordat/audit-log';
import { LOG_FORMAT } from '@concordat/client/internal';
import { nativeHash, signatureSuite } from '@concordat/crypto';
import { appoint } from '@concordat/guards';
import { type Epoch, nodeId, swarmId } from '@concordat/protocol';
import { createGenesis } from '@concordat/tooling';
import { checkLog, type CheckedLog, describeLog, type LogTrust } from './check-log';
import { type OpenLog } from './open-log';

const suite = signatureSuite('ed25519');
const [operator, logger] = [suite.generate(), suite.generate()].map(({ publicKey, privateKey }) => ({
  publicKey,
  sign: suite.prepareSigner(privateKey),
}));
const members = [{ nodeId: nodeId('n0'), publicKey: suite.generate().publicKey }];
const operators = [operator!.publicKey, suite.generate().publicKey];
const genesis = createGenesis({ swarm: 'test', scheme: 'ed25519', members, operators });
const id = swarmId(nativeHash, genesis);
const guard = { nodeId: 'logger', role: 'memory-logger', publicKey: logger!.publicKey, until: 1 } as const;

const events = (...numbers: number[]): LogEvent[] => numbers.map((from) => ({ kind: 'gap', from, through: from }));
function logOf(log: string, all: readonly LogEvent[], pruned = 0): OpenLog {
  const chain = new LogChain(nativeHash);
  const entries = all.map((event) => chain.append(event, 0, false)).slice(pruned);
  const head = signHead(id, { log, size: chain.size, root: chain.tree.root().toHex() }, logger!);
  const receipts = pruned === 0 ? [] : [pruningReceipt(id, 'logger', chain, { size: pruned, at: 0 }, logger!)];
  return {
    header: { format: LOG_FORMAT, swarm_id: id, head, appointment: appoint(id, guard, operator!), receipts },
    items: entries,
  };
}
const headOf = ({ header }: OpenLog): LogHead => header.head.value;
const trusting = (...logs: OpenLog[]): LogTrust => ({ genesis, across: {}, witnessed: () => logs.map(headOf) });
const refusal = (text: string) => ({ holds: false, reason: expect.stringContaining(text) as unknown });

const RESTORED = 'logger_restored_1';
const exported = logOf('logger', events(1, 2));
const lost = logOf('logger', events(1, 2, 3, 4, 5));
const gap = restoreEvent(headOf(lost));
const restored = logOf(RESTORED, [...events(1, 2), gap]);

it('verification of an audit log restored from backup reports the log as incomplete, and identifies the lost entries', () => {
  const trust = trusting(lost, restored);
  expect(describeLog(checkLog(restored, trust) as CheckedLog)).toMatch(
    /incomplete.*at entry 2.*5 entries.*entries 0 to 1/s,
  );
  expect(describeLog(checkLog(restored, { ...trust, earlier: headOf(exported) }) as CheckedLog)).not.toMatch(
    'unconfirmed',
  );
});

it('audit log verification detects a rewritten entry in a log restored from backup, by comparing an earlier export', () => {
  const forged = logOf(RESTORED, [...events(1, 9), gap]);
  expect(checkLog(forged, { ...trusting(lost, forged), earlier: headOf(exported) })).toEqual(refusal('do not match'));
});

it('audit log verification rejects a log restored from backup that does not declare its lost entries', () => {
  const silent = logOf(RESTORED, events(1, 9, 3));
  expect(checkLog(silent, trusting(lost, silent))).toEqual(refusal('do not match its name'));
});

it('if an audit log restored from backup understates its original size, verification reports the size that the cluster recorded', () => {
  const modest = logOf(RESTORED, [...events(1, 2), restoreEvent({ ...headOf(lost), size: 3 })]);
  expect(checkLog(modest, trusting(lost, modest))).toMatchObject({ gaps: [{ index: 2, size: 5 }] });
});

it('audit log verification reports that a log was restored from backup even if the entry about the restore is pruned', () => {
  const pruned = logOf(RESTORED, [...events(1, 2), gap, ...events(6)], 3);
  expect(checkLog(pruned, trusting(lost, pruned))).toMatchObject({ holds: true, restores: 1 });
});

it('audit log verification rejects a log pruned so far that it cannot be compared with the root hash that the cluster recorded', () => {
  expect(checkLog(logOf('logger', events(9, 9, 9, 9), 3), trusting(exported))).toEqual(refusal('cannot be compared'));
});

it('audit log verification rejects a restored log whose checkpoint (size and root hash) the members have not recorded', () => {
  expect(checkLog(restored, trusting(lost))).toEqual(refusal('have not witnessed'));
});

it('an audit log that was superseded by a restore from backup fails verification as outdated, except when verified for import', () => {
  expect(checkLog(lost, trusting(lost, restored))).toEqual(refusal('out of date'));
  expect(checkLog(exported, trusting(lost, restored), true)).toMatchObject({ holds: true });
});

it.each([
  ['the number of required operator approvals was raised', { operatorThreshold: 2 }],
  ['the operator who authorized it was removed', { operators: operators.slice(1) }],
])('an audit logger that the cluster configuration does not list is no longer trusted after %s', (_, change) => {
  const trustedTable = { ...genesis.table, epoch: 1 as Epoch, ...change };
  expect(checkLog(lost, { genesis, across: { trustedTable } })).toEqual(refusal('operator'));
  expect(checkLog(lost, { genesis, across: { trustedTable: { ...trustedTable, guards: [guard] } } })).toMatchObject({
    holds: true,
  });
});

it('verification of a long log compares an early head, although it keeps only the newest hashes', () => {
  const long = logOf('logger', events(...Array.from({ length: 4_100 }, (_, at) => at + 1)));
  expect(checkLog(long, trusting(exported))).toMatchObject({ holds: true, witnessed: 2 });
  expect(checkLog(long, trusting(logOf('logger', events(1, 9))))).toEqual(refusal('do not match'));
});
