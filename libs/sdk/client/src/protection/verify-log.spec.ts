import { LogChain, pruningReceipt, signHead, type KnownHeads, type LogEvent } from '@concordat/audit-log';
import { nativeHash, signatureSuite, verifierPrimitives } from '@concordat/crypto';
import { appoint, type KeySigner, signValue, type SignedAppointment } from '@concordat/guards';
import { createEpochTable, digest, nodeId, swarmId, type Genesis } from '@concordat/protocol';
import { LOG_FORMAT, logText, readLogText, type LogFile } from './log-text';
import { ENTRY_PROOF_FORMAT, verifyEntry, verifyLogFile } from './verify-log';

const suite = signatureSuite('ed25519');
const primitives = verifierPrimitives('ed25519');
const signerOf = (): KeySigner => {
  const { publicKey, privateKey } = suite.generate();
  return { publicKey, sign: suite.prepareSigner(privateKey) };
};
const [operator, logger, thief] = [signerOf(), signerOf(), signerOf()];
const members = [0, 1, 2, 3].map((at) => ({ nodeId: nodeId(`n${String(at)}`), publicKey: signerOf().publicKey }));
const table = createEpochTable({ members, operators: [operator.publicKey] });
const genesis: Genesis = { swarm: 'test', random: digest('a'.repeat(64)), table };
const id = swarmId(nativeHash, genesis);
const event = (at: number): LogEvent => ({ kind: 'gap', from: at + 1, through: at + 1 });

const chain = new LogChain(nativeHash);
const entries = Array.from({ length: 9 }, (_, at) => chain.append(event(at), at, false));
const headAt = (size: number, signer = logger) =>
  signHead(id, { log: 'logger', size, root: chain.tree.root(size).toHex() }, signer);
const appointed = (signer = logger, by = operator): SignedAppointment =>
  appoint(id, { nodeId: 'logger', role: 'memory-logger', publicKey: signer.publicKey, until: 1 }, by);
const header: LogFile['header'] = {
  format: LOG_FORMAT,
  ...{ swarm_id: id, head: headAt(9), appointment: appointed(), receipts: [] },
};
const log: LogFile = { header, entries };
const receipt = pruningReceipt(id, 'logger', chain, { size: 5, at: 9 }, logger);

describe('an audit log file with a log head (its signed size and Merkle root)', () => {
  const judge = (file: LogFile, heads: KnownHeads = [headAt(4).value]) =>
    verifyLogFile(file, genesis, primitives, heads);

  it('is read back unchanged, and verifies against its signed log head', () => {
    const read = readLogText(logText(log));
    expect(read).toEqual(log);
    expect(judge(read as LogFile)).toEqual({
      holds: true,
      log: 'logger',
      oldest: 0,
      size: 9,
      root: headAt(9).value.root,
    });
  });

  it.each([
    ['CRLF line endings and no final newline', logText(log).replaceAll('\n', '\r\n').trimEnd()],
    ['a byte order mark', `\ufeff${logText(log)}`],
    [
      'indented JSON',
      [header, ...entries.map((text): unknown => JSON.parse(text))]
        .map((each) => JSON.stringify(each, null, 4))
        .join('\n'),
    ],
  ])('parses to the same log with %s', (_, text) => expect(readLogText(text)).toEqual(log));

  it('stays valid after its oldest entries are deleted, if it includes a signed record of that deletion', () => {
    const rest = { header: { ...header, receipts: [receipt] }, entries: entries.slice(5) };
    expect(judge(rest, [headAt(7).value])).toMatchObject({ holds: true, oldest: 5, size: 9 });
  });

  const forged = { ...receipt, value: { ...receipt.value, at: 10 } };
  const rows: readonly [what: string, file: LogFile, reason: RegExp][] = [
    [
      'its last entry missing',
      { header, entries: entries.slice(0, 8) },
      /the log ends here, but a known log head shows that it had 9 entries/,
    ],
    ['a log head that omits the last entry', { header: { ...header, head: headAt(8) }, entries }, /head covers 8/],
    ['its first entries missing', { header, entries: entries.slice(5) }, /^entry 0: /],
    [
      'a log head signed with the wrong key',
      { header: { ...header, head: headAt(9, thief) }, entries },
      /appointment is for a different key/,
    ],
    [
      'a log signing key that no operator authorised',
      { header: { ...header, head: headAt(9, thief), appointment: appointed(thief, thief) }, entries },
      /not signed by an operator/,
    ],
    ["another swarm's id", { header: { ...header, swarm_id: 'b'.repeat(64) }, entries }, /^swarm_id/],
    [
      'a forged pruning receipt',
      { header: { ...header, receipts: [forged] }, entries: entries.slice(5) },
      /signature is invalid/,
    ],
  ];
  it.each(rows)('is rejected with %s', (_, file, reason) => {
    const verdict = judge(file);
    expect(verdict.holds ? '' : verdict.reason).toMatch(reason);
  });

  it('is rejected if it conflicts with a previously known log head', () => {
    const other = { size: 4, root: headAt(3).value.root };
    expect(judge(log, [other])).toMatchObject({ holds: false });
  });

  it.each([
    ['invalid JSON', 'text\n', 'not JSON'],
    ['a truncated last line', logText(log).slice(0, -2), 'is truncated or is not JSON'],
    ['a duplicate key in an entry', logText(log).replace('{"at":', '{"at":1,"at":'), 'at appears twice'],
    ['a header of another format', '{"format":"other"}\n', 'swarm_id is missing'],
  ])('fails to parse with %s', (_, text, reason) =>
    expect(readLogText(text)).toMatchObject({ holds: false, reason: expect.stringContaining(reason) as string }),
  );
});

describe('inclusion proof of an audit log entry under a log head (the signed size and Merkle root)', () => {
  const proof = {
    format: ENTRY_PROOF_FORMAT,
    entry: JSON.parse(entries[3]!) as object,
    path: chain.tree.path(3).map((bytes) => bytes.toHex()),
    ...{ head: headAt(9), appointment: appointed() },
  };

  it('is valid for an entry in the log', () => {
    expect(verifyEntry(proof, genesis, primitives, [headAt(9).value])).toMatchObject({
      holds: true,
      size: 9,
      entry: { index: 3 },
    });
  });

  it.each([
    ['another entry', { entry: JSON.parse(entries[4]!) as object }],
    ['another log head', { head: headAt(8) }],
    ['a log head signed with the wrong key', { head: headAt(9, thief) }],
    ['a shortened Merkle path', { path: proof.path.slice(1) }],
    ['an empty entry', { entry: {} }],
  ])('is invalid with %s', (_, change) => {
    expect(verifyEntry({ ...proof, ...change }, genesis, primitives)).toMatchObject({ holds: false });
  });

  it('is rejected if the verifier knows a different Merkle root for the same log size', () => {
    const heads = [{ size: 9, root: headAt(8).value.root }];
    expect(verifyEntry(proof, genesis, primitives, heads)).toMatchObject({ holds: false });
  });
});

describe('an audit log file with archived entries', () => {
  const keptAt = (index: number, size = 5) => ({
    index,
    size,
    root: chain.tree.root(size).toHex(),
    path: chain.tree.path(index, size).map((bytes) => bytes.toHex()),
    entry: entries[index]!,
  });
  const file = { header: { ...header, receipts: [receipt], archived: 2 }, entries: entries.slice(5) };

  it('is read back unchanged, and is valid', () => {
    const written = { ...file, archive: [keptAt(1), keptAt(3)] };
    expect(readLogText(logText(written))).toEqual(written);
    expect(verifyLogFile(written, genesis, primitives)).toMatchObject({ holds: true, oldest: 5, archived: 2 });
  });

  it.each([
    ['altered', [{ ...keptAt(3), entry: entries[3]!.replace('"from":4', '"from":1') }], 'does not match the root'],
    ['proven for a root that no receipt has', [keptAt(3, 4)], 'does not match the root'],
    ['repeated', [keptAt(1)], 'is repeated'],
    ['missing', [], 'has 1 of 2 archived entries'],
  ])('is invalid if one of them is %s', (_, rest, reason) => {
    const verdict = verifyLogFile({ ...file, archive: [keptAt(1), ...rest] }, genesis, primitives);
    expect(verdict).toEqual({ holds: false, reason: expect.stringContaining(reason) as string });
  });
});

describe('an audit log file with damaged entries', () => {
  const ranges = [{ from: 3, through: 4, since: 2, until: 5, accepted: false }];
  const statement = (signer = logger, size = 9) =>
    signValue('log-damage', id, { root: headAt(size).value.root, ranges }, signer);
  const placeholder = (index: number, of = index): string =>
    JSON.stringify({ damaged: chain.tree.leaf(of).toHex(), index });
  const stated = { ...header, damage: statement() };
  const rest = entries.with(3, placeholder(3)).with(4, placeholder(4));
  const judge = (file: LogFile) =>
    verifyLogFile(readLogText(logText(file)) as LogFile, genesis, primitives, [headAt(4).value]);

  it('verifies against known heads, and reports the range', () => {
    expect(judge({ header: stated, entries: rest })).toMatchObject({ holds: true, size: 9, damaged_ranges: ranges });
  });

  const widened = { ...statement(), value: { ...statement().value, ranges: [{ ...ranges[0]!, through: 5 }] } };
  it.each<[string, LogFile, RegExp]>([
    ['no statement of the logger', { header, entries: rest }, /entry 3 is omitted/],
    [
      'a placeholder outside the range',
      { header: stated, entries: rest.with(7, placeholder(7)) },
      /entry 7 is omitted/,
    ],
    ['a widened range', { header: { ...header, damage: widened }, entries: rest.with(5, placeholder(5)) }, /^damage/],
    ['a statement by another key', { header: { ...header, damage: statement(thief) }, entries: rest }, /^damage/],
    [
      'the statement of another export',
      { header: { ...header, damage: statement(logger, 8) }, entries: rest },
      /^damage/,
    ],
    ['a wrong hash', { header: stated, entries: rest.with(3, placeholder(3, 2)) }, /do not match the root/],
    [
      'a placeholder with the index of the range',
      { header: stated, entries: entries.with(7, placeholder(3, 7)) },
      /found entry 3/,
    ],
  ])('is invalid with %s', (_, file, reason) => {
    expect(judge(file)).toEqual({ holds: false, reason: expect.stringMatching(reason) as string });
  });
});
