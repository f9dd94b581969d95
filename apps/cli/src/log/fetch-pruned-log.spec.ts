import { LogChain, pruningReceipt, signHead } from '@concordat/audit-log';
import { nativeHash } from '@concordat/crypto';
import { appoint } from '@concordat/guards';
import { digest, toHex } from '@concordat/protocol';
import { CliError, EXIT, HttpApi } from '@concordat/tooling';
import { fetchLog } from './fetch-log';

const id = digest('a'.repeat(64));
const signer = { publicKey: new Uint8Array(32), sign: () => new Uint8Array(64) };
const chain = new LogChain(nativeHash);
const texts = [1, 2, 3, 4, 5, 6].map((at) => chain.append({ kind: 'gap', from: at, through: at }, at, false));
const receipts = [1, 4].map((size) => pruningReceipt(id, 'logger', chain, { size, at: 1 }, signer));
const credentials = {
  swarm_id: id,
  head: signHead(id, { log: 'logger', size: 6, root: toHex(chain.tree.root()) }, signer),
  appointment: appoint(id, { nodeId: 'logger', role: 'memory-logger', publicKey: signer.publicKey, until: 1 }, signer),
};

/** Responds like a logger that has archived its first `size` entries, with one entry per page. */
function respond(size: number, { from = size, kept = false }): object {
  const entry = texts[from]!;
  if (kept) return { kept: from < size ? [{ size, root: id, index: from, path: [], entry }] : [] };
  if (from < size) throw new CliError(EXIT.no, 'UNKNOWN_ENTRY', 'already pruned');
  const page = { from, entries: [JSON.parse(entry)], next: from < 5 ? from + 1 : null, archived: size };
  return { ...page, ...credentials, receipts: receipts.filter(({ value }) => value.size <= size) };
}

it.each([1, 2, 3, 4, 5, 6, 7])(
  'a download of the audit log has every entry once if the logger prunes after request %i',
  async (before) => {
    const api = new HttpApi('no address');
    let calls = 0;
    jest
      .spyOn(api, 'call')
      .mockImplementation((_, request) =>
        Promise.resolve(respond(calls++ < before ? 1 : 4, request as object) as never),
      );
    const { header, archive = [], entries } = await fetchLog(api);
    expect([...archive.map(({ entry }) => entry), ...entries]).toEqual(texts);
    expect(header.receipts.at(-1)?.value.size).toBe(archive.length);
  },
);
