import { readdirSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isCovered, type LogEntry } from '@concordat/audit-log';
import { nativeHash } from '@concordat/crypto';
import { canonicalJson } from '@concordat/protocol';
import { restoreAuditLog } from '@concordat/storage';
import { TicketLog, verified } from '../testing/ticket-log';
import { findRevision, rememberRevision } from './ticket-position';

const flipAt = (share: number) => (path: string) => {
  const bytes = readFileSync(path);
  const at = Math.min(bytes.length - 1, Math.floor(share * bytes.length));
  if (at >= 0) bytes.writeUint8(bytes.readUint8(at) ^ 1, at);
  writeFileSync(path, bytes);
};
const DAMAGES: [string, (path: string) => void][] = [
  ['has its first bit flipped', flipAt(0)],
  ['has a bit flipped in the middle', flipAt(0.45)],
  ['has a bit flipped at its end', flipAt(1)],
  ['is cut in half', (path) => truncateSync(path, statSync(path).size >> 1)],
  ['is emptied', (path) => truncateSync(path)],
  ['is deleted', (path) => rmSync(path)],
];
const REVISION = 99;

/** Returns the text of every entry that an export has, by index. */
async function exported(log: TicketLog): Promise<Map<number, string>> {
  const api = log.api();
  const archived = await log.files.readArchived(0, Infinity);
  const { entries, next } = await api.export({ limit: 256 } as never);
  expect(next).toBeNull();
  return new Map([
    ...archived.map(({ index, entry }) => [index, entry] as const),
    ...(entries as LogEntry[]).map((entry) => [entry.index, canonicalJson(entry)] as const),
  ]);
}

describe.each([
  ['a young log', 1],
  ['a log with an archive', 8],
])('in %s', (_, day) => {
  let original: TicketLog;
  let texts: Map<number, string>;
  let tickets: number[];
  let root: string;
  beforeAll(async () => {
    original = await TicketLog.create(9_000);
    for (let count = 0; count < 12; count++) {
      if (count === 6) await original.pruneOnDay(day);
      await original.finish({ key: `k${count}` });
    }
    await rememberRevision(original.files, REVISION);
    texts = await exported(original);
    tickets = verified(await original.list()).tickets.map(({ entry }) => entry.index);
    root = original.files.chain.tree.root().toHex();
    await original.files.close();
  });
  afterAll(() => original.remove());

  /** Returns the lost entries, after checking that the log states them, and serves all others unchanged. */
  async function lostIn(log: TicketLog, name: string): Promise<number[]> {
    const list = verified(await log.list());
    const served = await exported(log);
    const isIntact = (index: number): boolean => !isCovered(list.damaged_ranges ?? [], index);
    expect({ name, root: list.root, tickets: list.tickets.map(({ entry }) => entry.index), served }).toEqual({
      ...{ name, root, tickets: tickets.filter(isIntact) },
      served: new Map([...texts].filter(([index]) => isIntact(index))),
    });
    expect(await findRevision(log.files)).toBeLessThanOrEqual(REVISION);
    return [...texts.keys()].filter((index) => !isIntact(index));
  }

  it.each(DAMAGES)(
    'lists, exports and an import work if any one file %s',
    async (_damage, damage) => {
      const names = readdirSync(original.folder, { recursive: true, encoding: 'utf8' }).filter((name) =>
        statSync(join(original.folder, name)).isFile(),
      );
      expect(names).toEqual(expect.arrayContaining(['log-key', 'log-key.copy', 'archive/CURRENT']));
      for (const name of names)
        for (const isImportFirst of [false, true]) {
          const importInto = (folder: string): Promise<unknown> =>
            restoreAuditLog({ folder, hash: nativeHash, readKey: () => TicketLog.keyOf(folder) });
          const log = await original.copy(async (folder) => {
            damage(join(folder, name));
            if (isImportFirst) await importInto(folder);
          });
          const lost = await lostIn(log, name);
          if (!/^entries-|\.ldb$/.test(name)) expect([name, lost]).toEqual([name, []]);
          await log.finish({ key: 'later', id: 100, revision: 100 });
          await log.restart();
          expect([name, (await log.keys()).at(-1)]).toEqual([name, 'later']);
          await log.remove();
        }
    },
    120_000,
  );
});
