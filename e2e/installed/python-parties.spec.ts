import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '@concordat/until';
import { ensuredLangGraphPython } from '../src/testing/ensured';
import { EmptyFolder, packed } from './empty-folder';
import { guide, Party } from './party';

const [INIT = '', FOUND = '', RUN = ''] = ['1. Create your keys', '2. Build the genesis', '3. Run'].flatMap(guide);
const AS_AGENT = 'CONCORDAT_CONTEXT=./agent';

const parties: Party[] = [];
let alpha: Party;
let python: string;

async function step(name: string, party = alpha, variables = AS_AGENT): Promise<unknown> {
  return JSON.parse(await party.run(`${variables} ${python} '${join(__dirname, 'admitted-agent.py')}' ${name}`));
}

/** Runs a step of the agent, and calls `action` once the step has created the file `marker`. */
async function during(name: string, marker: string, action: () => unknown): Promise<unknown> {
  const acted = until(`the file ${marker}`, () => existsSync(alpha.file(marker))).then(action);
  return (await Promise.all([step(name), acted]))[0];
}

async function start(party: Party): Promise<void> {
  party.start(RUN);
  await until(`${party.name} is healthy`, async () => (await party.call('health'))['status'] === 'healthy');
}

beforeAll(async () => {
  const installed = await EmptyFolder.withPackages();
  python = `PYTHONPATH='${packed('concordat_client', '-py3-none-any.whl')}' '${ensuredLangGraphPython()}'`;
  for (const name of ['alpha', 'beta', 'gamma', 'delta']) parties.push(await Party.create(installed, name));
  alpha = parties[0]!;
  await Promise.all(parties.map((party) => party.init(INIT, '--no-guards')));
  for (const party of parties) for (const other of parties) if (other !== party) party.receive(other);
  await Promise.all(parties.map((party) => party.run(FOUND)));
  await Promise.all(parties.map(start));
  await alpha.run('concordat client grant agent --role restricted --quota keys=1');
  await parties[1]!.run('concordat client grant reviewer');
  for (const [at, code] of ['APPROVALS_PENDING', 'APPROVALS_PENDING', null].entries())
    expect(await step('operate', parties[at], '')).toEqual([code, code, code]);
});
afterAll(async () => {
  await Promise.all(parties.map((party) => party.stop()));
  EmptyFolder.removeAll();
});

describe('a restricted Python agent that has only CONCORDAT_CONTEXT, in a swarm of four parties', () => {
  it("runs protected functions and a LangGraph tool once, after the vote of another party's client", async () => {
    const results = ['paid 17', 'paid 17', 'paid -17', 'paid 18'];
    expect(await step('approvals')).toEqual({ results, ran: [17, -17, 18] });
  });

  it('reads and watches only its own keys and shared namespaces, and writes within its quota', async () => {
    expect(await step('keys')).toMatchObject({
      watched: ['shared', 'own'],
      listed: ['shared', 'own'],
      private: 'NOT_PERMITTED',
      proposal: 'FORBIDDEN',
      full: ['STATE_FULL', 'alpha/agent', 'keys'],
      quota: [1, 1],
      roles: { agent: 'restricted' },
    });
  });

  it('waits for a lock, and keeps it while its own party is killed', async () => {
    const held = during('hold', 'held', () => {
      alpha.signal('SIGKILL');
      writeFileSync(alpha.file('killed'), '');
    });
    expect(await held.finally(() => start(alpha))).toEqual({ lost: false, same_fence: true });
  });

  it('learns of its revocation in a waiting call and in each later call', async () => {
    const errors = await during('revoked', 'waiting', () => alpha.run('concordat party revoke agent'));
    const ofRead: unknown = expect.stringMatching(/^ACCESS_ENDED: .*revoked/);
    const ofWrite: unknown = expect.stringMatching(/^UNKNOWN_OUTCOME: .*ACCESS_ENDED: .*revoked/);
    // The waiting call can be reading its ticket, or requesting it again.
    expect(errors).toEqual([expect.stringMatching(/ACCESS_ENDED: .*revoked/), ofWrite, ofWrite, ofRead]);
  });
});
