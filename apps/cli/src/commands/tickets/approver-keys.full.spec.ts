import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Approver } from '@concordat/client';
import { enrolmentCode } from '@concordat/shared-state';
import { seededSigner, SoftwarePasskey } from '@concordat/shared-state/testing';
import { EXIT } from '@concordat/tooling';
import { LoneMember, partyId, temporaryFolder } from '@concordat/tooling/testing';
import { toCliError, withRead, withSwarm, withWrite } from '../../state/connection';
import { run } from '../../testing/captured';

jest.mock('../../state/connection', () => ({
  ...jest.requireActual<object>('../../state/connection'),
  withRead: jest.fn(),
  withSwarm: jest.fn(),
  withWrite: jest.fn(),
}));

const ORIGIN = 'https://approve.example.com';
const SET = `ticket policy set pay --requester anybody --executor ${partyId('e')}`;
const UPDATE = 'ticket policy update pay';
const folder = temporaryFolder();
let member: LoneMember;
let alice: Enrolled;

interface Enrolled {
  readonly id: string;
  /** The name with the code. */
  readonly text: string;
}

function enrol(name: string, seed = name, origin = ORIGIN): Enrolled {
  const passkey = new SoftwarePasskey('n0', origin, seededSigner(seed));
  member.order(passkey.admission(name));
  return { id: passkey.id, text: `n0/${name}:${enrolmentCode(passkey.id)}` };
}

const cli = (line: string): ReturnType<typeof run> => run(line.split(' '), { HOME: folder.path });
const approvers = (): readonly Approver[] | undefined => member.state.tickets.policies.get('pay')?.approvers;

async function succeeds(line: string): Promise<string> {
  const ended = await cli(line);
  expect(ended).toMatchObject({ exitCode: EXIT.done, err: '' });
  return ended.out;
}

async function fails(line: string, message: string): Promise<string> {
  const before = approvers();
  const { exitCode, err } = await cli(line);
  expect(err).toContain(message);
  expect(exitCode).not.toBe(EXIT.done);
  expect(approvers()).toEqual(before);
  return err;
}

beforeEach(async () => {
  member = new LoneMember();
  for (const connect of [withRead, withSwarm, withWrite])
    jest.mocked(connect).mockImplementation((_options, _session, use) =>
      use(member.operator).catch((thrown: unknown) => {
        throw toCliError(thrown);
      }),
    );
  alice = enrol('alice');
  await succeeds(`${SET} --approver Alice=${alice.text}`);
});
afterAll(folder.remove);

describe('a passkey that is new to a policy', () => {
  it('needs its code, which no error reveals', async () => {
    const bob = enrol('bob');
    for (const start of [`${SET} --approver `, `${UPDATE} --add-approver `, `${UPDATE} --add-key Alice=`]) {
      const missing = await fails(`${start}n0/bob`, 'write n0/bob:CODE');
      const wrong = await fails(`${start}n0/bob:${enrolmentCode(alice.id)}`, 'the code does not match');
      await fails(`${start}n0/bob:`, 'the code does not match');
      expect(`${missing}${wrong}`).not.toContain(enrolmentCode(bob.id));
    }
    expect(await succeeds(`${UPDATE} --add-approver ${bob.text.toLowerCase()}`)).not.toContain(enrolmentCode(bob.id));
    await succeeds(`${SET} --approver Alice=n0/alice --approver n0/bob`);
  });

  it('is not confused with a key file that has its name', async () => {
    const { id } = await member.admit('bob');
    await fails(`${UPDATE} --add-approver n0/bob:${enrolmentCode(id)}`, 'is not a passkey');
  });

  it('needs its code in a policy file too', async () => {
    const bob = enrol('bob');
    const fileWith = (key: string): string => {
      const file = join(folder.path, 'pay.json');
      const policy = member.state.tickets.policies.get('pay');
      writeFileSync(file, JSON.stringify({ ...policy, approvers: [{ id: 'n0/bob', keys: [key, partyId('k')] }] }));
      return `ticket policy set ${file}`;
    };
    await fails(fileWith('n0/bob'), 'write n0/bob:CODE');
    await succeeds(fileWith(bob.text));
    expect(approvers()).toEqual([{ id: bob.id, keys: [bob.id, partyId('k')] }]);
  });

  it('cannot request or execute', async () => {
    await fails(`${UPDATE} --add-executor n0/alice`, 'cannot be an executor');
    await fails(`${UPDATE} --remove-requester anybody --add-requester ${alice.id}`, 'cannot be a requester');
  });

  it("is refused if it has another approver's public key under another id", async () => {
    await fails(`${UPDATE} --add-approver ${enrol('bob', 'alice', 'https://other.example').text}`, 'two approvers');
  });

  it("causes one warning if it looks like an approver's second key", async () => {
    const { err } = await cli(`${UPDATE} --add-approver ${enrol('alice-2').text}`);
    expect(err).toContain('--add-key n0/alice=n0/alice-2:CODE');
    await succeeds(`${UPDATE} --rule 1`);
    await succeeds(`${UPDATE} --remove-approver n0/alice-2 --add-key Alice=n0/alice-2`);
    expect(approvers()).toHaveLength(1);
  });
});

describe("an approver's keys", () => {
  it.each([
    ['alice-2', false, ' --remove-key n0/alice'],
    ['alice-2', true, ' --remove-key n0/alice'],
    ['alice', true, ' --remove-key n0/alice'],
    ['alice', true, ''],
  ])('are replaced by %s (old key revoked: %s)%s', async (name, isRevoked, removal) => {
    const ticket = await member.client().tickets.request({ kind: 'pay', key: 'a', arguments: {} });
    if (isRevoked) await member.operator.clients.revoke(alice.id);
    const phone = enrol(name, 'new phone');
    const shown = await succeeds(`${UPDATE} --add-key n0/alice=${phone.text}${removal}`);
    expect(shown).toContain(`Alice (n0/${name} [passkey at ${ORIGIN}]), weight 1\n`);
    expect(await succeeds(`ticket show ${ticket.id}`)).toContain(`waiting for     Alice (n0/${name})\n`);
    expect(await succeeds(`ticket list --client n0/${name}`)).toContain('asked');
    expect(approvers()).toEqual([{ id: alice.id, name: 'Alice', keys: [phone.id] }]);
  });

  it('keep their approver, and do not regain a removed key, when the policy is set or relabelled', async () => {
    const phone = enrol('phone');
    await succeeds(`${SET} --approver Alice=${phone.text},n0/alice`);
    expect((await cli(`${SET} --approver Alice=n0/phone`)).err).toContain('also removes the key n0/alice from');
    await succeeds(`${UPDATE} --add-approver Al=${alice.id}`);
    expect(approvers()).toEqual([{ id: alice.id, name: 'Al', keys: [phone.id] }]);
    await succeeds(`${UPDATE} --remove-approver n0/phone --rule 0`);
    expect(approvers()).toEqual([]);
  });

  it('are at most eight, and a removal makes room', async () => {
    await succeeds(`${UPDATE} --add-key Alice=${['1', '2', '3', '4', '5', '6', '7'].map(partyId).join()}`);
    await fails(`${UPDATE} --add-key Alice=${partyId('9')}`, 'at most 8');
    await succeeds(`${UPDATE} --add-key Alice=${partyId('9')} --remove-key ${partyId('1')}`);
  });

  it('do not change after an ambiguous or impossible request', async () => {
    await succeeds(`${UPDATE} --add-approver Alice=${partyId('b')}`);
    await fails(`${UPDATE} --add-key Alice=${partyId('k')}`, 'matches several approvers');
    await fails(`${UPDATE} --add-key Carol=${partyId('k')}`, 'has no approver Carol');
    await fails(`${UPDATE} --add-key ${partyId('k')}`, 'needs an approver and a key');
    await fails(`${UPDATE} --add-key n0/alice=${partyId('b')}`, partyId('b'));
    await fails(`${UPDATE} --add-key n0/alice=${alice.text} --remove-key n0/alice`, 'both added and removed');
    await fails(`${UPDATE} --remove-key n0/bob`, 'has no key n0/bob');
    await fails(`${UPDATE} --remove-key n0/alice`, 'without a key');
  });

  it('are shown with their origins, and without their codes', async () => {
    for (const line of ['client list', 'client show n0/alice', 'client list --json', 'ticket policy show pay']) {
      const shown = await succeeds(line);
      expect(shown).toContain(ORIGIN);
      expect(shown).not.toContain(enrolmentCode(alice.id));
    }
  });

  it('all get the tickets that wait for that approver, also in a running watch', async () => {
    const { id } = await member.client().tickets.request({ kind: 'pay', key: 'a', arguments: {} });
    const watched = cli('ticket watch --mine --kind pay --count 1');
    expect(await succeeds('ticket list --mine')).toContain('no tickets');
    await succeeds(`${UPDATE} --add-key Alice=${member.operator.tickets.id!}`);
    expect((await watched).out).toContain(`ticket\t${id}\tasked`);
    expect(await succeeds('ticket list --mine')).toMatch(/asked.* you /);
    expect(await succeeds(`ticket vote ${id} approve`)).toContain(`Alice (${member.operator.tickets.id!}) approves`);
  });
});
