import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { enrolmentCode } from '@concordat/shared-state';
import { until } from '@concordat/until';
import { EmptyFolder, ROOT } from '../installed/empty-folder';
import { Party } from '../installed/party';
import { ApproverDevice } from './testing/approver-device';
import { useBuiltCommand } from './testing/built-command';

const GUIDE = readFileSync(join(ROOT, 'docs/approvers.md'), 'utf8').replaceAll('\\\n', '').split('\n');
const AS_PAYER = '--context payer/context.json';
const AGENT = `
import pathlib, sys
from concordat_client import Swarm
Swarm(context="payer/context.json").tickets.await_approval(
    "pay", "python", {"cents": 70000}, wait=int(sys.argv[1]), on_waiting=lambda _: pathlib.Path("waits").touch()
)`;
const PYTHON = `PYTHONPATH='${join(ROOT, 'clients/python')}' python3 agent.py`;

jest.setTimeout(300_000);
const shell = new EmptyFolder();
let parties: Party[];
let alpha: Party;
let phone: ApproverDevice;
let laptop: ApproverDevice;
let namesake: ApproverDevice;

/** Returns the first command of the guide that starts with these words. */
const fromGuide = (words: string): string =>
  GUIDE.find((line) => line.startsWith(`concordat ${words}`))!
    .replaceAll('node-0', 'alpha')
    .replace('CODE', () => enrolmentCode(phone.passkey.id));

async function invite(name: string): Promise<ApproverDevice> {
  const text = await alpha.run(`concordat client invite ${name} --url https://approve.example.com`);
  return new ApproverDevice('alpha', /https:\S+/.exec(text)![0], (...call) => alpha.call(...call));
}

/** Lets three operators run all lines in turn, and returns the exit codes. */
async function byOperators(...lines: readonly string[]): Promise<unknown[]> {
  const codes: unknown[] = [];
  for (const party of parties.slice(0, 3)) for (const line of lines) codes.push((await party.attempt(line)).exitCode);
  return codes;
}

async function expectEnd(line: string, exitCode: number, ...texts: readonly string[]): Promise<void> {
  const ended = await alpha.attempt(line);
  for (const text of texts) expect(ended.out + ended.err).toContain(text);
  expect(ended).toMatchObject({ exitCode });
}

beforeAll(async () => {
  useBuiltCommand(shell);
  parties = await Party.found(shell, '--operator-threshold 3');
  alpha = parties[0]!;
  await alpha.run(fromGuide('client grant'));
  writeFileSync(alpha.file('agent.py'), AGENT);
  phone = await (await invite('alice')).enrol();
  namesake = await (await invite('alice-2')).enrol();
  laptop = await (await invite('alice')).enrol();
});
afterAll(async () => {
  await Promise.all(parties.map((party) => party.stop()));
  EmptyFolder.removeAll();
});

describe('three of four operators', () => {
  it("apply the guide's commands when each runs both of them", async () => {
    expect(await byOperators(fromGuide('ticket budget set'), fromGuide('ticket policy set'))).toEqual([
      6, 6, 6, 6, 0, 0,
    ]);
    expect(
      await byOperators(fromGuide('ticket policy update').replace(/alpha\/alice-2\S+/, laptop.passkey.id)),
    ).toEqual([6, 6, 0]);
  });

  it.each(['set note --approver beta/admin', 'update pay --add-executor me'])(
    'start only one change with `policy %s`',
    async (words) => {
      const line = `concordat ticket policy ${words}`;
      expect(await byOperators(line)).toEqual([6, 1, 1]);
      await expectEnd(line, 6);
      const [advice] = /concordat operator change approve \w+/.exec((await parties[1]!.attempt(line)).err)!;
      expect(await byOperators(advice)).toEqual([6, 6, 0]);
    },
  );

  it('learn at the first approval that a change cannot succeed', async () => {
    await expectEnd('concordat ticket policy update pay --remove-approver alpha/alice', 2, 'add another one');
    await expectEnd('concordat ticket policy update pay --budget absent', 2, 'absent');
    await expectEnd('concordat client free alpha/payer', 1, 'revoke');
    expect(JSON.parse(await alpha.run('concordat operator change list --json'))).toMatchObject({ changes: [] });
  });
});

describe('a party', () => {
  it.each([
    ['remove-person alcie', 'no recorded invitation'],
    ['uninvite alcie', 'no recorded invitation'],
    ['remove-person alice-3', 'is a device of alpha/alice'],
    ['invite alice-3 --url https://approve.example.com', 'is a device of alpha/alice'],
    ['remove-person admin', 'own client'],
  ])('cannot %s', (words, message) => expectEnd(`concordat client ${words}`, 2, message));

  it('withdraws an invitation beyond a restart, and can invite the person again', async () => {
    const withdrawn = await invite('bob');
    await alpha.run('concordat client uninvite bob');
    await alpha.stop();
    alpha.start('concordat run');
    const second = await invite('bob');
    await expect(withdrawn.enrol()).rejects.toThrow('INVITATION_WITHDRAWN');
    await second.enrol();
  });

  it('revokes one key, and learns which can still vote', async () => {
    await expectEnd('concordat party revoke alice', 0, 'can still vote with alpha/alice-3.');
    await laptop.signIn();
  });

  it('removes a person, which operators and waiting agents learn', async () => {
    const tablet = await (await invite('alice')).enrol();
    const unused = await invite('alice');
    const ticket = (await alpha.run(fromGuide('ticket request'))).trim();
    const waiting = [`concordat ticket wait ${ticket} --wait 2m ${AS_PAYER}`, `${PYTHON} 120`].map((line) =>
      alpha.attempt(line),
    );
    await until('the agent waits', () => existsSync(alpha.file('waits')));
    const unmet = 'pay can no longer be satisfied for costs above 50.00 EUR';
    await expectEnd(fromGuide('client remove-person'), 0, 'Revoked alpha/alice, alpha/alice-3.', unmet, `, ${ticket}.`);
    for (const device of [laptop, tablet]) await expect(device.signIn()).rejects.toThrow('ACCESS_ENDED');
    await expect(unused.enrol()).rejects.toThrow('INVITATION_WITHDRAWN');
    await expect(laptop.enrol()).rejects.toThrow('INVITATION_USED');
    await namesake.signIn();
    for (const { err } of await Promise.all(waiting)) expect(err).toContain('too few of its approvers');
    await expectEnd(`concordat ticket show ${ticket}`, 0, 'too few of its approvers');
    for (const words of ['list', 'show pay']) await expectEnd(`concordat ticket policy ${words}`, 0, unmet);
    await until('the problem is reported', async () =>
      (await parties[1]!.run('concordat status')).includes('no longer be satisfied'),
    );
    await expectEnd(fromGuide('client remove-person'), 0, 'no key left');
  });

  it('lets an agent continue after the operators add another approver', async () => {
    await byOperators(`concordat ticket policy update pay --add-approver=${namesake.passkey.id},beta/admin`);
    await expectEnd(`${PYTHON} 0`, 1, 'is waiting for approval');
    expect(await namesake.tickets()).toMatchObject([{ key: 'python', state: 'asked' }]);
  });

  it("is told that another party's key still casts a removed person's vote", () =>
    expectEnd('concordat client remove-person alice-2', 1, 'beta/admin can still cast the vote'));

  it('ends all devices locally without a quorum', async () => {
    const second = await (await invite('bob')).enrol();
    await Promise.all(parties.slice(2).map((party) => party.stop()));
    await expectEnd('concordat party revoke bob --timeout 3s', 6, 'can still vote with alpha/bob-2.');
    await expectEnd('concordat client remove-person bob --timeout 3s', 3, 'repeat this command');
    await expect(second.signIn()).rejects.toThrow('ACCESS_ENDED');
  });
});
