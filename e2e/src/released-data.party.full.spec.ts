import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type LogEntry, ticketNoteIn } from '@concordat/audit-log';
import { connect } from '@concordat/client';
import { until } from '@concordat/until';
import { EmptyFolder } from '../installed/empty-folder';
import { Party } from '../installed/party';
import { testAuditedTickets } from './testing/audited-tickets';
import { useBuiltCommand } from './testing/built-command';
import { freePort, freePortRange } from './testing/free-port';
import { copyRecorded, folderOf, recordingsWith } from './testing/recordings';

/** The files with ports that `party renew` does not rewrite. */
const CONTEXTS = ['.config/concordat/contexts/prod.json', 'agent/context.json', 'payer/context.json'];

type Ports = Record<'http_port' | 'nats_port' | 'guards_port', number>;

/** Moves the party to free ports, and changes nothing else in its settings and contexts. */
async function replacePorts(home: Party): Promise<void> {
  const recorded = JSON.parse(home.read('alpha/party.json')) as Ports;
  const free: Ports = { http_port: await freePort(), nats_port: await freePort(), guards_port: await freePortRange(4) };
  writeFileSync(home.file('alpha/party.json'), JSON.stringify({ ...recorded, ...free }));
  const moved = (port: number): number => {
    if (port === recorded.http_port) return free.http_port;
    return port === recorded.nats_port ? free.nats_port : free.guards_port + port - recorded.guards_port;
  };
  for (const name of CONTEXTS) {
    const text = home.read(name).replace(/(?<=127\.0\.0\.1:)\d+/g, (port) => String(moved(Number(port))));
    writeFileSync(home.file(name), text);
  }
}

afterAll(() => EmptyFolder.removeAll());

// releases/record/party.mjs describes the recorded data.
describe.each(recordingsWith('home'))('the party directory of release $release with $engine', (recording) => {
  let home: Party;

  /** Runs a command with the recorded current context, unless it names another one. */
  const outputOf = (command: string): Promise<string> =>
    home.run('unset CONCORDAT_CONTEXT XDG_CONFIG_HOME', `concordat ${command} --json`);
  const concordat = async (command: string): Promise<unknown> => JSON.parse(await outputOf(command)) as unknown;

  async function readWithToken(): Promise<unknown> {
    const { servers } = JSON.parse(home.read('agent/context.json')) as { servers: string[] };
    const client = await connect({
      servers,
      unverified: true,
      token: home.read('agent/token').trim(),
      ca: home.read('agent/ca.pem'),
    });
    return client.state.get('done').finally(() => client.close());
  }

  beforeAll(async () => {
    const shell = new EmptyFolder();
    useBuiltCommand(shell);
    home = await Party.create(shell, 'home');
    copyRecorded(join(folderOf(recording), 'home'), home.file(''));
    await replacePorts(home);
    // This step of every upgrade also renews the TLS certificates, which expire two years after the recording.
    await concordat(`party renew --dir alpha --route-port ${await freePort()}`);
    home.start('concordat run --dir alpha');
    await until('the party decides', () => concordat('decide 1'));
  });
  afterAll(() => home.stop());

  it('serves the saved context, which reads the recorded key and signs as the operator', async () => {
    expect(await concordat('state get plan')).toMatchObject({ entry: { value: 'ready' } });
    await concordat('ticket budget set daily 100');
    expect(JSON.stringify(await concordat('ticket budget list'))).toContain('"daily"');
  });

  it("accepts a client's context, token and nkey until the party revokes the client", async () => {
    const withKey = 'state put done yes --context agent/';
    const withNkey = 'lab req bft.prod.api.cluster.status --context agent/';
    await concordat(withKey);
    expect(await readWithToken()).toMatchObject({ entry: { value: 'yes' } });
    expect(await outputOf(withNkey)).toContain('"alpha"');
    await concordat('party revoke agent --dir alpha');
    await expect(concordat(withKey)).rejects.toThrow(/NOT_ADMITTED|UNAUTHENTICATED|ACCESS_ENDED/);
    await expect(readWithToken()).rejects.toMatchObject({ code: 'UNAUTHENTICATED' });
    await expect(concordat(withNkey)).rejects.toThrow(/authoriz|credentials|nkey/i);
  });

  it("hides the recorded key from a restricted client's context", async () => {
    expect(await outputOf('state list')).toContain('"plan"');
    expect(await outputOf('state list --context payer/')).toBe('');
    await expect(concordat('state get plan --context payer/')).rejects.toThrow('NOT_PERMITTED');
  });

  it('lists, proves and verifies the archived entries of the audit log', async () => {
    const archived = JSON.parse(home.read('archive.json')) as LogEntry[];
    const ticket = archived.find(({ event }) => ticketNoteIn(event)?.about === 'ticket')!;
    expect(await until('the logger responds', () => concordat('audit log tail --archive'))).toMatchObject({
      entries: archived,
    });
    expect(await concordat(`audit log prove ${ticket.index}`)).toMatchObject({ entry: ticket });
    await concordat('audit log export log.json');
    expect(await concordat('audit log verify log.json')).toMatchObject({ holds: true, archived: archived.length });
  });

  if (existsSync(join(folderOf(recording), 'home/tickets.jsonl')))
    testAuditedTickets(() => ({
      folder: home.file(''),
      genesisFile: home.file('alpha/genesis.json'),
      approver: 'alpha/payer',
      // The ticket of the kind `pay` was open at the recording, and joins the list when it lapses.
      list: (...options) => concordat(`audit log tickets --kind ship ${options.map((each) => `'${each}'`).join(' ')}`),
    }));
});
