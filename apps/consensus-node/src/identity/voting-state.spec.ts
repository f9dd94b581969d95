import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { digest } from '@concordat/protocol';
import { type KeyLocation, type VotingIdentity, VotingState, VotingStateError } from './voting-state';

describe("the binding of a member's signing key to one data directory", () => {
  let folder: string;
  let identity: VotingIdentity;

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'concordat-voting-'));
    mkdirSync(join(folder, 'keys'));
    identity = {
      swarmId: digest('a'.repeat(64)),
      nodeId: 'n1',
      key: { publicKey: new Uint8Array(32).fill(7), file: join(folder, 'keys', 'key.json') },
      dataDir: join(folder, 'data'),
    };
  });
  afterEach(() => rmSync(folder, { recursive: true, force: true }));

  const check = (change: Partial<VotingIdentity> = {}): VotingState => VotingState.check({ ...identity, ...change });
  const refusal = (change: Partial<VotingIdentity> = {}): string => {
    try {
      check(change);
    } catch (error) {
      if (error instanceof VotingStateError) return error.message;
      throw error;
    }
    return 'granted';
  };
  const begin = (): void => check().bind();

  it("is stored in a file that only the file's owner can access", () => {
    begin();
    const bound = `${identity.key.file}.voting-state`;
    expect(statSync(bound).mode & 0o077).toBe(0);
    expect(statSync(identity.dataDir).mode & 0o077).toBe(0);
    expect(readdirSync(identity.dataDir)).toEqual(['member.json']);
  });

  it('lets the member restart with the same key and directory', () => {
    begin();
    expect(() => check().bind()).not.toThrow();
  });

  it.each([
    ['lost', (path: string) => rmSync(path)],
    ['damaged', (path: string) => writeFileSync(path, '{"format":')],
  ])(
    "fails the startup check, with instructions for restoring a backup, if the directory's identity file is %s",
    (_, spoil) => {
      begin();
      writeFileSync(join(identity.dataDir, 'votes-1.log'), 'a vote'.repeat(20));
      const labels = [join(identity.dataDir, 'member.json'), `${identity.key.file}.voting-state`] as const;
      spoil(labels[0]);
      expect(refusal()).toMatch(`with a copy of ${labels[1]}`);
      copyFileSync(labels[1], labels[0]);
      expect(refusal()).toBe('granted');
    },
  );

  it("can still be created if the member's first run ended before it signed anything", () => {
    check();
    expect(() => check().bind()).not.toThrow();
    expect(() => check().bind()).not.toThrow();
  });

  it('blocks startup once the directory is marked as having lost votes', () => {
    begin();
    check().renounce('its key has voted for sequence 7');
    expect(refusal()).toBe(
      `n1 must no longer vote from ${identity.dataDir}: its key has voted for sequence 7. Give the member a new key and an empty data directory`,
    );
  });

  it("keeps blocking startup after votes were lost, even if the directory's identity file is deleted or restored from backup", () => {
    begin();
    const [label, copy] = [join(identity.dataDir, 'member.json'), `${identity.key.file}.voting-state`];
    check().renounce('its key has voted for sequence 7');
    copyFileSync(copy, label);
    expect(refusal()).toMatch(/must no longer vote from .*/);
    rmSync(label);
    expect(refusal()).toMatch(/must no longer vote from .*/);
  });

  it('keeps blocking startup after votes were lost, even if a crash left the loss recorded in only one of its two files', () => {
    begin();
    const [label, copy] = [join(identity.dataDir, 'member.json'), `${identity.key.file}.voting-state`];
    const before = readFileSync(copy);
    check().renounce('its key has voted for sequence 7');
    writeFileSync(copy, before);
    expect(refusal()).toMatch(/must no longer vote from .*/);
    copyFileSync(copy, label);
    expect(refusal()).toMatch(/must no longer vote from .*/);
  });

  it('records that the key must no longer vote, even if the directory was deleted before the loss of votes was noticed', () => {
    begin();
    const state = check();
    rmSync(identity.dataDir, { recursive: true });
    expect(() => state.renounce('its key has voted for sequence 7')).toThrow(/ENOENT/);
    expect(refusal()).toMatch(/must no longer vote from .*/);
  });

  it.each([
    [
      'a deleted data directory',
      () => rmSync(identity.dataDir, { recursive: true }),
      /has run before, but .* does not contain its voting state/,
    ],
    ['a damaged member.json', () => writeFileSync(join(identity.dataDir, 'member.json'), '{"format":1}'), /is damaged/],
    ['a truncated member.json', () => writeFileSync(join(identity.dataDir, 'member.json'), '{"for'), /cannot be read/],
    ['a damaged copy of member.json', () => writeFileSync(`${identity.key.file}.voting-state`, '[]'), /is damaged/],
  ])('prevents startup with %s', (_, damage, message) => {
    begin();
    damage();
    expect(refusal()).toMatch(message);
    expect(refusal()).toMatch(message);
  });

  it('blocks startup if the directory was deleted and recreated at the same path', () => {
    begin();
    rmSync(identity.dataDir, { recursive: true });
    rmSync(`${identity.key.file}.voting-state`);
    const otherKey = { key: { ...identity.key, file: join(folder, 'keys', 'copy.json') } };
    check(otherKey).bind();
    check();
    rmSync(identity.dataDir, { recursive: true });
    check({ key: { ...identity.key, file: join(folder, 'keys', 'third.json') } });
    expect(refusal(otherKey)).toMatch(/does not contain its voting state/);
  });

  it.each([
    ['swarm_id', { swarmId: digest('b'.repeat(64)) }],
    ['node_id', { nodeId: 'n2' }],
    ['public_key', { key: { publicKey: new Uint8Array(32), file: '/nowhere/key.json' } }],
  ])('blocks startup from a directory that belongs to another member (mismatched field: %s)', (field, change) => {
    begin();
    expect(refusal(change)).toContain(`belongs to another member: its ${field}`);
  });

  it('records whether the member has already run with this key', () => {
    expect(check().hasRun).toBe(false);
    begin();
    expect(check().hasRun).toBe(true);
  });

  describe('during key rotation', () => {
    const next = (): KeyLocation => ({
      publicKey: new Uint8Array(32).fill(8),
      file: join(folder, 'keys', 'next.json'),
    });
    const adopt = (change: Partial<VotingIdentity> = {}): void => {
      const state = check(change);
      state.bind();
      state.adopt(next());
    };
    const restarts = (key: KeyLocation): string => {
      const said = refusal({ key });
      if (said === 'granted') check({ key }).bind();
      return said;
    };

    it('lets the member start with either key once the new key is bound to the same directory', () => {
      begin();
      expect(refusal({ key: next() })).toMatch(/belongs to another member: its public_key/);
      adopt();
      adopt();
      expect(statSync(`${next().file}.voting-state`).mode & 0o077).toBe(0);
      expect([restarts(next()), restarts(identity.key)]).toEqual(['granted', 'granted']);
      rmSync(`${identity.key.file}.voting-state`);
      expect(restarts(next())).toBe('granted');
    });

    it('blocks startup with the new key if the bound directory is deleted or another directory is given', () => {
      begin();
      adopt();
      const elsewhere = { dataDir: join(folder, 'other') };
      expect(refusal({ key: next(), ...elsewhere })).toMatch(/does not contain its voting state/);
      rmSync(identity.dataDir, { recursive: true });
      expect(refusal({ key: next() })).toMatch(/does not contain its voting state/);
    });

    it('treats the new key as already used as soon as that key is bound to the directory', () => {
      begin();
      adopt();
      expect(check({ key: next() }).hasRun).toBe(true);
    });

    it('blocks startup with both the old and the new key once the directory is marked as having lost votes', () => {
      begin();
      const state = check();
      state.adopt(next());
      state.renounce('its key has voted for sequence 7');
      copyFileSync(`${next().file}.voting-state`, join(identity.dataDir, 'member.json'));
      expect(refusal({ key: next() })).toMatch(/must no longer vote from .*/);
      expect(refusal()).toMatch(/must no longer vote from .*/);
    });

    it('rejects a new key that is already bound to another directory', () => {
      check({ key: next(), dataDir: join(folder, 'other') }).bind();
      begin();
      expect(() => adopt()).toThrow(/does not contain its voting state/);
      expect(refusal({ key: next() })).toMatch(/belongs to another member: its public_key/);
    });

    it('can be extended to the new key by a retry if the first attempt was interrupted', () => {
      begin();
      adopt();
      rmSync(`${next().file}.voting-state`);
      adopt();
      expect(refusal({ key: next(), dataDir: join(folder, 'other') })).toMatch(/does not contain its voting state/);
    });
  });
});
