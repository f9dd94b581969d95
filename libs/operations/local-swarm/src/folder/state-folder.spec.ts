import { mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createKeyFile, nativeHash } from '@concordat/crypto';
import { swarmId } from '@concordat/protocol';
import { temporaryFolder } from '@concordat/tooling/testing';
import { openSwarmState } from './state-folder';
import { type SwarmForm } from './swarm-form';

describe('the data directory of a local swarm (cluster)', () => {
  const temporary = temporaryFolder();
  let runs = 0;
  const fresh = (): string => join(temporary.path, `swarm-${runs++}`);
  afterAll(temporary.remove);

  it('is created once with owner-only key files, and is unchanged when reopened', () => {
    const folder = fresh();
    const made = openSwarmState({ folder, swarm: 'local' });
    expect(made.created).toBe(true);
    expect(made.members.map(({ nodeId }) => nodeId)).toEqual(['node-0', 'node-1', 'node-2', 'node-3']);
    for (const { keyFile } of made.members) expect(statSync(keyFile).mode & 0o777).toBe(0o600);
    const text = readFileSync(made.genesisFile, 'utf8');
    expect(openSwarmState({ folder, swarm: 'local', nodes: 4 })).toEqual({ ...made, created: false });
    expect(readFileSync(made.genesisFile, 'utf8')).toBe(text);
  });

  it('stores the requested consensus algorithm, and reuses it if none is specified', () => {
    const folder = fresh();
    const made = openSwarmState({ folder, swarm: 'local', form: { engine: 'hotstuff' } });
    expect(made.genesis.table.engine).toBe('hotstuff');
    for (const options of [{}, { form: { engine: 'hotstuff' as const } }])
      expect(openSwarmState({ folder, swarm: 'local', ...options })).toEqual({ ...made, created: false });
  });

  it('reuses the keys of a run that was interrupted before it wrote the genesis', () => {
    const folder = fresh();
    mkdirSync(join(folder, 'node-0'), { recursive: true });
    const { publicKey } = createKeyFile(join(folder, 'node-0', 'key.json'), 'ed25519');
    writeFileSync(join(folder, 'node-0', 'key.json.abc.tmp'), '');
    const { genesis } = openSwarmState({ folder, swarm: 'local' });
    expect(genesis.table.members[0]?.publicKey).toEqual(publicKey);
  });

  it('opens even if member key files are lost, damaged or replaced, and treats a member with a replaced key as having joined later', () => {
    const folder = fresh();
    const { members } = openSwarmState({ folder, swarm: 'local' });
    const [lost, changed, damaged] = members.map(({ keyFile }) => keyFile) as [string, string, string, string];
    for (const file of [lost, changed]) rmSync(file);
    createKeyFile(changed, 'ed25519');
    writeFileSync(damaged, '{');
    const joined = openSwarmState({ folder, swarm: 'local' }).members.map((member) => member.joined);
    expect(joined).toEqual([false, true, false, false]);
  });

  describe('after members have voted', () => {
    const voted = (): { folder: string; genesisFile: string; text: string } => {
      const folder = fresh();
      const { genesis, genesisFile } = openSwarmState({ folder, swarm: 'local' });
      const label = JSON.stringify({ swarm_id: swarmId(nativeHash, genesis) });
      for (const node of ['node-0', 'node-1']) writeFileSync(join(folder, node, 'key.json.voting-state'), label);
      return { folder, genesisFile, text: readFileSync(genesisFile, 'utf8') };
    };

    it.each([
      ['is gone', () => undefined],
      ['is damaged', (text: string) => text.slice(0, 100)],
      [
        'belongs to another swarm',
        (text: string) =>
          text.replace(/"random": "./, (found) => `${found.slice(0, -1)}${found.endsWith('0') ? 1 : 0}`),
      ],
    ])('restores the genesis from its copy if the file %s', (_, spoil) => {
      const { folder, genesisFile, text } = voted();
      const spoiled = spoil(text);
      rmSync(genesisFile);
      if (spoiled !== undefined) writeFileSync(genesisFile, spoiled);
      const { created, repaired } = openSwarmState({ folder, swarm: 'local' });
      expect({ created, repaired }).toEqual({
        created: false,
        repaired: [expect.stringContaining('restored from its copy')],
      });
      expect(readFileSync(genesisFile, 'utf8')).toBe(text);
    });

    it('restores the genesis or its copy if a directory has replaced the file', () => {
      const { folder, genesisFile, text } = voted();
      for (const file of [genesisFile, join(folder, 'genesis-copy.json')]) {
        rmSync(file);
        mkdirSync(file);
        expect(openSwarmState({ folder, swarm: 'local' }).created).toBe(false);
        expect(readFileSync(file, 'utf8')).toBe(text);
      }
    });

    it('fails to open if both the genesis and its copy belong to another swarm', () => {
      const { folder, genesisFile } = voted();
      const other = openSwarmState({ folder: fresh(), swarm: 'local' });
      for (const file of [genesisFile, join(folder, 'genesis-copy.json')])
        writeFileSync(file, readFileSync(other.genesisFile));
      expect(() => openSwarmState({ folder, swarm: 'local' })).toThrow(
        'does not belong to the swarm in which its members have voted; its members cannot start without it: restore it from a backup',
      );
    });
  });

  const refused: readonly {
    name: string;
    spoil: (folder: string) => void;
    nodes?: number;
    swarm?: string;
    form?: SwarmForm;
    says: string;
  }[] = [
    {
      name: 'another number of members',
      spoil: () => undefined,
      nodes: 7,
      says: 'contains a swarm of 4 members, but --nodes is 7',
    },
    {
      name: 'another engine',
      spoil: () => undefined,
      form: { engine: 'hotstuff' },
      says: 'contains a swarm that uses "pbft", but --engine is "hotstuff": omit the option to start this swarm',
    },
    {
      name: 'another certificate format',
      spoil: () => undefined,
      form: { certificates: 'bls-aggregate' },
      says: 'contains a swarm that uses "signature-list", but --certificates is "bls-aggregate"',
    },
    {
      name: '--threshold if the swarm has no threshold key',
      spoil: () => undefined,
      form: { threshold: true },
      says: 'contains a swarm without a swarm key, but --threshold requires one',
    },
    {
      name: 'another profile',
      spoil: () => undefined,
      form: { profile: 'edge' },
      says: 'contains a swarm that was not created with --profile edge: omit the option',
    },
    { name: 'another swarm name', spoil: () => undefined, swarm: 'other', says: 'contains swarm local, not other' },
    {
      name: 'a genesis that is not JSON',
      spoil: (folder) => writeFileSync(join(folder, 'genesis.json'), '{'),
      says: 'is not JSON',
    },
    {
      name: 'member data but no genesis',
      spoil: (folder) => {
        mkdirSync(join(folder, 'node-0', 'data'));
        rmSync(join(folder, 'genesis.json'));
        rmSync(join(folder, 'genesis-copy.json'));
      },
      says: 'contains a member of another swarm (data)',
    },
  ];
  it.each(refused)('fails to reopen with $name', ({ spoil, nodes, swarm = 'local', form = {}, says }) => {
    const folder = fresh();
    openSwarmState({ folder, swarm: 'local' });
    spoil(folder);
    const asked = { form, ...(nodes === undefined ? {} : { nodes }) };
    expect(() => openSwarmState({ folder, swarm, ...asked })).toThrow(says);
  });
});
