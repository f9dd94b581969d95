import { LogChain, type LogEvent, type LogHead, pruningReceipt, restoreEvent, signHead } from '@concordat/audit-log';
import { LOG_FORMAT, type LogFile } from '@concordat/client';
import { nativeHash, signatureSuite } from '@concordat/crypto';
import { appoint } from '@concordat/guards';
import { type Epoch, nodeId, swarmId, toHex } from '@concordat/protocol';
import { createGenesis } from '@concordat/tooling';
import { checkLog, type CheckedLog, describeLog, type LogTrust } from './check-log';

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
function logOf(log: string, all: readonly LogEvent[], pruned = 0): LogFile {
  const chain = new LogChain(nativeHash);
  const entries = all.map((event) => chain.append(event, 0, false)).slice(pruned);
  const head = signHead(id, { log, size: chain.size, root: toHex(chain.tree.root()) }, logger!);
  const receipts = pruned === 0 ? [] : [pruningReceipt(id, 'logger', chain, { size: pruned, at: 0 }, logger!)];
  return {
    header: { format: LOG_FORMAT, swarm_id: id, head, appointment: appoint(id, guard, operator!), receipts },
    entries,
  };
}
const headOf = ({ header }: LogFile): LogHead => header.head.value;
const trusting = (...logs: LogFile[]): LogTrust => ({ genesis, across: {}, witnessed: () => logs.map(headOf) });
const refusal = (text: string) => ({ holds: false, reason: expect.stringContaining(text) as unknown });

const RESTORED = 'logger_restored_1';
const exported = logOf('logger', events(1, 2));
const lost = logOf('logger', events(1, 2, 3, 4, 5));
const gap = restoreEvent(headOf(lost));
const restored = logOf(RESTORED, [...events(1, 2), gap]);

it('checkLog reports the gap in a restored audit log, and earlier entries as unconfirmed without an export', () => {
  const trust = trusting(lost, restored);
  expect(describeLog(checkLog(restored, trust) as CheckedLog)).toMatch(
    /incomplete.*at entry 2.*5 entries.*entries 0 to 1/s,
  );
  expect(describeLog(checkLog(restored, { ...trust, earlier: headOf(exported) }) as CheckedLog)).not.toMatch(
    'unconfirmed',
  );
});

it('checkLog detects a rewritten entry in a restored audit log by comparing an earlier export', () => {
  const forged = logOf(RESTORED, [...events(1, 9), gap]);
  expect(checkLog(forged, { ...trusting(lost, forged), earlier: headOf(exported) })).toEqual(refusal('do not match'));
});

it('checkLog rejects a restored audit log that does not record its gap', () => {
  const silent = logOf(RESTORED, events(1, 9, 3));
  expect(checkLog(silent, trusting(lost, silent))).toEqual(refusal('do not match its name'));
});

it('checkLog reports the size that members recorded when an audit log understates its lost entries', () => {
  const modest = logOf(RESTORED, [...events(1, 2), restoreEvent({ ...headOf(lost), size: 3 })]);
  expect(checkLog(modest, trusting(lost, modest))).toMatchObject({ gaps: [{ index: 2, size: 5 }] });
});

it('checkLog reports that an audit log was restored even if the restore entry is pruned', () => {
  const pruned = logOf(RESTORED, [...events(1, 2), gap, ...events(6)], 3);
  expect(checkLog(pruned, trusting(lost, pruned))).toMatchObject({ holds: true, restores: 1 });
});

it('checkLog rejects an audit log that is pruned beyond the head that members recorded', () => {
  expect(checkLog(logOf('logger', events(9, 9, 9, 9), 3), trusting(exported))).toEqual(refusal('cannot be compared'));
});

it('checkLog rejects a restored audit log whose head the members have not recorded', () => {
  expect(checkLog(restored, trusting(lost))).toEqual(refusal('have not witnessed'));
});

it('checkLog rejects a replaced audit log as out of date, but accepts it for an import', () => {
  expect(checkLog(lost, trusting(lost, restored))).toEqual(refusal('out of date'));
  expect(checkLog(exported, trusting(lost, restored), true)).toMatchObject({ holds: true });
});

it.each([
  ['the operator threshold was raised', { operatorThreshold: 2 }],
  ['its appointing operator was removed', { operators: operators.slice(1) }],
])('checkLog requires the audit logger to be in the member table after %s', (_, change) => {
  const trustedTable = { ...genesis.table, epoch: 1 as Epoch, ...change };
  expect(checkLog(lost, { genesis, across: { trustedTable } })).toEqual(refusal('operator'));
  expect(checkLog(lost, { genesis, across: { trustedTable: { ...trustedTable, guards: [guard] } } })).toMatchObject({
    holds: true,
  });
});
