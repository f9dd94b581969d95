import { appendFileSync, cpSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { portableHash } from '@concordat/protocol';
import { DataFolder } from './data-folder';
import { untilSynced } from './file-system';
import { prunePages } from './pages/prune-pages';
import { removeTemporaryFolders, temporaryFolder } from './testing/temporary-folder';

jest.setTimeout(120_000);
afterAll(removeTemporaryFolders);

const VOTES = 'votes-1.log';
const vote = (sequence: number) => ({ kind: 1, sequence, payload: Uint8Array.of(9) });
const open = (path: string): Promise<DataFolder> => DataFolder.open(path, { hash: portableHash });

describe('the comparison of the files in a data directory', () => {
  const older = temporaryFolder();
  const crashed = temporaryFolder();
  let folder: string;
  let usedNonce: bigint;
  const at = (name: string): string => join(folder, name);

  function copy(from: string, name: string): void {
    rmSync(at(name), { recursive: true });
    cpSync(join(from, name), at(name), { recursive: true });
  }

  async function countVotes(): Promise<number> {
    const opened = await open(folder);
    await opened.close();
    return opened.voteLog.replayedCount;
  }

  beforeAll(async () => {
    const first = await open(older);
    first.voteLog.append(vote(1));
    await first.close();
    const running = temporaryFolder();
    cpSync(older, running, { recursive: true });
    const second = await open(running);
    usedNonce = await second.gatewayCounter.next();
    second.voteLog.append(vote(2));
    await untilSynced((done) => second.voteLog.sync(done));
    // Take the marks as a killed process leaves them.
    cpSync(join(running, 'ends'), join(crashed, 'ends'));
    await second.close();
    cpSync(running, crashed, { recursive: true, force: false });
  });
  beforeEach(() => {
    folder = temporaryFolder();
    cpSync(crashed, folder, { recursive: true });
  });

  it.each([
    ['is an older copy', () => copy(older, VOTES)],
    ['lacks its last byte', () => truncateSync(at(VOTES), statSync(at(VOTES)).size - 1)],
  ])('rejects a vote log that %s, until the complete log is back', async (_, damage) => {
    damage();
    await expect(prunePages(folder, portableHash)).rejects.toThrow('lost its end');
    for (let start = 0; start < 2; start++) await expect(countVotes()).rejects.toThrow(/lost its end.* new key/);
    copy(crashed, VOTES);
    expect(await countVotes()).toBe(2);
  });

  it('rejects a vote log from before its last new file', async () => {
    const opened = await open(folder);
    opened.voteLog.rotate([]);
    await opened.close();
    rmSync(at('votes-2.log'));
    copy(crashed, VOTES);
    await expect(countVotes()).rejects.toThrow(/lost its end: .*votes-2\.log/);
  });

  it.each([
    ['an interrupted write of a vote', () => appendFileSync(at(VOTES), 'torn')],
    ['marks that a power loss has reverted', () => copy(older, 'ends')],
    ['marks that a power loss has damaged', () => writeFileSync(at('ends'), new Uint8Array(24).fill(7))],
    ['a mark without its checksum', () => writeFileSync(at('ends'), new Uint8Array(8).fill(7))],
    ['the data of a release without marks', () => rmSync(at('ends'))],
  ])('accepts %s', async (_, change) => {
    change();
    expect(await countVotes()).toBe(2);
  });

  it('reuses no nonce if both databases are older copies', async () => {
    for (const name of ['state', 'index']) copy(older, name);
    const opened = await open(folder);
    expect(await opened.gatewayCounter.next()).toBeGreaterThan(usedNonce);
    await opened.close();
  });
});
