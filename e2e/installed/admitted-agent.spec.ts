import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '@concordat/until';
import { exampleOf } from './approval-project';
import { EmptyFolder, ROOT } from './empty-folder';
import { guide, Party } from './party';

const PENDING = 6;
const LOCK_BUSY = 75;
const NAMES = ['alpha', 'beta', 'gamma', 'delta'];
const TTL_MS = 20_000;
const PATIENT = '--timeout 60s';
/** Holds a lock until the file `release` exists. */
const HOLDER = `
import { existsSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { connect } from '@concordat/client';

const swarm = await connect();
const lock = await swarm.state.lock('deploy', { ttlMs: ${TTL_MS} });
console.log('locked');
while (!existsSync('release')) await setTimeout(100);
console.log('lost:', lock.signal.aborted);
await lock.release();
await swarm.close();
`;

let installed: EmptyFolder;
const parties: Party[] = [];
let alpha: Party, beta: Party, gamma: Party, delta: Party;
/** Shells that have nothing but the context from `client grant`. */
let payer: Party, deployer: Party;

async function shell(name: string): Promise<Party> {
  const party = await Party.create(installed, name);
  parties.push(party);
  return party;
}

const healthy = (founders: readonly Party[]): Promise<unknown> =>
  until('all members are healthy', async () => {
    for (const party of founders) expect(await party.call('health')).toMatchObject({ status: 'healthy' });
    return true;
  });

/** Founds a swarm of four parties in the directories NAME + `suffix`. Only the first party runs a memory logger. */
async function found(suffix: string, options = ''): Promise<Party[]> {
  const [init = '', build = '', run = ''] = ['1. Create your keys', '2. Build the genesis', '3. Run'].flatMap(guide);
  const founders: Party[] = [];
  for (const name of NAMES) founders.push(await Party.create(installed, name, name + suffix));
  parties.push(...founders);
  await Promise.all(founders.map((party, at) => party.init(init, at === 0 ? '--guards memory-logger' : '--no-guards')));
  for (const party of founders) for (const other of founders) if (other !== party) party.receive(other);
  await Promise.all(founders.map((party) => party.run(`${build} ${options}`)));
  for (const party of founders) party.start(run);
  await healthy(founders);
  return founders;
}

/** Runs a line as three of the four operators. */
async function byMajority(line: string): Promise<void> {
  for (const party of [beta, gamma]) expect(await party.attempt(line)).toMatchObject({ exitCode: PENDING });
  await delta.run(line);
}

async function admit(name: string, options = ''): Promise<Party> {
  await alpha.run(`concordat client grant ${name} --out ../${name} ${options}`);
  return shell(name);
}

beforeAll(async () => {
  installed = await EmptyFolder.withPackages();
  [alpha, beta, gamma, delta] = (await found('')) as [Party, Party, Party, Party];
  payer = await admit('payer', '--role restricted');
  deployer = await admit('deployer');
});
afterAll(async () => {
  await Promise.all(parties.map((party) => party.stop()));
  EmptyFolder.removeAll();
});

describe('in a swarm of four parties', () => {
  it("a restricted agent runs the README's program with only CONCORDAT_CONTEXT, once its policy exists", async () => {
    writeFileSync(payer.file('pay.mjs'), exampleOf('README.md', 'js'));
    const { err } = await payer.attempt('node pay.mjs');
    expect(err).toContain('NO_POLICY');
    const [command = ''] = /concordat ticket policy set pay [^`]+/.exec(err) ?? [];
    const { id } = JSON.parse(await beta.run('concordat state id --json')) as { id: string };
    await byMajority(`${command.replace('APPROVER_ID', id)} ${PATIENT}`);
    payer.start('node pay.mjs');
    const vote = await until('the vote command', () => /concordat ticket vote \d+ [^`]+/.exec(payer.log)?.[0]);
    await beta.run(`${vote} ${PATIENT}`);
    await until('the payment', () => payer.log.includes('paid invoice 17'));
  });

  it("`log verify` compares a party's audit log with the heads that the other parties have witnessed", async () => {
    await until('a witnessed log', async () => {
      expect(await alpha.run('concordat audit log verify')).toContain(
        'it matches the log head that the members witnessed',
      );
      return true;
    });
  });

  it("`decide` succeeds while the agent's own party is suspended", async () => {
    alpha.signal('SIGSTOP');
    const deciding = deployer.run(`concordat decide 1 ${PATIENT}`).finally(() => alpha.signal('SIGCONT'));
    expect(await deciding).toContain('decided');
    await healthy([alpha, beta, gamma, delta]);
  });

  it('an agent keeps its lock while its own party is killed', async () => {
    writeFileSync(deployer.file('hold.mjs'), HOLDER);
    await deployer.logs(/locked/, () => deployer.start('node hold.mjs'));
    alpha.signal('SIGKILL');
    const rival = `concordat lock deploy --wait ${2 * TTL_MS}ms ${PATIENT} -- true`;
    expect(await beta.attempt(rival)).toMatchObject({ exitCode: LOCK_BUSY });
    await deployer.logs(/lost: /, () => writeFileSync(deployer.file('release'), ''));
    expect(deployer.log).toBe('locked\nlost: false\n');
    await beta.run(rival);
  });

  it("the commands of the killed party's agents use the other members", async () => {
    expect(await deployer.run('concordat status')).toContain('3 of 4 healthy');
    expect(await deployer.run('concordat decide 1 --cert c.json', 'concordat verify c.json')).toContain('decided');
    expect(await payer.run(`concordat ticket list --state done ${PATIENT}`)).toContain('pay');
    expect((await payer.attempt('concordat proposal history')).err).toContain('restricted');
  });

  it('an agent moves to a successor with one command, and does not pay again', async () => {
    await beta.run(
      'concordat operator snapshot save ../last.snapshot',
      'concordat audit epochs --out ../payer/epochs.json',
    );
    await Promise.all(parties.map((party) => party.stop()));
    const successors = await found('-2', `--from-snapshot ../last.snapshot --stopped-at ${new Date().toISOString()}`);
    await byMajority(
      'concordat operator sign-succession --snapshot ../last.snapshot --epochs ../payer/epochs.json ' +
        '--successor ../alpha-2/genesis.json --out ../payer/succession.json',
    );
    for (const party of successors) payer.receive(party);
    await payer.run(
      /concordat context follow .*/.exec(readFileSync(join(ROOT, 'docs/operating/disaster.md'), 'utf8'))![0],
    );
    writeFileSync(payer.file('pay.mjs'), payer.read('pay.mjs').replace('paid invoice', 'paid twice'));
    expect(await payer.run('node pay.mjs')).toBe('paid invoice 17\n');
  });
});
