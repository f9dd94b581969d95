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

describe("the binding of a member's signing key to one data directory (prevents double voting after data loss)", () => {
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

  it('is created with owner-only permissions', () => {
    begin();
    const bound = `${identity.key.file}.voting-state`;
    expect(statSync(bound).mode & 0o077).toBe(0);
    expect(statSync(identity.dataDir).mode & 0o077).toBe(0);
    expect(readdirSync(identity.dataDir)).toEqual(['member.json']);
  });

  it('is accepted after a restart', () => {
    begin();
    expect(() => check().bind()).not.toThrow();
  });

  it.each([
    ['lost', (path: string) => rmSync(path)],
    ['damaged', (path: string) => writeFileSync(path, '{"format":')],
  ])('explains how to restore member.json from its copy when the file is %s', (_, spoil) => {
    begin();
    writeFileSync(join(identity.dataDir, 'votes-1.log'), 'a vote'.repeat(20));
    const labels = [join(identity.dataDir, 'member.json'), `${identity.key.file}.voting-state`] as const;
    spoil(labels[0]);
    expect(refusal()).toMatch(`with a copy of ${labels[1]}`);
    copyFileSync(labels[1], labels[0]);
    expect(refusal()).toBe('granted');
  });

  it('can be created after a first start that ended before anything was signed', () => {
    check();
    expect(() => check().bind()).not.toThrow();
    expect(() => check().bind()).not.toThrow();
  });

  it('is revoked once the directory is known to have lost votes', () => {
    begin();
    check().renounce('its key has voted for sequence 7');
    expect(refusal()).toBe(
      `n1 must no longer vote from ${identity.dataDir}: its key has voted for sequence 7. Give the member a new key and an empty data directory`,
    );
  });

  it('stays revoked when member.json is restored from its copy or deleted', () => {
    begin();
    const [label, copy] = [join(identity.dataDir, 'member.json'), `${identity.key.file}.voting-state`];
    check().renounce('its key has voted for sequence 7');
    copyFileSync(copy, label);
    expect(refusal()).toMatch(/must no longer vote from .*/);
    rmSync(label);
    expect(refusal()).toMatch(/must no longer vote from .*/);
  });

  it('stays revoked when a crash prevented the update of the copy of member.json', () => {
    begin();
    const [label, copy] = [join(identity.dataDir, 'member.json'), `${identity.key.file}.voting-state`];
    const before = readFileSync(copy);
    check().renounce('its key has voted for sequence 7');
    writeFileSync(copy, before);
    expect(refusal()).toMatch(/must no longer vote from .*/);
    copyFileSync(copy, label);
    expect(refusal()).toMatch(/must no longer vote from .*/);
  });

  it('is revoked even if the directory has been deleted', () => {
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

  it('rejects a directory that was recreated at the same path', () => {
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
  ])("rejects another member's directory, whose %s differs", (field, change) => {
    begin();
    expect(refusal(change)).toContain(`belongs to another member: its ${field}`);
  });

  it('records whether the key has been used before', () => {
    expect(check().hasRun).toBe(false);
    begin();
    expect(check().hasRun).toBe(true);
  });

  describe('a second key for rotation', () => {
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

    it("is adopted by the first key's directory, after which either key can start the member", () => {
      begin();
      expect(refusal({ key: next() })).toMatch(/belongs to another member: its public_key/);
      adopt();
      adopt();
      expect(statSync(`${next().file}.voting-state`).mode & 0o077).toBe(0);
      expect([restarts(next()), restarts(identity.key)]).toEqual(['granted', 'granted']);
      rmSync(`${identity.key.file}.voting-state`);
      expect(restarts(next())).toBe('granted');
    });

    it('is rejected with a different or deleted directory', () => {
      begin();
      adopt();
      const elsewhere = { dataDir: join(folder, 'other') };
      expect(refusal({ key: next(), ...elsewhere })).toMatch(/does not contain its voting state/);
      rmSync(identity.dataDir, { recursive: true });
      expect(refusal({ key: next() })).toMatch(/does not contain its voting state/);
    });

    it('counts as used once it is adopted', () => {
      begin();
      adopt();
      expect(check({ key: next() }).hasRun).toBe(true);
    });

    it('is revoked together with the first key', () => {
      begin();
      const state = check();
      state.adopt(next());
      state.renounce('its key has voted for sequence 7');
      copyFileSync(`${next().file}.voting-state`, join(identity.dataDir, 'member.json'));
      expect(refusal({ key: next() })).toMatch(/must no longer vote from .*/);
      expect(refusal()).toMatch(/must no longer vote from .*/);
    });

    it('is not adopted if it was used with another directory', () => {
      check({ key: next(), dataDir: join(folder, 'other') }).bind();
      begin();
      expect(() => adopt()).toThrow(/does not contain its voting state/);
      expect(refusal({ key: next() })).toMatch(/belongs to another member: its public_key/);
    });

    it('can be adopted again after an interrupted adoption', () => {
      begin();
      adopt();
      rmSync(`${next().file}.voting-state`);
      adopt();
      expect(refusal({ key: next(), dataDir: join(folder, 'other') })).toMatch(/does not contain its voting state/);
    });
  });
});
