import { writeFileSync } from 'node:fs';
import { DAY_MS } from '@concordat/protocol';
import { until } from '@concordat/until';
import { EmptyFolder } from '../installed/empty-folder';
import { Party } from '../installed/party';
import { useBuiltCommand } from './testing/built-command';

const IN_THE_PAST = 'NODE_OPTIONS="--require ./past.cjs"';

jest.setTimeout(300_000);
const shell = new EmptyFolder();
const parties: Party[] = [];

beforeAll(() => useBuiltCommand(shell));
afterEach(() => Promise.all(parties.splice(0).map((party) => party.stop())));
afterAll(() => EmptyFolder.removeAll());

async function withAllPublicFiles(line: string): Promise<void> {
  for (const party of parties) for (const other of parties) if (other !== party) party.receive(other);
  for (const party of parties) await party.run(`${line} *.party.json`);
}

it('parties that start with expired authorities decide after a renewal, which restarts no service', async () => {
  for (const name of ['alpha', 'beta']) {
    const party = await Party.create(shell, name);
    parties.push(party);
    writeFileSync(party.file('past.cjs'), `const { now } = Date; Date.now = () => now() - ${3_651 * DAY_MS};`);
    await party.init(`${IN_THE_PAST} concordat party init name --host host --no-guards`);
  }
  await withAllPublicFiles(`${IN_THE_PAST} concordat party found --swarm prod`);
  for (const party of parties) {
    // The member has read its certificate when the broker logs the failed handshake of a client.
    await party.logs(/cid:\d+ - TLS handshake error/, () => party.start('concordat run'));
    await party.run('concordat party renew');
  }
  await withAllPublicFiles('concordat party trust');
  for (const party of parties) {
    await until('a write', async () => !('error' in (await party.call('state/put', { key: 'k', value: 'v' }))));
    expect(party.log.match(/^restarting .*/gm)).toBeNull();
  }
});
