import { writeFileSync } from 'node:fs';
import { until } from '@concordat/until';
import { EmptyFolder } from '../installed/empty-folder';
import { Party } from '../installed/party';
import { useBuiltCommand } from './testing/built-command';
import { freePort, freePortRange } from './testing/free-port';

const INIT = 'concordat party init name --host host --no-guards';
const CREDENTIALS = '--with-token --with-nkey';
const FOUND = 'concordat party found --swarm prod *.party.json';
/** A revocation exits with 6 until a quorum has ordered it. */
const OR_PENDING = ' || [ $? = 6 ]';

jest.setTimeout(300_000);
const shell = new EmptyFolder();
const parties: Party[] = [];
const stopAll = (): Promise<unknown> => Promise.all(parties.splice(0).map((party) => party.stop()));

beforeAll(() => useBuiltCommand(shell));
afterAll(() => EmptyFolder.removeAll());

async function create(name: string, init = INIT): Promise<Party> {
  const party = await Party.create(shell, name);
  parties.push(party);
  if (init !== '') await party.init(init);
  return party;
}

/** Writes a key with a client's token, and returns `ok` or the error code. */
async function put(party: Party, client: string): Promise<string> {
  const { error } = await party.call('state/put', { key: 'k', value: 'v' }, party.read(`${client}/token`));
  return (error as { code: string } | undefined)?.code ?? 'ok';
}

const ready = (party: Party): Promise<unknown> =>
  until(`a write at ${party.name}`, async () => (await put(party, 'admin')) === 'ok');
const settled = (party: Party): Promise<unknown> =>
  until('no change waits', async () => (await party.run('concordat party show --json')).includes('"changes":[]'));
const use = (client: string): string => `concordat state put plan ready --context ${client}/context.json`;

describe('the clients of four parties', () => {
  let alpha: Party, beta: Party, gamma: Party, delta: Party;
  beforeAll(async () => {
    [alpha, beta, gamma, delta] = await Promise.all([
      create('alpha'),
      create('beta'),
      create('gamma'),
      create('delta'),
    ]);
    for (const party of parties) for (const other of parties) if (other !== party) party.receive(other);
    await Promise.all([beta, gamma, delta].map((party) => party.run(FOUND)));
  });
  afterAll(stopAll);

  it('include those of a party that started with a wrong option, and then founded again', async () => {
    await alpha.run(`${FOUND} --operator-threshold 2`, `concordat client grant early ${CREDENTIALS}`);
    alpha.start('concordat run');
    await until('the member responds', () => alpha.call('health'));
    await expect(alpha.run(FOUND)).rejects.toThrow('stop them');
    await alpha.stop();
    expect((await alpha.attempt(FOUND)).err).toContain('client refresh');
    await alpha.run('concordat client refresh early');
    expect(alpha.read('early/genesis.json')).toBe(beta.read('genesis.json'));
  });

  it('are admitted and revoked locally without a quorum, and in the swarm once it has one', async () => {
    // The systemd units run each service separately.
    for (const service of ['broker', 'member']) alpha.start(`concordat run ${service}`);
    await until('the member responds', () => alpha.call('health'));
    for (const line of [`client grant kept ${CREDENTIALS}`, `client grant gone ${CREDENTIALS}`, 'party revoke gone']) {
      const { exitCode, err } = await alpha.attempt(`concordat ${line} --timeout 500ms`);
      expect([exitCode, err]).toEqual([line.includes('revoke') ? 6 : 0, expect.stringContaining('only locally')]);
    }
    expect(await put(alpha, 'gone')).toBe('UNAUTHENTICATED');
    for (const party of [beta, gamma]) party.start('concordat run');
    await settled(alpha);
    await alpha.run(use('early'), use('kept'));
    await expect(alpha.run(use('gone'))).rejects.toThrow('revoked');
  });

  it('notice no grant or revocation of another client, while only three parties run', async () => {
    const bystander = await alpha.connect(alpha.file('kept/nats.nk'));
    const done = new AbortController();
    const results = new Set<string>();
    const writers = [alpha, beta].map(async (party) => {
      while (!done.signal.aborted) results.add(await put(party, 'admin').catch(String));
    });
    try {
      expect(await alpha.attempt(`concordat client grant newcomer ${CREDENTIALS}`)).toMatchObject({
        exitCode: 0,
        err: '',
      });
      expect(await put(alpha, 'newcomer')).toBe('ok');
      const connection = await alpha.connect(alpha.file('newcomer/nats.nk'));
      await alpha.run('concordat party revoke newcomer');
      await expect(alpha.connect(alpha.file('newcomer/nats.nk'))).rejects.toThrow('Authorization Violation');
      await until('the connection is closed', () => connection.isClosed());
      await bystander.flush();
    } finally {
      done.abort();
      await Promise.all([...writers, bystander.close()]);
    }
    expect([...results]).toEqual(['ok']);
    expect(alpha.log).not.toContain('restarting');
  });

  it("cannot end another party's lease, lock or ticket with only a token, until operators allow it", async () => {
    const byOperators = async (line: string): Promise<void> => {
      for (const party of [alpha, beta]) await party.attempt(`concordat ${line}`);
      await gamma.run(`concordat ${line}`);
    };
    await byOperators('ticket policy set note --requester anybody --executor alpha/admin --approver beta/admin');
    const { lease } = await alpha.call('state/acquire', { name: 'deploy', ttl_ms: 600_000, call_id: 'a'.repeat(16) });
    const { ticket } = await alpha.call('tickets/ask', { kind: 'note', key: 'n-1', arguments: '{}' });
    const ofTicket = { ticket: (ticket as { id: number }).id };
    const refused = { error: { code: 'NOT_PERMITTED' } };
    expect(await beta.call('state/renew', { leases: [lease] })).toMatchObject({ ended: [lease] });
    expect(await beta.call('state/release', { name: 'deploy', lease })).toMatchObject(refused);
    expect(await beta.call('state/revoke', { lease })).toMatchObject(refused);
    expect(await beta.call('tickets/revoke', ofTicket)).toMatchObject(refused);
    expect(await alpha.call('tickets/revoke', ofTicket)).toMatchObject({ ticket: { state: 'revoked' } });
    await byOperators('client quota --owners-by-party off');
    expect(await beta.call('state/release', { name: 'deploy', lease })).toMatchObject({ released: true });
  });

  it("are admitted, changed, revoked and freed while their own party's services are down", async () => {
    expect(await delta.attempt('concordat client grant payer --quota keys=0')).toMatchObject({ exitCode: 0, err: '' });
    await expect(delta.run(use('payer'))).rejects.toThrow('quota');
    await delta.run('concordat client update payer --quota keys=default', use('payer'), 'concordat party revoke payer');
    await expect(delta.run(use('payer'))).rejects.toThrow('revoked');
    expect(await delta.run('concordat party free payer')).toContain('Kept 1 shared keys');
    expect(await alpha.run('concordat state get plan')).toContain('ready');
    delta.start('concordat run');
    await settled(delta);
  });
});

describe('the clients of one party', () => {
  let solo: Party;
  const each = (command: 'grant' | 'revoke', names: readonly string[]): Promise<unknown> =>
    Promise.all(
      names.map((name) =>
        solo.run(
          command === 'grant'
            ? `concordat client grant ${name} ${CREDENTIALS}`
            : `concordat party revoke ${name}${OR_PENDING}`,
        ),
      ),
    );
  beforeAll(async () => {
    solo = await create('solo');
    await solo.run(FOUND);
  });
  afterAll(stopAll);

  it('are all admitted and revoked by commands that run at the same time, while the services start', async () => {
    const revoked = ['a1', 'a2', 'a3'];
    const granted = ['payer', 'other', 'old'];
    await each('grant', revoked);
    solo.start('concordat run');
    await Promise.all([each('revoke', revoked), each('grant', granted)]);
    await ready(solo);
    for (const name of revoked) {
      expect(await put(solo, name)).toBe('UNAUTHENTICATED');
      await expect(solo.connect(solo.file(`${name}/nats.nk`))).rejects.toThrow('Authorization Violation');
    }
    for (const name of granted) {
      expect(await put(solo, name)).toBe('ok');
      await (await solo.connect(solo.file(`${name}/nats.nk`))).close();
    }
  });

  it('are not reported as admitted while the member cannot load its tokens', async () => {
    const tokens = solo.read('tokens.json');
    writeFileSync(solo.file('tokens.json'), tokens.replace('[', '[{ "name": "incomplete" },'));
    const { exitCode, err } = await solo.attempt(`concordat client grant unlucky ${CREDENTIALS} --json`);
    writeFileSync(solo.file('tokens.json'), tokens);
    expect([exitCode, err]).toEqual([1, expect.stringContaining('NOT_APPLIED')]);
  });

  it('can request tickets after another client has filled its quota, and the share of unknown keys', async () => {
    await solo.run(
      'concordat state limits --bytes 1048576',
      'concordat setup key stranger.json',
      'concordat ticket policy set pay --rule 0 --requester payer/key.json --executor payer/key.json',
    );
    for (const key of ['other/key.json', 'stranger.json']) {
      const write = `concordat state put ${key}/$n ${'x'.repeat(60_000)} --key ${key} --context other/context.json`;
      await expect(solo.run(`for n in {1..9}; do ${write} --json; done`)).rejects.toThrow('STATE_FULL');
    }
    await solo.run('concordat ticket request --kind pay --once invoice --arguments {} --context payer/context.json');
  });

  it('can keep their private key, and work in a closed swarm before and after the member rotates its key', async () => {
    await solo.run(
      'concordat client close',
      'concordat setup key member/next-key.json',
      'concordat setup key own.json',
      'concordat client request solo/careful --genesis genesis.json --key own.json > request.json',
      'concordat client grant careful --role proposer --request request.json',
      'mv own.json careful/key.json',
      use('careful'),
      use('.'),
      'concordat member rotate --node-id solo --key member/next-key.json',
    );
    await until('the next epoch', async () => (await solo.call('cluster/status'))['epoch'] === 1);
    expect(await solo.attempt('concordat party revoke careful')).toMatchObject({ exitCode: 0, err: '' });
  });

  it("are listed and revoked from a successor's new directory", async () => {
    await solo.run('concordat operator snapshot save last.snapshot');
    await solo.stop();
    await expect(solo.run(FOUND.replace('prod', 'other'))).rejects.toThrow('--abandon');
    await solo.run('mkdir .old', 'mv * .old');
    await solo.init(INIT);
    await solo.run(
      `${FOUND.replace('prod', 'next')} --from-snapshot .old/last.snapshot --stopped-at $(date -u +%FT%TZ)`,
    );
    solo.start('concordat run');
    await settled(solo);
    expect(await solo.run('concordat party show')).toMatch(/clients.*admin.*old/);
    await expect(solo.run('concordat client grant old')).rejects.toThrow('has another key');
    await each('revoke', ['old', 'admin']);
    await solo.run('concordat client grant old', use('old'), use('.'));
  });
});

describe('`client grant` at a party', () => {
  let party: Party;
  beforeAll(async () => {
    party = await create('acme');
    await party.run(FOUND);
    party.start('concordat run');
    await ready(party);
  });
  afterAll(stopAll);

  it('issues no token and no nkey, and the commands that need one say how to get it', async () => {
    await party.run('concordat client grant agent', use('agent'), 'concordat decide 1 --context ./agent');
    expect(await party.run('ls agent')).not.toMatch(/token|nats/);
    await expect(party.run('concordat audit log tail --context ./agent')).rejects.toThrow('--with-token');
    await expect(party.run('concordat lab req any --context ./agent')).rejects.toThrow('--with-nkey');
  });

  it('issues only the requested credential', async () => {
    await party.run('concordat client grant web --with-token', 'concordat client grant bus --with-nkey');
    expect(await put(party, 'web')).toBe('ok');
    expect(await party.run('ls web')).not.toContain('nats');
    expect(await party.run('concordat lab req bft.prod.api.health --context ./bus')).toContain('acme');
  });

  it('suggests a revocation that uses the same context', async () => {
    const [, revoke = ''] = /`(.+)`/.exec(await party.run('concordat client grant visitor --context .')) ?? [];
    expect(revoke).toBe('concordat party revoke acme/visitor --context .');
    expect(await party.run(revoke)).toContain('`concordat party free acme/visitor --context .`');
  });

  it('can be undone with `client revoke`, which releases the name or names the command that works', async () => {
    await party.run('concordat client grant brief');
    await expect(party.run('concordat client revoke brief')).rejects.toThrow('party revoke brief --dir DIR`');
    await expect(party.run('concordat client revoke brief --dir .')).rejects.toThrow('`concordat party revoke`');
    await expect(party.run('concordat client grant brief --out again')).rejects.toThrow('already has access');
    await party.run('concordat client revoke acme/brief --context .');
    expect(await party.run('concordat party show')).not.toContain('brief');
    await party.run('concordat client grant brief --out again', use('again'));
  });
});

describe('the clients of a swarm that `concordat up` runs', () => {
  afterAll(stopAll);

  it('are managed with the same commands, which warn that open members do not confine a role', async () => {
    const local = await create('local', '');
    const ports = `--port ${await freePortRange(4)} --nats-port ${await freePort()}`;
    local.start(`concordat up --no-guards ${ports}`);
    await until('the swarm runs', () => local.run('concordat state put k v --swarm local'));
    expect((await local.attempt('concordat client grant spy --role restricted')).err).toMatch(/not confine.*node-3/);
    await local.run('concordat client grant node-1/planner', use('planner'));
    await expect(local.run('concordat party revoke planner')).rejects.toThrow('is not a client of node-0');
    const revoked = await local.run('concordat party revoke node-1/planner');
    expect(await local.run('concordat party revoke node-1/planner')).toContain('Nothing changed');
    expect(await local.run(`cd / && ${/`(.+)`/.exec(revoked)?.[1] ?? ''}`)).toContain('Freed node-1/planner');
    await expect(local.run(use('planner'))).rejects.toThrow('revoked');
  });
});
