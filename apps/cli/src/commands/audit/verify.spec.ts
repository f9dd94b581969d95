import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { decisionText } from '@concordat/client';
import { openSwarmState, type SwarmState } from '@concordat/local-swarm';
import { EXIT, readMemberKey } from '@concordat/tooling';
import { FakeServer, temporaryFolder } from '@concordat/tooling/testing';
import { run } from '../../testing/captured';
import { chainOf, decisionOf } from '../../testing/decision';

describe('concordat verify', () => {
  const folder = temporaryFolder();
  const file = join(folder.path, 'certificate.json');
  let state: SwarmState;
  let text: string;

  beforeAll(() => {
    state = openSwarmState({ folder: join(folder.path, 'swarm'), swarm: 'local' });
    text = decisionText(
      decisionOf(
        state.genesis,
        state.members.map(({ keyFile }) => readMemberKey(keyFile)),
        { action: 'go' },
      ),
    );
  });
  beforeEach(() => writeFileSync(file, text));
  afterAll(folder.remove);

  /** The member from which `verify` fetches missing data. By default there is none. */
  let member: FakeServer | undefined;
  afterEach(async () => {
    await member?.close();
    member = undefined;
  });
  const verify = (...args: string[]): ReturnType<typeof run> =>
    run(['verify', file, '--genesis', state.genesisFile, ...args], member && { CONCORDAT_URL: member.url });

  it.each<[string, (written: string) => string | Buffer]>([
    ["Python's json.dump", (written) => JSON.stringify(JSON.parse(written), null, 1).replace(/\n */g, ' ')],
    [
      'an editor on Windows',
      (written) => `\ufeff${JSON.stringify(JSON.parse(written), null, 4).replaceAll('\n', '\r\n')}`,
    ],
    ["PowerShell's >", (written) => Buffer.from(`\ufeff${written.replaceAll('\n', '\r\n')}`, 'utf16le')],
    ['a tool that uses big-endian UTF-16', (written) => Buffer.from(`\ufeff${written}`, 'utf16le').swap16()],
  ])('accepts a certificate and a genesis written by %s', async (_, save) => {
    writeFileSync(file, save(text));
    const genesis = join(folder.path, 'saved-genesis.json');
    writeFileSync(genesis, save(readFileSync(state.genesisFile, 'utf8')));
    const { exitCode, out } = await run(['verify', file, '--genesis', genesis]);
    expect({ exitCode, out }).toMatchObject({
      exitCode: EXIT.done,
      out: expect.stringContaining('is valid') as string,
    });
  });

  it('prints the decided value, sequence and signers of a valid certificate', async () => {
    const { exitCode, out } = await verify('--json');
    expect(exitCode).toBe(EXIT.done);
    expect(JSON.parse(out)).toMatchObject({
      holds: true,
      proposal_id: 'node-0:0:1',
      decided_value: { action: 'go' },
      sequence: 1,
      committed_by: ['node-0', 'node-1', 'node-2', 'node-3'],
    });
    expect((await verify()).out).toMatch(/^The certificate is valid: a quorum decided this\.\nswarm +local/);
  });

  it('reports why a modified certificate is invalid', async () => {
    writeFileSync(file, text.replace('"sequence": 1', '"sequence": 2'));
    const { exitCode, out } = await verify();
    expect(exitCode).toBe(EXIT.no);
    expect(out).toMatch(/^The certificate is invalid: commits: .*signature of member 0 is invalid/);
  });

  it('rejects a certificate when given the genesis of another swarm', async () => {
    const other = openSwarmState({ folder: join(folder.path, 'other'), swarm: 'local' });
    const { exitCode, out } = await run(['verify', file, '--genesis', other.genesisFile]);
    expect(exitCode).toBe(EXIT.no);
    expect(out).toContain('swarm_id does not match the genesis');
  });

  describe('a decision certificate issued after a membership change', () => {
    const epochsFile = join(folder.path, 'epochs.json');
    let chainText: string;
    let later: string;

    beforeAll(() => {
      const keys = state.members.map(({ keyFile }) => readMemberKey(keyFile));
      const { chain, table } = chainOf(state.genesis, keys);
      chainText = JSON.stringify(chain);
      later = decisionText(decisionOf(state.genesis, keys, { action: 'later' }, table));
    });
    beforeEach(() => {
      writeFileSync(file, later);
      writeFileSync(epochsFile, chainText);
    });

    it('is valid if the chain of signed membership changes since the genesis is supplied', async () => {
      const { exitCode, out } = await verify('--epochs', epochsFile, '--json');
      expect(exitCode).toBe(EXIT.done);
      expect(JSON.parse(out)).toMatchObject({ holds: true, epoch: 1, trusted_epoch: 0 });
      expect((await verify('--epochs', epochsFile)).out).toMatch(/trusted +epoch 0, where verification started\n/);
    });

    it.each([
      [
        'when the epoch chain exceeds --max-epoch-age',
        (): string[] => ['--epochs', epochsFile, '--max-epoch-age', '0'],
        'the trusted epoch 0 is 1 epochs old, but the limit is 0',
      ],
    ])('is rejected %s', async (_, args, says) => {
      const { exitCode, out } = await verify(...args());
      expect(exitCode).toBe(EXIT.no);
      expect(out).toContain(says);
    });

    it('is accepted if --pin-epoch sets its epoch as the minimum, whereas a certificate from an earlier epoch is rejected', async () => {
      const pinned = async (pin: string, ...more: string[]): Promise<number> =>
        (await verify('--pin-epoch', pin, ...more)).exitCode;
      expect(await pinned('1', '--epochs', epochsFile)).toBe(EXIT.done);
      expect(await pinned(`1:${'0'.repeat(64)}`, '--epochs', epochsFile)).toBe(EXIT.no);
      expect(await pinned('1:abc')).toBe(EXIT.usage);
      writeFileSync(file, text);
      expect(await pinned('1', '--epochs', epochsFile)).toBe(EXIT.no);
      expect(await pinned('1')).toBe(EXIT.unjudged);
    });

    it('is reported as unverifiable, not invalid, if the chain of signed membership changes is unavailable', async () => {
      const { exitCode, out } = await verify();
      expect(exitCode).toBe(EXIT.unjudged);
      expect(out).toMatch(
        /^The certificate cannot be verified without the epoch chain: epoch 1 is unknown to the verifier/,
      );
      expect(out).toContain('`concordat audit epochs --out epochs.json`');
      const told = JSON.parse((await verify('--json')).out) as object;
      expect(told).toMatchObject({ holds: false, missing: 'epochs' });
    });

    it('is verified by fetching the signed membership changes from a member, and stays unverified if those are forged', async () => {
      let answer: unknown = JSON.parse(chainText);
      const none = { ...(answer as object), changes: [] };
      const routes = {
        'GET /api/v1/cluster/epochs': ({ url }: { url: string }) => ({ body: url.endsWith('=0') ? answer : none }),
      };
      member = await FakeServer.listen(routes);
      expect(JSON.parse((await verify('--json')).out)).toMatchObject({ holds: true, epoch: 1, trusted_epoch: 0 });
      answer = JSON.parse(chainText.replace('"f":1', '"f":0'));
      expect((await verify()).exitCode).toBe(EXIT.unjudged);
    });

    it('is rejected if the supplied chain of signed membership changes was tampered with', async () => {
      writeFileSync(epochsFile, chainText.replace('"f":1', '"f":0'));
      const { exitCode, out } = await verify('--epochs', epochsFile);
      expect(exitCode).toBe(EXIT.no);
      expect(out).toContain(
        'changes[0]: epoch change: the new member table does not match the hash in the certificate',
      );
    });

    it.each([
      ['cannot be read', (): string => join(folder.path, 'no'), 'cannot be read (ENOENT)'],
      ['is not JSON', (): string => join(folder.path, 'text'), 'is not JSON'],
    ])('causes exit code 2 when the file of signed membership changes %s', async (_, path, says) => {
      writeFileSync(join(folder.path, 'text'), 'epochs');
      const { exitCode, err } = await verify('--epochs', path());
      expect(exitCode).toBe(EXIT.usage);
      expect(err).toContain(says);
    });
  });

  it.each([
    ['a missing certificate file', (): string[] => ['verify', join(folder.path, 'no')], 'cannot be read (ENOENT)'],
    [
      'a missing genesis file',
      (): string[] => ['verify', file, '--genesis', join(folder.path, 'no')],
      'cannot be read (ENOENT)',
    ],
    ['an invalid genesis file', (): string[] => ['verify', file, '--genesis', file], 'is invalid: '],
  ])('exits with code 2 for %s', async (_, args, says) => {
    const { exitCode, err } = await run(args());
    expect(exitCode).toBe(EXIT.usage);
    expect(err).toContain(says);
  });
});
