import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { weightsByReputation } from '@concordat/consensus';
import { readKeyFile, signatureSuite } from '@concordat/crypto';
import {
  genesisFromJson,
  OLDEST_SERVED_PROTOCOL,
  PROTOCOL_VERSION,
  toBase64Url,
  type Genesis,
} from '@concordat/protocol';
import { EXIT } from '@concordat/tooling';
import { temporaryFolder } from '@concordat/tooling/testing';
import { run } from '../../testing/captured';

const parsed = (text: string): Genesis => genesisFromJson(JSON.parse(text));

describe('concordat setup genesis', () => {
  const folder = temporaryFolder();
  afterAll(folder.remove);

  const memberArgs = (count: number): string[] =>
    Array.from({ length: count }, (_, i) => {
      const { publicKey } = signatureSuite('ed25519').generate();
      return ['--member', `m${i}=${toBase64Url(publicKey)}`];
    }).flat();

  it('writes owner-only key files and a genesis that lists their public keys', async () => {
    const keys = join(folder.path, 'keys');
    const out = join(folder.path, 'genesis.json');
    const { exitCode, out: said } = await run([
      'setup',
      'genesis',
      '--nodes',
      '4',
      '--keys',
      keys,
      '--swarm',
      'mine',
      '--out',
      out,
      '--json',
    ]);
    expect(exitCode).toBe(EXIT.done);
    const genesis = parsed(readFileSync(out, 'utf8'));
    expect(JSON.parse(said)).toMatchObject({ file: out, swarm: 'mine', nodes: 4, f: 1 });
    expect(genesis.table.members.map(({ nodeId }) => nodeId)).toEqual(['node-0', 'node-1', 'node-2', 'node-3']);
    for (const { nodeId, publicKey } of genesis.table.members) {
      const file = join(keys, nodeId, 'key.json');
      expect(statSync(file).mode & 0o777).toBe(0o600);
      expect(readKeyFile(file).publicKey).toEqual(publicKey);
    }
  });

  it('builds a genesis from the public keys given with --member', async () => {
    const { exitCode, out } = await run(['setup', 'genesis', ...memberArgs(7), '--f', '1']);
    expect(exitCode).toBe(EXIT.done);
    const { swarm, table } = parsed(out);
    expect({ swarm, f: table.f, n: table.members.length }).toEqual({ swarm: 'local', f: 1, n: 7 });
  });

  it('lists given and generated operator keys, and never overwrites an operator key file', async () => {
    const file = join(folder.path, 'operator.json');
    const other = toBase64Url(signatureSuite('ed25519').generate().publicKey);
    const { out } = await run(['setup', 'genesis', ...memberArgs(1), '--operator', other, '--operator-key-out', file]);
    expect(statSync(file).mode & 0o777).toBe(0o600);
    expect(parsed(out).table.operators.map(toBase64Url)).toEqual([other, toBase64Url(readKeyFile(file).publicKey)]);
    const again = await run(['setup', 'genesis', ...memberArgs(1), '--operator-key-out', file]);
    expect(again.exitCode).toBe(EXIT.usage);
    expect(again.err).toContain('already exists');
  });

  it('records weights, reputations and the leader election mode', async () => {
    const args = memberArgs(5);
    const more = [
      '--weighted-voting',
      '--weight',
      'm0=3',
      '--weight',
      'm4=2',
      '--reputation',
      'm1=0.25',
      '--reputation',
      'm2=0',
    ];
    const { exitCode, out } = await run([
      'setup',
      'genesis',
      ...args,
      '--f',
      '0',
      '--leader-election',
      'reputation',
      ...more,
    ]);
    expect(exitCode).toBe(EXIT.done);
    const { table } = parsed(out);
    expect(table).toMatchObject({ leaderElection: 'reputation', weightedVoting: true });
    expect(table.members.map(({ weight }) => weight)).toEqual([3, 1, 1, 1, 2]);
    expect(table.members.map(({ reputation }) => reputation)).toEqual([1_000_000, 250_000, 0, 1_000_000, 1_000_000]);
  });

  it('uses the newest protocol version unless an older one is requested', async () => {
    const founded = (...more: string[]) => run(['setup', 'genesis', ...memberArgs(4), ...more]);
    expect(parsed((await founded()).out).table.members[0]?.protocol).toBe(PROTOCOL_VERSION);
    const oldest = await founded('--protocol-version', String(OLDEST_SERVED_PROTOCOL));
    expect(parsed(oldest.out).table.members[0]?.protocol).toBe(OLDEST_SERVED_PROTOCOL);
    for (const protocol of [OLDEST_SERVED_PROTOCOL - 1, PROTOCOL_VERSION + 1])
      expect(await founded('--protocol-version', String(protocol))).toMatchObject({
        exitCode: EXIT.usage,
        err: expect.stringContaining(`from ${OLDEST_SERVED_PROTOCOL} to ${PROTOCOL_VERSION}`) as string,
      });
  });

  it('derives voting weights from reputations when no weights are given', async () => {
    const args = [
      'setup',
      'genesis',
      ...memberArgs(5),
      '--weighted-voting',
      '--reputation',
      'm1=0.25',
      '--reputation',
      'm2=0',
    ];
    const { table } = parsed((await run(args)).out);
    expect(table.members.map(({ weight }) => weight)).toEqual(
      weightsByReputation([1_000_000, 250_000, 0, 1_000_000, 1_000_000], 1),
    );
    expect(new Set(table.members.map(({ weight }) => weight)).size).toBeGreaterThan(2);
    const unweighted = parsed((await run(args.filter((arg) => arg !== '--weighted-voting'))).out);
    expect(unweighted.table.members.map(({ weight }) => weight)).toEqual([1, 1, 1, 1, 1]);
  });

  it.each([
    ['pbft', []],
    ['pbft', ['--engine', 'pbft']],
    ['hotstuff', ['--engine', 'hotstuff']],
  ] as const)(
    'records the consensus engine chosen with --engine, or PBFT by default (engine %s, options %j)',
    async (engine, more) => {
      const { exitCode, out } = await run(['setup', 'genesis', ...memberArgs(4), ...more]);
      expect(exitCode).toBe(EXIT.done);
      expect(parsed(out).table.engine).toBe(engine);
    },
  );

  it('--profile edge (for small devices) lowers the batch limits and changes nothing else', async () => {
    const args = ['setup', 'genesis', ...memberArgs(4)];
    const [usual, edge] = [parsed((await run(args)).out), parsed((await run([...args, '--profile', 'edge'])).out)];
    expect(edge.table).toEqual({ ...usual.table, batchRequestsMax: 100, batchBytesMax: 32_768 });
    expect((await run([...args, '--profile', 'fast'])).exitCode).toBe(EXIT.usage);
  });

  it('defaults to round-robin leaders and unweighted voting', async () => {
    const { out } = await run(['setup', 'genesis', ...memberArgs(4)]);
    expect(parsed(out).table).toMatchObject({ leaderElection: 'round-robin', weightedVoting: false });
  });

  it('generates RSA keys with --scheme rsa-pss-2048', async () => {
    const { out } = await run([
      'setup',
      'genesis',
      '--nodes',
      '1',
      '--keys',
      join(folder.path, 'rsa'),
      '--scheme',
      'rsa-pss-2048',
    ]);
    expect(parsed(out).table.signatureScheme).toBe('rsa-pss-2048');
    expect(readKeyFile(join(folder.path, 'rsa', 'node-0', 'key.json')).scheme).toBe('rsa-pss-2048');
  });

  it('creates a different genesis on each run with the same arguments', async () => {
    const args = ['setup', 'genesis', ...memberArgs(4)];
    const [first, second] = [await run(args), await run(args)];
    expect(parsed(first.out).random).not.toBe(parsed(second.out).random);
  });

  it('does not overwrite an existing file', async () => {
    const out = join(folder.path, 'there.json');
    writeFileSync(out, 'precious');
    const { exitCode, err } = await run(['setup', 'genesis', ...memberArgs(4), '--out', out]);
    expect(exitCode).toBe(EXIT.usage);
    expect(err).toContain('already exists');
    expect(readFileSync(out, 'utf8')).toBe('precious');
    expect(readdirSync(folder.path).filter((name) => name.endsWith('.tmp'))).toEqual([]);
  });

  it('refuses to reuse a key directory in which a member of another cluster has already run', async () => {
    const keys = join(folder.path, 'used');
    await run(['setup', 'genesis', '--nodes', '1', '--keys', keys]);
    writeFileSync(join(keys, 'node-0', 'member.log'), '');
    const { exitCode, err } = await run(['setup', 'genesis', '--nodes', '1', '--keys', keys]);
    expect(exitCode).toBe(EXIT.usage);
    expect(err).toContain('contains a member of another swarm');
  });

  const [key] = memberArgs(1).slice(1);
  const refused = [
    { name: 'a call without --nodes or --member', args: [], says: 'exactly one of --nodes and --member' },
    {
      name: '--nodes together with --member',
      args: ['--nodes', '4', '--member', key ?? ''],
      says: 'exactly one of --nodes and --member',
    },
    { name: '--nodes without --keys', args: ['--nodes', '4'], says: '--keys' },
    { name: 'a key that is not base64url', args: ['--member', 'a=!!'], says: 'must be base64url' },
    { name: 'a key of the wrong length', args: ['--member', 'a=AAAA'], says: 'members[0].public_key' },
    { name: 'a duplicate member', args: ['--member', key ?? '', '--member', key ?? ''], says: 'appears twice' },
    {
      name: '--weight without --weighted-voting',
      args: [...memberArgs(4), '--weight', 'm0=2'],
      says: '--weighted-voting',
    },
    {
      name: 'a weight for an unknown member',
      args: [...memberArgs(4), '--weighted-voting', '--weight', 'm9=2'],
      says: 'no such member',
    },
    {
      name: 'two reputations of one member',
      args: [...memberArgs(4), '--reputation', 'm0=1', '--reputation', 'm0=0.5'],
      says: 'names a member twice',
    },
    { name: 'a reputation above 1', args: [...memberArgs(4), '--reputation', 'm0=1.5'], says: 'from 0 to 1' },
    { name: 'a weight of 0', args: [...memberArgs(4), '--weight', 'm0=0'], says: 'from 1 to' },
    { name: 'a weight without a member', args: [...memberArgs(4), '--weight', '2'], says: '<id>=<value>' },
    {
      name: 'a member with over a third of the total weight',
      args: [...memberArgs(5), '--weighted-voting', '--weight', 'm0=3'],
      says: 'have a weight of 3, which must be less than one third of the total weight of 7',
    },
    {
      name: 'an unknown leader election mode',
      args: [...memberArgs(4), '--leader-election', 'vote'],
      says: 'Allowed choices',
    },
    {
      name: 'an f that is too large for the number of members',
      args: [...memberArgs(4), '--f', '2'],
      says: 'f: must be an integer from 0 to 1',
    },
  ];
  it.each(refused)('rejects $name', async ({ args, says }) => {
    const { exitCode, err } = await run(['setup', 'genesis', ...args]);
    expect(exitCode).toBe(EXIT.usage);
    expect(err).toContain(says);
  });
});
