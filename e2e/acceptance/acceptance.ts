import { statSync } from 'node:fs';
import { join } from 'node:path';
import { PROTOCOL_VERSION } from '@concordat/protocol';
import { until } from '@concordat/until';
import type { Browser } from 'playwright-core';
import { startBrowser } from '../browser/browser';
import { Phone } from '../browser/phone';
import { ROOT } from '../installed/empty-folder';
import { NEWEST_RELEASE, rootOf } from '../released/builds';
import type { Deployment } from './deployments/deployment';
import { guideAt } from './guide';
import { underLoad } from './load';
import { healthyMembers, processesOf, whileSuspended } from './members';
import type { Job } from './terminal';

// Each step continues where the previous one ended. A step in `dailyUse` runs on every deployment, new and upgraded.

const BROWSER_FLAGS = [
  '--host-resolver-rules=MAP approve.* 127.0.0.1',
  '--no-proxy-server',
  '--ignore-certificate-errors',
];
const KEYED_CALL = `call counter add '{"by":2}' order-1`;
const LOCK_TTL_MS = 20_000;

const startAgent = ({ terminal, inAgent }: Deployment, task: string): Job =>
  terminal.start(`${inAgent} node /app/agent.mjs ${task}`);
const runAgent = (deployment: Deployment, task: string): Promise<unknown> => startAgent(deployment, task).result();

/** Installs a release before the tests of a block, and removes it afterwards. */
export function installed(deployment: Deployment, root = (): string => ROOT): void {
  beforeAll(() => deployment.install(root()));
  afterAll(() => deployment.remove().finally(() => deployment.terminal.close()));
}

function dailyUse(deployment: Deployment): void {
  const { member, terminal, files } = deployment;
  const payer = `${member}/payer`;
  const json = async (line: string) =>
    JSON.parse(await deployment.operator(`${line} --json`)) as Record<string, unknown>;
  let browser: Browser | undefined;
  let phone: Phone;
  let origin: string;
  afterAll(() => browser?.close());

  it('admits a restricted agent, which runs without root on a read-only file system', async () => {
    await deployment.admitAgent();
    await deployment.operator('state put salaries secret');
    await deployment.change(`state namespace jobs/ --writer ${payer}`);
    expect(await runAgent(deployment, 'process')).toEqual({ isRoot: false, writeError: 'EROFS' });
    expect(await runAgent(deployment, 'put jobs/1 open')).toBeGreaterThan(0);
    expect(await runAgent(deployment, 'get salaries')).toMatchObject({ error: 'NOT_PERMITTED' });
    // This also verifies the certificate of each member for its address in the context.
    expect(await runAgent(deployment, 'anonymous')).toEqual(Array<number>(4).fill(deployment.anonymousStatus));
  });

  it('enrols an approver in a browser', async () => {
    const link = /\S+#invite=\S+/.exec(await deployment.inviteApprover())?.[0] ?? '';
    origin = new URL(link).origin;
    browser = await startBrowser(BROWSER_FLAGS);
    phone = await Phone.create(browser);
    await phone.open(link);
    await phone.tap('Create passkey');
    const people = `--requester ${payer} --executor ${payer} --approver ${member}/alice:${await phone.code()}`;
    await deployment.change('ticket budget set payments 500000 --window 24h');
    await deployment.change(
      `ticket policy set pay ${people} --budget payments --up-to 5000=0 --cost-from /cents --rule 1`,
    );
    expect(await deployment.operator('client list')).toContain(`${member}/alice`);
  });

  it('pays an invoice once, after her approval', async () => {
    const payment = startAgent(deployment, 'pay 17 129900');
    await phone.signInAt(`${origin}/approve#ticket=${await payment.prints(/"waiting":(\d+)/)}`);
    await phone.tap('Approve');
    await phone.sees('You approved this request');
    expect(await payment.result()).toEqual({ result: 'paid invoice 17', runs: 1 });
    expect(await runAgent(deployment, 'pay 17 129900')).toEqual({ result: 'paid invoice 17', runs: 0 });
    await phone.page.goto('about:blank');
  });

  it('deploys an application, and applies a repeated call once', async () => {
    terminal.write(`${files}/counter.mjs`, guideAt('docs/applications.md')('Deploy and call', 'js'));
    await deployment.change('app deploy counter counter.mjs --callers anybody');
    expect(await runAgent(deployment, KEYED_CALL)).toEqual({ result: 2 });
    expect(await runAgent(deployment, KEYED_CALL)).toEqual({ result: 2 });
  });

  it("replaces the agent's key, and does not pay the invoice again", async () => {
    await terminal.run(`cp -p ${files}/payer/key.json ${files}/old-key.json`);
    await deployment.replaceAgentKey();
    await expect(deployment.operator('state put jobs/1 stolen --key old-key.json')).rejects.toThrow('have replaced');
    expect(await runAgent(deployment, 'pay 17 129900')).toEqual({ result: 'paid invoice 17', runs: 0 });
    expect(await runAgent(deployment, 'payElsewhere 17 129900')).toEqual({ result: 'RESULT_UNAVAILABLE', runs: 0 });
    expect(await runAgent(deployment, 'pay 16 1999')).toEqual({ result: 'paid invoice 16', runs: 1 });
    expect(await runAgent(deployment, 'get jobs/1')).toEqual({ value: 'open' });
    expect(await runAgent(deployment, KEYED_CALL)).toEqual({ result: 2 });
    await until('the replacement in the audit log', async () =>
      (await deployment.operator('audit log tail --limit 100')).includes(`replace the key of ${payer} by the key`),
    );
  });

  it("keeps the agent's lock while its member is killed", async () => {
    const holder = startAgent(deployment, `hold jobs/lock ${LOCK_TTL_MS}`);
    await holder.prints(/fence/);
    const processes = processesOf(member);
    expect(processes).toHaveLength(1);
    for (const pid of processes) process.kill(pid, 'SIGKILL');
    expect(await runAgent(deployment, `compete jobs/lock ${1.5 * LOCK_TTL_MS}`)).toMatchObject({
      error: 'LOCK_TIMEOUT',
    });
    expect(await holder.result()).toMatchObject({ succeeded: true });
    await healthyMembers(deployment);
    await deployment.reconnect();
  });

  it('refuses a change that would cost the quorum while a member is suspended', async () => {
    const [rotated = '', suspended = ''] = (await healthyMembers(deployment))
      .map(({ node_id: name }) => name)
      .filter((name) => name !== member);
    const { epoch } = await json('status');
    await deployment.operator('setup key unknown-key.json');
    await whileSuspended(suspended, async () => {
      await expect(deployment.operator(`member rotate --node-id ${rotated} --key unknown-key.json`)).rejects.toThrow(
        `(${rotated} does not have the key that the member table would list; ${suspended} does not respond)`,
      );
      expect(await runAgent(deployment, 'put jobs/2 open')).toBeGreaterThan(0);
    });
    await healthyMembers(deployment);
    await deployment.reconnect();
    expect(await json('status')).toMatchObject({ epoch, next_epoch: null });
  });

  it("replaces the key of the agent's member, which then admits and revokes another client", async () => {
    const before = Number((await json('status'))['epoch']);
    await deployment.replaceMemberKey();
    expect(await healthyMembers(deployment)).toHaveLength(4);
    expect((await json('status'))['epoch']).toBeGreaterThan(before);
    expect(await runAgent(deployment, 'pay 17 129900')).toEqual({ result: 'paid invoice 17', runs: 0 });
    await deployment.operator('client grant visitor --role restricted');
    await deployment.operator('party revoke visitor');
    expect(await deployment.operator(`client show ${member}/visitor`)).toContain('revoked');
  });

  it('repeats a call over NATS, whose caller has other idempotency keys than the agent', async () => {
    const call = JSON.stringify({ app: 'counter', function: 'add', input: { by: 3 }, idempotency_key: 'order-1' });
    for (let count = 0; count < 2; count++)
      expect(await json(`lab req bft.${deployment.swarm}.api.state.app-call.${member} '${call}'`)).toMatchObject({
        output: 5,
      });
  });

  it('calls the swarm with the stock ClientProxy of NestJS', async () => {
    const args = `${deployment.swarm} ${await deployment.brokerAccess()}`;
    const printed = await terminal.run(`node '${join(__dirname, 'programs/client-proxy.mjs')}' ${args}`);
    expect(JSON.parse(printed)).toEqual({ status: 'decided', emitted: 'emitted', conflict: 'CONFLICT' });
  });

  it('rolls a bad deployment back, and restores the data that it has damaged', async () => {
    const total = `call counter add '{"by":0}'`;
    await deployment.operator('app export counter --out counter.jsonl');
    terminal.write(`${files}/counter.mjs`, "export const calls = { reset: (_, { store }) => store.put('n', -1) };");
    await deployment.change('app deploy counter counter.mjs');
    await runAgent(deployment, 'call counter reset {}');
    expect(await runAgent(deployment, total)).toMatchObject({ error: 'UNKNOWN_APP' });
    await deployment.change('app rollback counter');
    expect(await runAgent(deployment, total)).toEqual({ result: -1 });
    await deployment.change('app pause counter');
    await deployment.changeFromFile('app restore counter', 'counter.jsonl');
    expect(await runAgent(deployment, total)).toMatchObject({ error: 'HALTED' });
    await deployment.change('app resume counter');
    expect(await runAgent(deployment, KEYED_CALL)).toEqual({ result: 2 });
    expect(await runAgent(deployment, total)).toEqual({ result: 5 });
    await until('the rollback in the audit log', async () =>
      /roll the application counter back|"op":"rollback_app"/.test(
        await deployment.operator('audit log tail --limit 100'),
      ),
    );
  });

  it('removes the approver, whose passkey then cannot sign in', async () => {
    expect(await deployment.operator('client remove-person alice')).toContain(`${member}/alice`);
    expect(await deployment.operator(`client show ${member}/alice`)).toContain('revoked');
    await phone.signInAt(`${origin}/approve`);
    await phone.sees('This passkey no longer works');
    await phone.page.goto('about:blank');
    await until('the revocation in the audit log', async () =>
      (await deployment.operator('audit log tail --limit 100')).includes(`revoke_client ${member}/alice by ${member}`),
    );
  });

  it('lists who approved the payment, with a proof that verifies offline', async () => {
    const votes = [{ approve: true, approver: { name: `${member}/alice` } }];
    const payment = { key: 'invoice-17', state: 'done', cost: 129900, requester: { name: payer }, votes };
    expect(await json('audit log tickets --approver alice --export tickets.jsonl')).toMatchObject({
      tickets: [payment],
    });
    expect(await json('audit log verify tickets.jsonl')).toMatchObject({ holds: true, count: 1, unsigned: 0 });
  });

  it('verifies the audit log, whose export has the payment', async () => {
    await until('a witnessed log with the payment', async () => {
      await deployment.operator('audit log export log.json');
      await terminal.run(`grep -q '"cost":129900,.*"state":"done"' ${files}/log.json`);
      return Number((await json(`audit log verify ${deployment.witnesses}`))['witnessed']) > 0;
    });
    expect(await json('audit log verify log.json')).toMatchObject({ holds: true });
  });

  it("saves a backup on the operator's machine", async () => {
    await deployment.operator('operator snapshot save swarm.snapshot');
    await deployment.operator('audit epochs --out epochs.json');
    expect(statSync(terminal.file(`${files}/swarm.snapshot`)).size).toBeGreaterThan(0);
  });
}

/** Defines the steps for a new swarm. `ownTests` defines tests that apply only to this deployment. */
export function acceptNewSwarm(deployment: Deployment, ownTests?: () => void): void {
  describe('a new swarm', () => {
    installed(deployment);
    dailyUse(deployment);
    ownTests?.();

    it('restores the backup, and does not pay the invoice again', async () => {
      expect(await runAgent(deployment, 'put jobs/1 unsaved')).toBeGreaterThan(0);
      await deployment.restore();
      await deployment.change('ticket resume --all');
      expect(await runAgent(deployment, 'get jobs/1')).toEqual({ value: 'open' });
      expect(await runAgent(deployment, 'pay 17 129900')).toEqual({ result: 'paid invoice 17', runs: 0 });
      expect(await runAgent(deployment, 'pay 18 1999')).toEqual({ result: 'paid invoice 18', runs: 1 });
      expect(await runAgent(deployment, KEYED_CALL)).toEqual({ result: 2 });
      expect(await runAgent(deployment, `call counter add '{"by":1}'`)).toEqual({ result: 6 });
    });
  });
}

/** Defines the steps for a swarm that a release has founded. */
export function acceptUpgrade(deployment: Deployment, release = NEWEST_RELEASE): void {
  const protocols = async () => (await healthyMembers(deployment)).map(({ protocol }) => protocol);

  describe(`a swarm of release ${release.version}`, () => {
    installed(deployment, () => rootOf(release));

    it('upgrades under load', async () => {
      expect(await protocols()).toEqual(Array<number>(4).fill(release.protocol));
      await underLoad(deployment, async () => {
        await deployment.upgrade();
        await until('the new protocol', async () => (await protocols()).every((each) => each === PROTOCOL_VERSION));
      });
    });

    dailyUse(deployment);
  });
}
