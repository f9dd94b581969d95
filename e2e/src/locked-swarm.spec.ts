import { readFileSync } from 'node:fs';
import { get } from 'node:http';
import { connect } from '@concordat/client';
import { until } from '@concordat/until';
import { WebSocket } from 'ws';
import { ApproverDevice } from './testing/approver-device';
import { concordatIn } from './testing/command-line';
import { LockedSwarm } from './testing/locked-swarm';
import { SWARM } from './testing/provisioned';

describe('a swarm with TLS and broker authentication', () => {
  let swarm: LockedSwarm;

  beforeAll(async () => {
    swarm = await LockedSwarm.start();
  });
  afterAll(() => swarm.stop());

  it('decides a proposal sent over HTTPS, and publishes the decision over WSS', async () => {
    const socket = new WebSocket(`${swarm.urlOf('node-1').replace('https:', 'wss:')}/ws/watcher`, {
      ca: readFileSync(swarm.authority),
    });
    await new Promise((done, fail) => socket.once('open', done).once('error', fail));
    const told = new Promise<string>((done) =>
      socket.on('message', (frame: Buffer) => frame.includes('over HTTPS') && done(frame.toString())),
    );
    socket.send(JSON.stringify({ type: 'subscribe', events: ['decided'] }));
    const proposed = await concordatIn(
      { NODE_EXTRA_CA_CERTS: swarm.authority },
      ...['proposal', 'submit', '"over HTTPS"', '--wait', '--unverified', '--server', swarm.urlOf('node-0')],
    );
    expect(proposed).toMatchObject({ exitCode: 0, body: { status: 'decided' } });
    expect(await told).toContain('decided');
    socket.terminate();
    expect((await swarm.ask('node-0', '/')).text).toContain('<!doctype html>');
  });

  it('enrols and removes an approver from the provisioned directory', async () => {
    const members = ['node-0', 'node-1', 'node-2', 'node-3'].flatMap((node) => [
      '--member',
      `${node}=${swarm.urlOf(node)}`,
    ]);
    const flags = ['--dir', swarm.provisioned.folder, ...members];
    const invited = await concordatIn(
      {},
      'client',
      'invite',
      'node-1/alice',
      '--url=https://approve.example.com',
      ...flags,
    );
    expect(invited).toMatchObject({ exitCode: 0, body: { client: 'node-1/alice' } });
    const device = new ApproverDevice('node-1', String(invited.body['link']), async (path, body, bearer) => {
      const headers = { authorization: `Bearer ${bearer}`, 'content-type': 'application/json' };
      const { text } = await swarm.ask('node-1', `/api/v1/${path}`, {
        method: 'POST',
        headers,
        body: JSON.stringify(body),
      });
      return JSON.parse(text) as unknown;
    });
    expect(await (await device.enrol()).tickets()).toEqual([]);
    const removed = await concordatIn({}, 'client', 'remove-person', 'node-1/alice', ...flags);
    expect(removed).toMatchObject({ exitCode: 0, body: { revoked: ['node-1/alice'], invitations_withdrawn: true } });
  });

  it.each(['http:', 'ws:'])('resets a connection without TLS: %s', async (protocol) => {
    const address = swarm.urlOf('node-0').replace('https:', protocol);
    const said = await new Promise<unknown>((done) => {
      if (protocol === 'ws:')
        new WebSocket(`${address}/ws/watcher`).once('open', () => done('open')).once('error', done);
      else get(`${address}/livez`, (answer) => done(answer.statusCode)).once('error', done);
    });
    expect(said).toMatchObject({ code: 'ECONNRESET' });
  });

  it('serves an authenticated client and the CLI over NATS', async () => {
    const { provisioned: locked } = swarm;
    const genesis: unknown = JSON.parse(readFileSync(locked.file('client', 'genesis.json'), 'utf8'));
    const brokerFiles = { nkeyFile: locked.file('client', 'nats.nk'), caFile: swarm.authority };
    const client = await connect({ servers: locked.natsUrl, genesis, brokerFiles });
    expect((await client.decide({ over: 'NATS' })).value).toEqual({ over: 'NATS' });
    await client.close();
    const files = ['--nkey', brokerFiles.nkeyFile, '--nats-ca', brokerFiles.caFile];
    const asked = ['lab', 'req', `bft.${SWARM}.api.cluster.status`, '{}', '--nats', locked.natsUrl, ...files];
    await until('all four are healthy', async () => {
      const { exitCode, body } = await concordatIn({}, ...asked);
      return exitCode === 0 && body['total_nodes'] === 4 && body['healthy_nodes'] === 4 ? true : undefined;
    });
  });

  it('stores decisions and security events in NATS JetStream without any permission error', async () => {
    const operator = await swarm.provisioned.connect('operator');
    const { streams } = await operator.connection.jetstreamManager();
    for (const name of [`decisions_${SWARM}`, `security_${SWARM}`])
      await until(`${name} holds something`, async () => (await streams.info(name)).state.messages > 0);
    await operator.close();
    for (const running of swarm.processes)
      expect([running.name, running.log().match(/.*permission.*/gi)]).toEqual([running.name, null]);
  });
});
