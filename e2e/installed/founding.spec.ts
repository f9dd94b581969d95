import { readdirSync, renameSync, rmSync } from 'node:fs';
import { until } from '@concordat/until';
import { guideAt } from '../acceptance/guide';
import { ensuredSystemdAnalyze } from '../src/testing/ensured';
import { EmptyFolder } from './empty-folder';
import { guide, Party } from './party';

const PENDING = 6;
const UNITS = 'node_modules/concordat/systemd';
const [RUN = ''] = guide('3. Run');

let installed: EmptyFolder;
let founders: Party[] = [];
let alpha: Party, beta: Party, gamma: Party, delta: Party, omega: Party;

const each = <T>(parties: readonly Party[], action: (party: Party) => Promise<T>): Promise<T[]> =>
  Promise.all(parties.map(action));
const without = (party: Party): Party[] => founders.filter((other) => other !== party);

const healthy = (parties: readonly Party[]): Promise<unknown> =>
  until('all members are healthy', async () => {
    for (const party of parties) expect(await party.call('health')).toMatchObject({ status: 'healthy' });
    return true;
  });

/** Waits until each party's member gets a new decision. */
const decide = (parties: readonly Party[]): Promise<unknown> =>
  each(parties, (party) =>
    until(`a decision at ${party.name}`, async () => {
      const { status } = await party.call('propose?wait=true', { value: party.name, timeout_ms: 15_000 });
      return status === 'decided';
    }),
  );

/** Returns the party whose failure hurts most. */
async function leader(): Promise<Party> {
  await healthy(founders);
  const { leader_node: name } = await alpha.call('health');
  return founders.find((party) => party.name === name)!;
}

beforeAll(async () => {
  installed = await EmptyFolder.withPackages();
  alpha = await Party.create(installed, 'alpha');
  beta = await Party.create(installed, 'beta');
  gamma = await Party.create(installed, 'gamma');
  delta = await Party.create(installed, 'delta');
  omega = await Party.create(installed, 'omega');
  founders = [alpha, beta, gamma, delta];
});
afterAll(async () => {
  await each([...founders, omega], (party) => party.stop());
  EmptyFolder.removeAll();
});

it('the package contains systemd units that pass verification without a warning', async () => {
  const units = readdirSync(installed.file(UNITS)).map((unit) => `../${UNITS}/${unit.replace('@', '@member')}`);
  expect(units).toHaveLength(2);
  const verified = await alpha.attempt(`${ensuredSystemdAnalyze()} verify ${units.join(' ')}`);
  expect(verified).toEqual({ exitCode: 0, out: '', err: '' });
});

describe('a swarm that four organisations set up by following the guide', () => {
  it('starts after three commands per organisation', async () => {
    const lines = ['1. Create your keys', '2. Build the genesis', '3. Run'].flatMap(guide);
    expect(lines).toHaveLength(3);
    const [init = '', found = ''] = lines;
    // Sixteen guards would overload a small test machine.
    const guards = new Map([
      [alpha, '--guards memory-logger'],
      [delta, ''],
    ]);
    await each(founders, (party) => party.init(init, guards.get(party) ?? '--no-guards'));
    for (const party of founders) for (const other of without(party)) party.receive(other);
    const printed = await each(founders, (party) => party.run(found));
    expect(new Set(printed.map((out) => /swarm fingerprint\W+([\da-f-]{47})/.exec(out)![1])).size).toBe(1);
    expect(new Set(founders.map((party) => party.read('genesis.json'))).size).toBe(1);
    expect(new Set(founders.map((party) => party.read('ca.pem'))).size).toBe(4);

    for (const party of without(gamma)) party.start(RUN);
    // One party starts its services separately, with the commands of the systemd units.
    for (const unit of readdirSync(installed.file(UNITS)))
      gamma.start(/^ExecStart=(.*)/m.exec(installed.read(`${UNITS}/${unit}`))![1]!.replace('%i', 'member'));
    await healthy(founders);
    expect(await alpha.run('CONCORDAT_CONTEXT=./missing.json', ...guide('Use the swarm'))).toContain('decided');
    await each([alpha, delta], (party) => until('an audit log', () => party.run('concordat audit log prove 0')));
    expect(delta.log).not.toContain('has stopped');
  });

  it("lets one organisation grant and revoke an agent's access", async () => {
    const use = 'concordat state put plan ready --context planner/context.json';
    await beta.run(guideAt('docs/operating/access.md')('Tokens and nkeys'));
    await beta.run(use);
    const connection = await beta.connect(beta.file('planner/nats.nk'));
    await beta.run('concordat party revoke planner');
    await until('the connection is closed', () => connection.isClosed());
    expect(beta.log).not.toContain('restarting');
    await expect(beta.connect(beta.file('planner/nats.nk'))).rejects.toThrow('Authorization Violation');
    await expect(beta.run(use)).rejects.toThrow(/revoked/);
  });

  it('lets one organisation renew its TLS certificates', async () => {
    await beta.logs(/Reloaded server configuration/, async () => {
      rmSync(beta.file('broker/tls-key.pem'));
      expect(await beta.run(...guide('Renew certificates'))).toContain('broker/tls.pem');
    });
    await decide(founders);
  });

  it("keeps deciding while the processes of the leader's organisation are suspended", async () => {
    const party = await leader();
    party.signal('SIGSTOP');
    await decide(without(party)).finally(() => party.signal('SIGCONT'));
  });

  it("keeps deciding after the processes of the leader's organisation are killed", async () => {
    const party = await leader();
    party.signal('SIGKILL');
    await decide(without(party)).finally(() => party.start(RUN));
  });

  it("keeps deciding while the leader's NATS server drops consensus traffic to and from the other NATS servers", async () => {
    const party = await leader();
    const dropping = 'cluster { permissions { import { deny: "bft.>" }, export { deny: "bft.>" } }';
    await party.logs(/Route connection created/, () => party.editBroker('cluster {', dropping));
    await decide(without(party));
    await until('the member is cut off', async () => (await party.call('health'))['status'] === 'partitioned');
    await decide(without(party));
    await party.editBroker(dropping, 'cluster {');
    await healthy(founders);
  });
});

describe('one malicious organisation among four that each run a member and a NATS server', () => {
  it("can, as a known limitation, read the others' proposals, publish on their NATS subjects, and intercept their service requests", async () => {
    const [nkey] = /U[A-Z2-7]{55}/.exec(await delta.run('concordat setup key any.nk --nkey'))!;
    await delta.editBroker('users: [', `users: [ { nkey: ${nkey} }`);
    const unrestricted = await delta.connect(delta.file('any.nk'));
    const ofAlpha = await alpha.connect(alpha.file('admin/nats.nk'));
    const seen = new Set<string>();
    const sees = (what: string, action: () => unknown): Promise<boolean> =>
      until(what, async () => {
        await action();
        return seen.has(what);
      });
    try {
      unrestricted.subscribe('>', {
        callback: (_, message) => message.string().includes('confidential') && seen.add('a value'),
      });
      await sees('a value', () => alpha.call('propose?wait=true', { value: 'confidential' }));

      ofAlpha.subscribe('bft.prod.threat.beta.test', { callback: () => seen.add("beta's subject") });
      await sees("beta's subject", () => unrestricted.publish('bft.prod.threat.beta.test'));

      // NATS prefers a local member of a queue group, so the request is for a guard that alpha does not run.
      unrestricted.subscribe('bft.prod.api.threats.list', { queue: 'ready', callback: () => seen.add('a request') });
      await sees('a request', () => ofAlpha.publish('bft.prod.api.threats.list', '{}', { reply: '_INBOX.unused' }));
    } finally {
      await Promise.all([unrestricted.close(), ofAlpha.close()]);
    }
  });

  it("cannot impersonate another organisation's NATS server on the same host name", async () => {
    await healthy(founders);
    const { nats } = JSON.parse(delta.read('context.json')) as { nats: string };
    const line = `CONCORDAT_CONTEXT= concordat lab req bft.prod.api.health --nats ${nats} --nats-ca ca.pem --nkey admin/nats.nk`;
    await delta.run(line);
    await expect(alpha.run(line)).rejects.toThrow(/certificate/);
  });

  it("cannot use its own signing keys alone to change members, operators, approval policies or other clients' key-value entries", async () => {
    const { client_id: id } = JSON.parse(await alpha.run('concordat setup key agent.json --json')) as {
      client_id: string;
    };
    await alpha.run(`concordat state put '~${id}/plan' mine --key agent.json`);
    await delta.run('concordat setup key next.json');
    const attempts: readonly (readonly [line: string, error: RegExp])[] = [
      ['party remove alpha --f 0', /APPROVALS_PENDING/],
      ['member leave --node-id alpha --f 0', /APPROVALS_PENDING/],
      ['member leave --node-id alpha --f 0 --member-key member/key.json', /APPROVALS_PENDING/],
      ['member leave --node-id alpha --f 0 --operator-key orchestrator/key.json', /NOT_PERMITTED/],
      ['member rotate --node-id alpha --key next.json', /APPROVALS_PENDING/],
      ['operator threshold 1', /APPROVALS_PENDING/],
      ['operator threshold 1 --operator-key member/key.json', /NOT_PERMITTED/],
      ['ticket policy set pay --approver next.json', /APPROVALS_PENDING/],
      [`state put '~${id}/plan' taken --key operator.json`, /APPROVALS_PENDING/],
      [`state put '~${id}/plan' taken --key member/key.json`, /NOT_PERMITTED/],
    ];
    for (const [line, error] of attempts) expect((await delta.attempt(`concordat ${line} --json`)).err).toMatch(error);
    expect(await alpha.call('cluster/status')).toMatchObject({ epoch: 0, next_epoch: null, operator_threshold: 3 });
    expect(await alpha.run(`concordat state get '~${id}/plan'`)).toContain('mine');
    expect(await alpha.run('concordat ticket policy list')).not.toContain('pay');
  });
});

describe('replacement of one organisation of four', () => {
  it('takes effect after the other three organisations approve', async () => {
    const three = without(delta);
    const [init = '', trust = '', run = ''] = guide('Start the new party');
    omega.receive(alpha, 'genesis.json');
    await omega.init(init, '--guards memory-logger');
    for (const party of three) {
      omega.receive(party);
      party.receive(omega);
    }
    await omega.run(trust);
    for (const line of guide('Change the routes'))
      await each(three, (party) => party.logs(/Server is ready/, () => party.run(line)));
    await decide(three);
    await until('delta is cut off', async () => (await delta.call('health'))['status'] === 'partitioned');
    await until('only the three are connected', async () => {
      for (const party of three) expect(await party.call('cluster/status')).toMatchObject({ healthy_nodes: 3 });
      return true;
    });
    expect((await alpha.attempt('concordat party add omega --json')).err).toMatch(/NO_QUORUM.*would need 4 votes/s);
    omega.start(run);

    const [replace = ''] = guide('Change the member table');
    expect(await alpha.attempt(replace)).toMatchObject({ exitCode: PENDING });
    renameSync(beta.file('operator.json'), beta.file('offline.json'));
    await beta.run(
      `${replace} --out change.json`,
      'concordat operator change sign change.json --operator-key offline.json',
    );
    expect(await beta.attempt('concordat operator change submit change.json')).toMatchObject({ exitCode: PENDING });
    await gamma.run(replace);

    await each([...three, omega], (party) =>
      until(`${party.name} is in epoch 1`, async () => (await party.call('cluster/status'))['epoch'] === 1),
    );
    await healthy([...three, omega]);
    const status = await omega.call('cluster/status');
    expect(status).toMatchObject({ epoch: 1, total_nodes: 4, byzantine_threshold: 1, operator_threshold: 3 });
    const operators = await omega.run('concordat operator list');
    expect(operators).toContain('omega');
    expect(operators).not.toContain('delta');
    await until("omega's audit log", () => omega.run('concordat audit log prove 0'));
  });

  it("invalidates the removed organisation's TLS certificates, NATS credentials and operator key", async () => {
    for (const party of without(delta)) {
      await party.logs(/TLS route handshake error.*certificate/, () => undefined);
      await expect(party.connect(delta.file('member/nats.nk'))).rejects.toThrow('Authorization Violation');
    }
    expect(await delta.call('health')).toMatchObject({ status: 'partitioned', epoch: 0 });
    const line = 'concordat operator threshold 4';
    expect(await omega.attempt(line)).toMatchObject({ exitCode: PENDING });
    expect((await omega.attempt(`${line} --operator-key ../delta/operator.json --json`)).err).toContain(
      'NOT_PERMITTED',
    );
  });

  it('leaves a swarm that tolerates the failure of one organisation', async () => {
    alpha.signal('SIGKILL');
    await decide([beta, gamma, omega]);
  });
});

it('`concordat run member --from-env` starts a member with settings from environment variables', async () => {
  alpha.start('concordat run broker');
  alpha.start(`sh -ac 'cd member && . ./settings.env && exec concordat run member --from-env'`);
  await healthy([alpha]);
});
