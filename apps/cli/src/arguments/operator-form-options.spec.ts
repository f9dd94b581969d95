import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { signatureSuite } from '@concordat/crypto';
import { GUARD_ROLES } from '@concordat/guards';
import { genesisFromJson, operatorThresholdOf, toBase64Url, type EpochTable } from '@concordat/protocol';
import { EXIT, keyFileOf, readGenesisFile, readMemberKey } from '@concordat/tooling';
import { temporaryFolder } from '@concordat/tooling/testing';
import { run } from '../testing/captured';

const temporary = temporaryFolder();
afterAll(temporary.remove);

const newKey = (): string => toBase64Url(signatureSuite('ed25519').generate().publicKey);
const keyIn = (file: string): string => toBase64Url(readMemberKey(file).publicKey);
const tableOf = (text: string): EpochTable => genesisFromJson(JSON.parse(text)).table;

describe('operator options of `concordat setup genesis`', () => {
  const genesis = (...more: string[]) => run(['setup', 'genesis', '--member', `m=${newKey()}`, ...more]);
  const three = [1, 2, 3].map(() => `--operator=${newKey()}`);

  it.each([
    [[], 1, true],
    [['--operator-threshold=1'], 1, false],
    [['--operator-threshold=3'], 3, false],
  ])(
    'warn if each of three operators can act alone and no threshold was specified (options %j, approvals required: %i, warning: %s)',
    async (options, threshold, warns) => {
      const { out, err } = await genesis(...three, ...options);
      expect(operatorThresholdOf(tableOf(out))).toBe(threshold);
      expect(err.includes('each of the 3 operators can change the swarm alone')).toBe(warns);
    },
  );

  it('--operators generates numbered key files, and sets the threshold to a majority', async () => {
    const { out } = await genesis('--operators=64', '--operator-key-out', join(temporary.path, 'admin.key'));
    const { operators, operatorThreshold } = tableOf(out);
    expect(operatorThreshold).toBe(33);
    expect(toBase64Url(operators[63]!)).toBe(keyIn(join(temporary.path, 'admin-64.key')));
  });

  it('--guard lists a guard (monitoring service) in the genesis', async () => {
    const { out } = await genesis(...three, '--operator-threshold=2', `--guard=memory-logger=${newKey()}`);
    expect(tableOf(out).guards).toMatchObject([{ nodeId: 'memory-logger', role: 'memory-logger' }]);
  });

  it.each([
    ['--operators=2', '--operator-key-out'],
    ['--guard=validator=AQ', 'one of the roles'],
  ])('rejects the incomplete or invalid option %s with a usage error', async (option, message) => {
    expect(await genesis(option)).toMatchObject({
      exitCode: EXIT.usage,
      err: expect.stringContaining(message) as string,
    });
  });
});

describe('operator options of `concordat setup provision`', () => {
  const provision = (out: string, ...more: string[]) =>
    run(['setup', 'provision', '--out', out, '--nodes=1', '--json', ...more]);

  it("record the operators and their approval threshold in the genesis, so a rerun works without the operators' key files", async () => {
    const out = join(temporary.path, 'three');
    expect(await provision(out, '--operators=3', '--operator-threshold=2')).toMatchObject({ exitCode: 0, err: '' });
    const { table } = readGenesisFile(join(out, 'node-0', 'genesis.json'));
    const files = ['operator.json', 'operator-2.json', 'operator-3.json'].map((name) => join(out, 'operator', name));
    expect(table.operators.map(toBase64Url)).toEqual(files.map(keyIn));
    expect(table.operatorThreshold).toBe(2);
    expect(table.guards?.map(({ publicKey }) => toBase64Url(publicKey))).toEqual(
      GUARD_ROLES.map((role) => keyIn(keyFileOf(out, role))),
    );
    expect(readdirSync(join(out, 'orchestrator'))).not.toContain('appointment.json');
    for (const file of files) rmSync(file);
    expect((await provision(out)).exitCode).toBe(EXIT.done);
    expect(files.filter((file) => existsSync(file))).toEqual([]);
    expect((await provision(out, '--operator-threshold=3')).err).toContain('with --operator-threshold 2, not 3');
    rmSync(keyFileOf(out, 'orchestrator'));
    expect((await provision(out)).err).toContain('key.json is missing');
  });

  it('let the number of operators follow a threshold, and the number of members follow --f', async () => {
    const out = join(temporary.path, 'following');
    expect((await run(['setup', 'provision', '--out', out, '--operator-threshold=2', '--f=2'])).exitCode).toBe(
      EXIT.done,
    );
    const { table } = readGenesisFile(join(out, 'node-0', 'genesis.json'));
    expect([table.operators.length, table.members.length]).toEqual([2, 7]);
  });

  it.each([
    [['--operators=1', '--operator-threshold=2'], 'the number of operators is 1'],
    [['--operators=65'], '64'],
  ])(
    'rejects the invalid operator count or approval threshold in %j before any key is written',
    async (options, message) => {
      const out = join(temporary.path, 'refused');
      expect(await provision(out, ...options)).toMatchObject({
        exitCode: EXIT.usage,
        err: expect.stringContaining(message) as string,
      });
      expect(existsSync(out)).toBe(false);
    },
  );
});
