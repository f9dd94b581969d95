import { mkdtempSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { EPOCH_CHAIN_FORMAT } from '@concordat/client/internal';
import { Membership } from '@concordat/consensus';
import { blsKeyOf, nativeHash, signatureSuite } from '@concordat/crypto';
import {
  encodeEpochTable,
  encodeSystemRequest,
  parseApprovalsText,
  type Genesis,
  sequence,
  swarmId,
  toBase64Url,
  type Operation,
} from '@concordat/protocol';
import { EXIT, readGenesisFile, readMemberKey, type ExitCode } from '@concordat/tooling';
import { FakeServer, temporaryFolder, type FakeRequest } from '@concordat/tooling/testing';
import { run, type Captured } from '../../testing/captured';
import { chainOf } from '../../testing/decision';

const suite = signatureSuite('ed25519');

const membershipOf = (genesis: Genesis) =>
  new Membership({
    hash: nativeHash,
    swarmId: swarmId(nativeHash, genesis),
    table: genesis.table,
    verify: (...signed) => suite.verify(...signed),
    possesses: () => false,
    proves: (proof, { nodeId }) => toBase64Url(proof) === 'Cf8A' && nodeId === 'node-3',
  });

describe("the CLI's membership commands with the keys of a quorum of members", () => {
  const folder = temporaryFolder();
  const file = (name: string): string => join(folder.path, name);
  let genesis: Genesis;
  let membership: Membership;
  let server: FakeServer;
  let status = 'effective';
  /** The newest protocol that the contacted member supports. */
  let known = 6;

  /** Validates a request as real members do: the operation, the approvals, and the proof of possession of a new key. */
  const judge =
    (kind: Operation['kind']) =>
    ({ body, signature = '' }: FakeRequest) => {
      const operation = { kind, ...(body as object) } as Operation;
      const approvals = parseApprovalsText(signature);
      if ('refused' in approvals) throw new Error(approvals.refused);
      const result = membership.execute(sequence(7), encodeSystemRequest({ operation, approvals }));
      if (!result.accepted) return { status: 409, body: { error: { code: 'CHANGE_REFUSED', message: result.reason } } };
      const answer = { status, proposal_id: 'node-0:0:1', node_id: operation.node_id, effective_epoch: 1 };
      return { body: { ...answer, first_sequence: result.boundary + 1 } };
    };

  const entry = (digit: number, epoch: number) => ({
    id: String(digit).repeat(64),
    ...{ node_id: 'node-3', kind: 'equivocation', message: 'commit', epoch, view: 0, sequence: 1 },
  });

  beforeAll(async () => {
    const made = await run([
      ...['setup', 'genesis', '--protocol-version', '6', '--nodes', '4', '--keys', folder.path],
      ...['--out', file('genesis.json')],
      ...['--operator-key-out', file('operator.json')],
    ]);
    if (made.exitCode !== EXIT.done) throw new Error(made.err);
    genesis = readGenesisFile(file('genesis.json'));
    const keys = genesis.table.members.map(({ nodeId }) => readMemberKey(key(nodeId)));
    const { chain } = chainOf(genesis, keys);
    const cluster = {
      total_nodes: 4,
      healthy_nodes: 4,
      consensus_possible: true,
      epoch: 0,
      stable_sequence: 5,
      current_view: 0,
    };
    server = await FakeServer.listen({
      'GET /api/v1/cluster/status': () => {
        const { next } = membership;
        const pending = next && { epoch: 1, first_sequence: 49, table: toBase64Url(encodeEpochTable(next)) };
        const { members } = next ?? genesis.table;
        const node_statuses = members.map(({ nodeId, protocol }) => ({ node_id: nodeId, state: 'healthy', protocol }));
        return { body: { ...cluster, node_statuses, next_epoch: pending ?? null } };
      },
      'GET /api/v1/cluster/epochs': ({ url }) => ({
        body: url.endsWith('?after=0') ? chain : { ...chain, changes: [] },
      }),
      'GET /api/v1/evidence': ({ url }) => ({
        body: {
          evidence: url.includes('node_id=node-3') ? [entry(1, 0), entry(2, 1)] : [],
          next: null,
        },
      }),
      [`GET /api/v1/evidence/${'2'.repeat(64)}`]: () => ({ body: { proof: 'Cf8A' } }),
      'POST /api/v1/cluster/join': judge('join'),
      'POST /api/v1/cluster/leave': judge('leave'),
      'POST /api/v1/cluster/rotate': judge('rotate'),
      'POST /api/v1/cluster/isolate': judge('isolate'),
      'POST /api/v1/cluster/release': judge('release'),
      'POST /api/v1/reputation/update': judge('reputation'),
      'POST /api/v1/cluster/upgrade': judge('upgrade'),
      'GET /api/v1/health': () => ({ body: { status: 'healthy', node_id: 'node-2', protocol: known } }),
    });
    for (const name of ['new.json', 'next.json'])
      expect((await run(['setup', 'key', file(name)])).exitCode).toBe(EXIT.done);
    writeFileSync(file('proof'), Uint8Array.of(9, 255, 0));
  });
  beforeEach(() => {
    status = 'effective';
    membership = membershipOf(genesis);
  });
  afterAll(async () => {
    await server.close();
    folder.remove();
  });

  const runAt = (...args: string[]): Promise<Captured> =>
    run([...args, '--genesis', file('genesis.json'), '--server', server.url]);
  const what = (...args: string[]): Promise<Captured> => runAt('member', 'what-if', ...args);
  const key = (node: string): string => join(folder.path, node, 'key.json');
  const keys = (...nodes: string[]): string[] => nodes.flatMap((node) => ['--member-key', key(node)]);
  const ask = (...args: string[]): Promise<Captured> => runAt(...args, ...keys('node-0', 'node-1', 'node-2'));

  it("`join` adds a member and `rotate` replaces a member's key", async () => {
    const more = ['--capability', 'planning', '--capability', 'vision', '--initial-reputation', '0.25', '--f', '1'];
    const joined = await ask('member', 'join', '--node-id', 'node-4', '--key', file('new.json'), ...more);
    expect(joined).toMatchObject({
      exitCode: EXIT.done,
      out: expect.stringContaining('epoch 1 (starting at sequence 49)') as string,
    });
    expect(membership.next?.members[4]).toMatchObject({
      nodeId: 'node-4',
      reputation: 250_000,
      capabilities: ['planning', 'vision'],
    });
    const before = membership.next?.members[1]?.publicKey;
    expect((await ask('member', 'rotate', '--node-id', 'node-1', '--key', file('next.json'))).exitCode).toBe(EXIT.done);
    expect(membership.next?.members[1]?.publicKey).not.toEqual(before);
    expect(server.requests.at(-1)?.url).toBe('/api/v1/cluster/rotate?wait=epoch&timeout_ms=30000');
  });

  it("are rejected if the members' last nonce is a future timestamp, and succeed once --nonce-above selects a higher nonce", async () => {
    const score = ['member', 'reputation', '--node-id', 'node-2', '--score', '0.5', '--reason', 'late'];
    const ahead = Date.now() + 3_600_000;
    expect((await ask(...score, '--nonce-above', String(ahead))).exitCode).toBe(EXIT.done);
    const before = server.requests.length;
    const refused = await ask(...score);
    const signed = server.requests.slice(before).filter(({ signature }) => signature !== undefined);
    expect([refused.exitCode, signed.length]).toEqual([EXIT.no, 1]);
    expect(refused.err).toMatch(new RegExp(`clock.*--nonce-above ${ahead + 1}`));
    expect((await ask(...score, '--nonce-above', String(ahead + 1))).exitCode).toBe(EXIT.done);
  });

  it("`leave`, `reputation`, `isolate` (suspend voting rights) and `release` (restore them) update the next epoch's membership", async () => {
    const rows: readonly (readonly string[])[] = [
      ['member', 'reputation', '--node-id', 'node-2', '--score', '0', '--reason', 'säumig'],
      ['member', 'isolate', '--node-id', 'node-3', '--evidence', file('proof')],
      ['member', 'release', '--node-id', 'node-3'],
      ['member', 'leave', '--node-id', 'node-0', '--f', '0'],
    ];
    for (const row of rows) expect((await ask(...row)).err.replace(/^waiting.*\n/, '')).toBe('');
    expect(membership.next?.members.map(({ nodeId, reputation }) => [nodeId, reputation])).toEqual([
      ['node-1', 1_000_000],
      ['node-2', 700_000],
      ['node-3', 1_000_000],
    ]);
  });

  it('`upgrade` records that a member supports a newer protocol version, but refuses to record a downgrade', async () => {
    const told = () => membership.next?.members.map(({ protocol }) => protocol);
    expect(await ask('member', 'upgrade')).toMatchObject({
      exitCode: EXIT.done,
      out: expect.stringContaining('supports protocol 6') as string,
    });
    expect(told()).toBeUndefined();
    known = 8;
    expect((await ask('member', 'upgrade')).exitCode).toBe(EXIT.done);
    expect(told()).toEqual([6, 6, 8, 6]);
    known = 7;
    const outdated = 'node-2 supports only protocol 7, but the swarm has recorded protocol 8';
    expect(await ask('member', 'upgrade')).toMatchObject({
      exitCode: EXIT.no,
      err: expect.stringContaining(outdated) as string,
    });
  });

  it("`isolate` (suspend a member's voting rights) by default uses the newest proof of misbehaviour that the contacted server has", async () => {
    expect((await ask('member', 'isolate', '--node-id', 'node-3')).exitCode).toBe(EXIT.done);
    expect(server.requests.some(({ url }) => url === `/api/v1/evidence/${'2'.repeat(64)}`)).toBe(true);
    expect(await ask('member', 'isolate', '--node-id', 'node-2')).toMatchObject({
      exitCode: EXIT.no,
      err: expect.stringContaining('has no evidence against node-2') as string,
    });
  });

  it('fail with fewer keys than a quorum', async () => {
    const leave = ['member', 'leave', '--node-id', 'node-3', '--f', '0'];
    expect(await runAt(...leave, ...keys('node-0', 'node-1'))).toMatchObject({
      exitCode: EXIT.no,
      err: expect.stringContaining('approved neither') as string,
    });
    expect(membership.next).toBeUndefined();
  });

  const failures: readonly [name: string, args: () => string[], exitCode: ExitCode, says: string][] = [
    [
      'the removal of a non-member',
      () => ['member', 'leave', '--node-id', 'node-9'],
      EXIT.no,
      'node-9 is not a member',
    ],
    [
      '--operator-key together with --member-key',
      () => ['member', 'release', '--node-id', 'node-1', '--operator-key', file('operator.json')],
      EXIT.usage,
      'not both',
    ],
    [
      'a reputation score above 1',
      () => ['member', 'reputation', '--node-id', 'node-1', '--score', '2'],
      EXIT.usage,
      'behavior_score: must be a number from 0 to 1',
    ],
    [
      'a non-numeric reputation score',
      () => ['member', 'reputation', '--node-id', 'node-1', '--score', 'bad'],
      EXIT.usage,
      'It must be a number',
    ],
    [
      'a missing evidence file',
      () => ['member', 'isolate', '--node-id', 'node-1', '--evidence', file('none')],
      EXIT.usage,
      'cannot be read (ENOENT)',
    ],
    [
      'a missing key file',
      () => ['member', 'join', '--node-id', 'node-4', '--key', file('none')],
      EXIT.usage,
      'does not exist',
    ],
  ];
  it.each(failures.map(([name, args, exitCode, says]) => ({ name, args, exitCode, says })))(
    'reject $name',
    async ({ args, exitCode, says }) => {
      const said = await ask(...args());
      expect(said.err).toContain(says);
      expect(said.exitCode).toBe(exitCode);
      expect(membership.next).toBeUndefined();
    },
  );

  it('exit with code 0 only once the change has taken effect or, with --no-wait, once the cluster has accepted it', async () => {
    status = 'accepted';
    const args = ['member', 'reputation', '--node-id', 'node-1', '--score', '1'];
    expect((await ask(...args)).exitCode).toBe(EXIT.no);
    expect((await ask(...args, '--no-wait')).exitCode).toBe(EXIT.done);
    status = 'pending';
    expect((await ask(...args, '--no-wait')).exitCode).toBe(EXIT.no);
  });

  it('`member what-if` shows the fault tolerance before and after a membership change, without submitting it', async () => {
    const { exitCode, out } = await what('join', '--node-id', 'node-4');
    expect(exitCode).toBe(EXIT.done);
    expect(out).toMatchInlineSnapshot(`
      "join node-4:
      ┌─────────────────────────────────┬───────────┬───────────┐
      │                                 │ before    │ after     │
      ├─────────────────────────────────┼───────────┼───────────┤
      │ members (n)                     │ 4         │ 5         │
      │ Byzantine members tolerated (f) │ 1         │ 1         │
      │ quorum (Q)                      │ 3         │ 4         │
      │ weight bound (3F < W)           │ 3 * 1 < 4 │ 3 * 1 < 5 │
      │ arbitrary members that may fail │ 1         │ 1         │
      └─────────────────────────────────┴───────────┴───────────┘
      "
    `);
    const machine = JSON.parse((await what('leave', '--node-id', 'node-3', '--f', '0', '--json')).out) as unknown;
    expect(machine).toEqual({
      operation: 'leave',
      node_id: 'node-3',
      pending: false,
      not_voting: [],
      before: { n: 4, f: 1, quorum: 3, total_weight: 4, heaviest_f: 1, may_fail: 1 },
      after: { n: 3, f: 0, quorum: 2, total_weight: 3, heaviest_f: 0, may_fail: 1 },
    });
    expect(membership.next).toBeUndefined();
  });

  it('`member what-if` previews a join in a swarm whose members have BLS keys', async () => {
    const members = genesis.table.members.map((member) => ({ ...member, bls: blsKeyOf(suite.generate().privateKey) }));
    jest
      .spyOn(membership, 'next', 'get')
      .mockReturnValue({ ...genesis.table, members, certificateForm: 'bls-aggregate' });
    const { err, out } = await what('join', '--node-id', 'node-4', '--json');
    expect(err).toBe('');
    expect(JSON.parse(out)).toMatchObject({ before: { n: 4 }, after: { n: 5 } });
  });

  it('`member what-if` (a dry run) takes already decided membership changes into account, and explains an invalid one', async () => {
    await ask('member', 'join', '--node-id', 'node-4', '--key', file('new.json'));
    const { out } = await what('leave', '--node-id', 'node-4', '--json');
    expect(JSON.parse(out)).toMatchObject({ pending: true, before: { n: 5, quorum: 4 }, after: { n: 4, quorum: 3 } });
    expect(await what('leave', '--node-id', 'node-9')).toMatchObject({
      exitCode: EXIT.no,
      err: 'concordat: node-9 is not a member.\n',
    });
    for (const args of [
      ['reputation', '--node-id', 'node-1', '--score', '0'],
      ['isolate', '--node-id', 'node-1'],
    ])
      expect((await what(...args)).exitCode).toBe(EXIT.done);
  });

  it('`epochs` verifies, prints and saves the epoch chain', async () => {
    const said = await runAt('audit', 'epochs', '--out', file('epochs.json'));
    expect(said.exitCode).toBe(EXIT.done);
    expect(said.out).toMatch(/^│ 0 +│ 1 +│ 4 │ 1 │ 3 +│ node-0, node-1, node-2, node-3 │ [0-9a-f]{64} │$/m);
    expect(said.out).toMatch(/^│ 1 +│ \d+ +│ 4 │ 1 │ 3 +│ node-0, node-1, node-2, node-3 │ [0-9a-f]{64} │$/m);
    expect(JSON.parse(readFileSync(file('epochs.json'), 'utf8'))).toMatchObject({
      format: EPOCH_CHAIN_FORMAT,
      changes: [{ table: { epoch: 1 } }],
    });
    expect(await runAt('audit', 'epochs', '--max-epoch-age', '0')).toMatchObject({
      exitCode: EXIT.no,
      err: expect.stringContaining('but the limit is 0') as string,
    });
    const other = await run(['setup', 'genesis', '--nodes', '4', '--keys', file('other'), '--out', file('other.json')]);
    expect(other.exitCode).toBe(EXIT.done);
    const refused = await run(['audit', 'epochs', '--genesis', file('other.json'), '--server', server.url]);
    expect(refused).toMatchObject({
      exitCode: EXIT.no,
      err: expect.stringContaining('does not match the genesis') as string,
    });
  });

  const otherChain = JSON.stringify({ format: EPOCH_CHAIN_FORMAT, swarm_id: '00'.repeat(32), changes: [] });

  it.each([
    ['keeps the chain of another swarm', otherChain, 'chain.json', [otherChain]],
    ['keeps the chain of another swarm behind a link', otherChain, 'link.json', [otherChain]],
    ['replaces an empty file', '', 'chain.json', []],
    ['keeps other JSON', 'null', 'chain.json', ['null']],
  ])('`epochs --out` %s, and replaces its own chain', async (_, earlier, name, kept) => {
    const folder = mkdtempSync(file('chains-'));
    const read = (each: string) => readFileSync(join(folder, each), 'utf8');
    writeFileSync(join(folder, 'chain.json'), earlier);
    symlinkSync('chain.json', join(folder, 'link.json'));
    const first = await runAt('audit', 'epochs', '--out', join(folder, name));
    expect(await runAt('audit', 'epochs', '--out', join(folder, name))).toMatchObject({ exitCode: EXIT.done, err: '' });
    const old = readdirSync(folder).filter((each) => each.endsWith('.old'));
    expect(old.map(read)).toEqual(kept);
    expect(first.err.match(/chain\.json\.[\w-]+\.old/g) ?? []).toEqual(old);
    expect(JSON.parse(read('chain.json'))).toMatchObject({ changes: [{ table: { epoch: 1 } }] });
  });

  it.each([
    ['replaces a shorter', 0, false],
    ['keeps a longer', 2, true],
  ])('`epochs --out` %s chain of the same swarm', async (_, length, isKept) => {
    const out = join(mkdtempSync(file('chains-')), 'chain.json');
    await runAt('audit', 'epochs', '--out', out);
    const chain = JSON.parse(readFileSync(out, 'utf8')) as { readonly changes: readonly unknown[] };
    writeFileSync(out, JSON.stringify({ ...chain, changes: Array.from({ length }, () => chain.changes[0]) }));
    expect((await runAt('audit', 'epochs', '--out', out)).err.includes('is kept as')).toBe(isKept);
  });
});
