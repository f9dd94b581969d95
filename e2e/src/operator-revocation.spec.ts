import { connect } from '@concordat/client';
import { until } from '@concordat/until';
import { EmptyFolder } from '../installed/empty-folder';
import { Party } from '../installed/party';
import { useBuiltCommand } from './testing/built-command';

const CLIENTS = ['bystander', 'running', 'expiring', 'blocked', 'missed', 'separate'];

jest.setTimeout(300_000);
const parties: Party[] = [];
let alpha: Party;

const revoke = (client: string): Promise<string> => parties[1]!.run(`concordat client revoke alpha/${client}`);
const overNats = (client: string): ReturnType<Party['connect']> => alpha.connect(alpha.file(`${client}/nats.nk`));
const atGuard = (client: string): Promise<object> =>
  alpha.callGuard('validator', 'validate', alpha.read(`${client}/token`));

/** Checks that a client's token and nkey work before `action` and not after it, and that another client notices nothing. */
async function expectWithdrawal(client: string, action: () => unknown): Promise<void> {
  expect(await until('the guard responds', () => atGuard(client))).not.toHaveProperty('error');
  const connection = await until('the NATS server accepts the client', () => overNats(client));
  const bystander = await overNats('bystander');
  try {
    await alpha.logs(new RegExp(`withdrew the token and nkey of ${client}`), action);
    await until('the connection is closed', () => connection.isClosed());
    await expect(overNats(client)).rejects.toThrow('Authorization Violation');
    await until('the guard refuses the token', async () =>
      JSON.stringify(await atGuard(client)).includes('UNAUTHENTICATED'),
    );
    await bystander.flush();
    expect(await atGuard('bystander')).not.toHaveProperty('error');
    expect(alpha.log).not.toContain('restarting');
  } finally {
    await Promise.all([connection.close(), bystander.close()]);
  }
}

beforeAll(async () => {
  const shell = new EmptyFolder();
  useBuiltCommand(shell);
  for (const name of ['alpha', 'beta', 'gamma', 'delta']) {
    const party = await Party.create(shell, name);
    await party.init('concordat party init name --host host', name === 'alpha' ? '--guards validator' : '--no-guards');
    parties.push(party);
  }
  alpha = parties[0]!;
  for (const party of parties) {
    await party.run('concordat party found --swarm prod --operator-threshold 1 ../*/*.party.json');
    party.start('concordat run');
  }
  await until('the swarm decides', () => alpha.run('concordat state put k v'));
  await alpha.run(...CLIENTS.map((name) => `concordat client grant ${name} --with-token --with-nkey`));
});
afterAll(async () => {
  await Promise.all(parties.map((party) => party.stop()));
  EmptyFolder.removeAll();
});

describe("a party withdraws a client's token and nkey by itself", () => {
  it('when the operators revoke the client, which then learns the cause from the other members', async () => {
    const client = await connect({ context: alpha.file('running/context.json') });
    try {
      await client.state.put('k', 'before');
      await expectWithdrawal('running', () => revoke('running'));
      const failure = { code: 'UNKNOWN_OUTCOME', cause: { code: 'ACCESS_ENDED' } };
      await expect(client.state.put('k', 'after')).rejects.toMatchObject(failure);
    } finally {
      await client.close();
    }
    expect(alpha.log).not.toContain('may still work');
    await alpha.run(
      'concordat client grant running --with-token --with-nkey --out again',
      'concordat state put k v --context again/context.json',
    );
  });

  it('when the client gets an expiry without `client update`', async () => {
    const member = await connect({ context: alpha.file('context.json'), keyFile: alpha.file('member/key.json') });
    await expectWithdrawal('expiring', async () => {
      const { party, name, key, role } = (await member.clients.get('alpha/expiring'))!;
      await member.clients.admit({ party, name, key, role, expires_at: 1 });
    }).finally(() => member.close());
  });

  it('after a failure that it has reported', () =>
    expectWithdrawal('blocked', async () => {
      await alpha.run('echo damaged > peers/other.party.json');
      await alpha.logs(/may still work.*other\.party\.json/, () => revoke('blocked'));
      await alpha.run('rm peers/other.party.json');
    }));

  it('if it was down during the revocation, and runs each service separately', async () => {
    await alpha.stop();
    await revoke('missed');
    for (const service of ['broker', 'validator']) alpha.start(`concordat run ${service}`);
    await expectWithdrawal('missed', () => alpha.start('concordat run member'));
  });

  it("if its member runs with --from-env and has a next key, and the administrator's token is elsewhere", async () => {
    await alpha.stop();
    await alpha.run('concordat setup key member/next-key.json', 'rm admin/token');
    alpha.start('concordat run broker validator');
    alpha.start(`sh -ac 'cd member && . ./settings.env && exec concordat run member --from-env'`);
    await expectWithdrawal('separate', () => revoke('separate'));
  });
});
