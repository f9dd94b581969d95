import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect, type SwarmClient } from '@concordat/client';
import { createKeyFile, nativeHash } from '@concordat/crypto';
import { clientId } from '@concordat/protocol';
import { enrolmentCode } from '@concordat/shared-state';
import { seededSigner, SoftwarePasskey } from '@concordat/shared-state/testing';
import { LocalUp } from './testing/local-up';
import { type Ended, Shell } from './testing/shell';

const PENDING = 6;
const ORIGIN = 'https://approve.example.com';
const SHOWN = `node-0/alice [passkey at ${ORIGIN}]`;
const lost = new SoftwarePasskey('node-0', ORIGIN, seededSigner('lost'));
const phone = new SoftwarePasskey('node-0', ORIGIN, seededSigner('phone'));
let up: LocalUp;
let party: SwarmClient;
let ticket: number;

const at = (name: string): string => join(up.folder, `${name}.json`);
const run = (line: string, ...more: string[]): Promise<Ended> =>
  new Shell([...line.split(' '), ...more, '--swarm', up.folder], { HOME: up.folder }).finish();
const fetched = async (path: string): Promise<unknown> => (await fetch(`${up.urlOf('node-0')}/api/v1/${path}`)).json();

/** Runs the same command as both operators. Returns what the command line and the live page show in between. */
async function byBoth(line: string): Promise<{ readonly listed: string; readonly page: unknown }> {
  expect(await run(line)).toMatchObject({ exitCode: PENDING });
  const shown = { listed: (await run('operator change list')).out, page: await fetched('page/changes') };
  expect(await run(line, '--operator-key', at('operator-2'))).toMatchObject({ exitCode: 0, err: '' });
  return shown;
}

beforeAll(async () => {
  up = await LocalUp.start('--nodes', '1', '--no-guards', '--operators', '2', '--operator-threshold', '2');
  const genesis: unknown = JSON.parse(readFileSync(at('genesis'), 'utf8'));
  party = await connect({ servers: up.urlOf('node-0'), genesis, keyFile: at('node-0/key') });
});
afterAll(async () => {
  await party.close();
  await up.stop();
});

describe('two operators', () => {
  it('each enter the code of a passkey, and see its origin in the pending change', async () => {
    await party.clients.admit(lost.admission('alice'));
    const code = enrolmentCode(lost.id);
    const shown = await byBoth(
      `ticket policy set pay --requester anybody --executor ${party.tickets.id!} --approver node-0/alice:${code}`,
    );
    expect(shown.listed).toContain(`adds the approver ${SHOWN}`);
    expect(shown.page).toMatchObject({ names: { [lost.id]: SHOWN } });
    expect(JSON.stringify(shown)).not.toContain(code);
    ticket = (await party.tickets.request({ kind: 'pay', key: 'a', arguments: {} })).id;
  });

  it('replace a lost passkey by one with the same name, while a ticket waits', async () => {
    await party.clients.revoke(lost.id);
    await party.clients.admit(phone.admission('alice'));
    const line = `ticket policy update pay --add-key node-0/alice=node-0/alice:${enrolmentCode(phone.id)}`;
    expect(await run(line, '--out', at('offline'))).toMatchObject({ exitCode: 0 });
    expect(readFileSync(at('offline'), 'utf8')).toContain(phone.id);
    const { listed } = await byBoth(line);
    expect(listed).toContain(`removes the key ${lost.id} (revoked`);
    expect(listed).toContain(`adds the key ${SHOWN} to the approver`);
    expect((await run(`ticket show ${ticket}`)).out).toMatch(/waiting for +node-0\/alice\n/);
  });

  it('add a key file, which finds the waiting ticket and appears in its receipt', async () => {
    const key = clientId(nativeHash, createKeyFile(at('laptop'), 'ed25519').publicKey);
    await byBoth(`ticket policy update pay --add-key node-0/alice=${key}`);
    expect(JSON.parse((await run('client close --dry-run --json')).out)).toMatchObject({ unadmitted: [{ id: key }] });
    expect(await fetched(`page/tickets?party=${key}`)).toMatchObject({
      asked: { tickets: [{ id: ticket, awaited: [{ id: lost.id, keys: [phone.id, key] }] }] },
    });
    expect((await run('ticket watch --mine --count 1 --key', at('laptop'))).out).toContain(`\t${ticket}\tasked`);
    expect((await run(`ticket vote ${ticket} approve --key`, at('laptop'))).out).toContain('is granted');
    await run(`ticket receipt ${ticket} --out`, at('receipt'));
    expect((await run('verify', at('receipt'))).out).toMatch(new RegExp(`is valid[^]*${key} approves`));
  });
});
