import { copyFileSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createKeyFile, nativeHash } from '@concordat/crypto';
import { createEpochTable, digest, type Genesis, nodeId } from '@concordat/protocol';
import { DataFolder } from '@concordat/storage';
import { MemberKeys } from '../identity/member-keys';
import { type SwarmIdentity } from '../identity/read-swarm';
import { openFolder } from './open-folder';

describe("a member's data directory", () => {
  let home: string;
  let dataDir: string;
  let identity: SwarmIdentity;

  beforeEach(() => {
    home = mkdtempSync(join(tmpdir(), 'concordat-open-'));
    dataDir = join(home, 'data');
    const keyFile = join(home, 'key.json');
    const key = createKeyFile(keyFile, 'ed25519');
    const id = nodeId('n1');
    const table = createEpochTable({ members: [{ nodeId: id, publicKey: key.publicKey }] });
    const keys = new MemberKeys(id, key, keyFile);
    identity = { genesis: { table } as Genesis, swarmId: digest('a'.repeat(64)), nodeId: id, keys };
  });
  afterEach(() => rmSync(home, { recursive: true, force: true }));

  const start = async (): Promise<string> => {
    try {
      const limits = { RETAIN_SEQUENCES: 0, RETAIN_MEBIBYTES: 0, RETAIN_NEW_PERCENT: 0, RETAIN_AGE_MS: 0 };
      const { folder } = await openFolder(identity, { ...limits, DATA_DIR: dataDir }, { error: jest.fn() });
      folder.voteLog.append({ kind: 1, sequence: 1, payload: Uint8Array.of(1) });
      await folder.close();
      return 'started';
    } catch (error) {
      return (error as Error).message;
    }
  };
  const restoreLabel = (): void => copyFileSync(join(home, 'key.json.voting-state'), join(dataDir, 'member.json'));
  const votes = (): string[] => readdirSync(dataDir).filter((name) => name.startsWith('votes-'));
  const WAY_OUT =
    /[Gg]ive the member a new key and an empty data directory; in a local swarm, run `concordat member replace-node`/;

  it('can be reopened, even after its identity file is restored from a backup', async () => {
    expect([await start(), await start()]).toEqual(['started', 'started']);
    rmSync(join(dataDir, 'member.json'));
    expect(await start()).toMatch(/with a copy of .*key\.json\.voting-state/);
    restoreLabel();
    expect(await start()).toBe('started');
  });

  it.each([
    ['everything in it', () => readdirSync(dataDir)],
    ['its vote log', votes],
  ])(
    'is rejected at every start once %s is lost, even if its identity file is restored from a backup',
    async (_, lost) => {
      await start();
      for (const name of lost()) rmSync(join(dataDir, name), { recursive: true });
      for (let tries = 0; tries < 3; tries++) {
        expect(await start()).toMatch(WAY_OUT);
        expect(votes()).toEqual([]);
        restoreLabel();
      }
    },
  );

  it('is rejected with advice to use a new key if it was recreated with an empty vote log', async () => {
    await start();
    rmSync(dataDir, { recursive: true });
    await (await DataFolder.open(dataDir, { hash: nativeHash })).close();
    expect(votes()).toEqual(['votes-1.log']);
    expect(await start()).toMatch(WAY_OUT);
  });
});
