import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { until } from '@concordat/until';
import { EmptyFolder } from '../installed/empty-folder';
import { Party } from '../installed/party';
import { ApproverDevice, overHttp } from './testing/approver-device';
import { useBuiltCommand } from './testing/built-command';
import { freePort, freePortRange } from './testing/free-port';

const ORIGIN = 'https://approve.example.com';

jest.setTimeout(300_000);
const shell = new EmptyFolder();
beforeAll(() => useBuiltCommand(shell));
afterAll(() => EmptyFolder.removeAll());

async function linkFrom(party: Party, flags: string): Promise<string> {
  return (JSON.parse(await party.run(`concordat client invite ${flags} --json`)) as { link: string }).link;
}

const deviceAt = (party: Party, link: string): ApproverDevice =>
  new ApproverDevice(party.name, link, (...call) => party.call(...call));
const enrolAt = async (party: Party, name: string): Promise<ApproverDevice> =>
  deviceAt(party, await linkFrom(party, `${name} --url ${ORIGIN}`)).enrol();

/** Requests one ticket for the device and one for somebody else, and expects the device to see and grant its own. */
async function expectOwnVote(operator: Party, device: ApproverDevice, flags = ''): Promise<void> {
  for (const [kind, approver] of Object.entries({ pay: device.passkey.id, wire: 'A'.repeat(43) }))
    await operator.run(
      `concordat ticket policy set ${kind} --approver=${approver} ${flags}`,
      `concordat ticket request --kind ${kind} --once first ${flags}`,
    );
  const tickets = await device.tickets();
  expect(tickets).toMatchObject([{ kind: 'pay', state: 'asked' }]);
  expect(await device.approve(tickets[0]!)).toMatchObject({ state: 'granted' });
}

describe('an approver in a closed swarm of four parties', () => {
  let parties: Party[];
  let alpha: Party;
  let alice: ApproverDevice;

  beforeAll(async () => {
    parties = await Party.found(shell, '--operator-threshold 1');
    alpha = parties[0]!;
    await alpha.run('concordat client close');
  });
  afterAll(() => Promise.all(parties.map((party) => party.stop())));

  it.each([
    ['alice', 'publicly trusted certificate'],
    ['alice --url https://127.0.0.1', 'IP address'],
    ['alice --url http://approve.example.com', 'must be https'],
    [`alice --url ${ORIGIN}/swarm`, 'without a path'],
    [`alice --url ${ORIGIN} --expires 31d`, '--expires'],
    [`Alice --url ${ORIGIN}`, 'a-z 0-9'],
    [`admin --url ${ORIGIN}`, 'own client'],
    [`beta/alice --url ${ORIGIN}`, 'only its own clients'],
  ])('is not invited as %s', async (flags, message) => {
    const { exitCode, err } = await alpha.attempt(`concordat client invite ${flags}`);
    expect([exitCode, err]).toEqual([2, expect.stringContaining(message)]);
  });

  it("enrols once, only at her party's member, and votes on her own ticket", async () => {
    const link = await linkFrom(alpha, 'alice --url HTTPS://Approve.Example.com:443/');
    await expect(deviceAt(parties[1]!, link).enrol()).rejects.toThrow('INVALID_INVITATION');
    alice = await deviceAt(alpha, link).enrol();
    await expect(deviceAt(alpha, link).enrol()).rejects.toThrow('INVITATION_USED');
    await expectOwnVote(alpha, alice);
    for (const secret of [link.split('=')[1], alice.session]) expect(alpha.log).not.toContain(secret);
  });

  it('can be given an expiry, but no other role and no directory', async () => {
    await alpha.run('concordat client update alice --expires 30d');
    await expect(alpha.run('concordat client update alice --role proposer')).rejects.toThrow('is a passkey');
    await expect(alpha.run('concordat client refresh alice')).rejects.toThrow('is a passkey');
    expect(await alpha.run('concordat party show')).toContain('alice (passkey)');
  });

  it('signs in again after a restart, and enrols a second device with a link from the downtime', async () => {
    await alpha.stop();
    const text = await alpha.run(`concordat client invite alice --url ${ORIGIN}`);
    expect(text).toContain('--add-key alpha/alice=alpha/alice-2:CODE');
    alpha.start('concordat run');
    await expect(alice.tickets()).rejects.toThrow('SESSION_ENDED');
    expect(await (await alice.signIn()).tickets()).toHaveLength(1);
    const second = await deviceAt(alpha, /https:\S+/.exec(text)![0]).enrol();
    expect(await second.tickets()).toEqual([]);
  });

  it('is revoked without a quorum, and her name can be freed and invited again', async () => {
    await Promise.all(parties.slice(2).map((party) => party.stop()));
    const revoked = await alpha.attempt('concordat party revoke alice --timeout 3s');
    expect([revoked.exitCode, revoked.out]).toEqual([6, expect.stringContaining('only locally')]);
    await expect(alice.tickets()).rejects.toThrow('ACCESS_ENDED');
    await expect(alice.signIn()).rejects.toThrow('ACCESS_ENDED');
    for (const party of parties.slice(2)) party.start('concordat run');
    await until('the revocation is ordered', () => alpha.run('concordat party free alice'));
    await (await enrolAt(alpha, 'alice')).signIn();
    await expect(alice.signIn()).rejects.toThrow('INVALID_PASSKEY');
  });

  it("is invited before and after the rotation of the member's key", async () => {
    await alpha.run('concordat setup key member/next-key.json');
    await enrolAt(alpha, 'before');
    await alpha.run('concordat member rotate --node-id alpha --key member/next-key.json');
    await until('the next epoch', async () => (await alpha.call('cluster/status'))['epoch'] === 1);
    await enrolAt(alpha, 'after');
  });

  it('is not reported as revoked while nothing runs, even if her name had another key', async () => {
    await alpha.run('concordat client grant bob', 'concordat party revoke bob');
    await enrolAt(alpha, 'bob');
    await Promise.all(parties.map((party) => party.stop()));
    await expect(alpha.run('concordat party revoke bob')).rejects.toThrow('start your member');
  });
});

describe('an approver in a swarm that `concordat up` runs', () => {
  let local: Party;
  let port: number;

  beforeAll(async () => {
    local = await Party.create(shell, 'local');
    port = await freePortRange(4);
    local.start(`concordat up --no-guards --port ${port} --nats-port ${await freePort()}`);
    await until('the swarm runs', () => local.run('concordat state put k v --swarm local'));
  });
  afterAll(() => local.stop());

  it('is invited to localhost, and needs her session although the member has no tokens', async () => {
    const link = await linkFrom(local, 'alice');
    expect(link).toContain(`http://localhost:${port}/approve#invite=`);
    const device = new ApproverDevice('node-0', link, overHttp(new URL(link).origin));
    await expect(device.tickets()).rejects.toThrow('SESSION_ENDED');
    // A chat program fetches the link for its preview.
    await (await fetch(link)).text();
    await expectOwnVote(local, await device.enrol(), '--swarm local');
  });

  it.each([
    ['approver/challenge', 200],
    ['state/put', 403],
  ])("calls %s under a proxy's host name with the status %i", async (path, status) => {
    const headers = { host: 'proxy.example.com', origin: ORIGIN, 'content-type': 'application/json' };
    const call = request(`http://127.0.0.1:${port}/api/v1/${path}`, { method: 'POST', headers }).end('{}');
    const [response] = (await once(call, 'response')) as [IncomingMessage];
    expect(response.resume().statusCode).toBe(status);
  });
});
