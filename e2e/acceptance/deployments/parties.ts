import assert from 'node:assert';
import { join } from 'node:path';
import { PROTOCOL_VERSION } from '@concordat/protocol';
import { until } from '@concordat/until';
import { servePage } from '../../browser/approver-swarm';
import { ROOT } from '../../installed/empty-folder';
import { Party } from '../../installed/party';
import { PENDING } from '../../src/testing/operator-commands';
import { guideAt } from '../guide';
import { healthyMembers } from '../members';
import { moveAgentOnHost, startAgentOnHost } from './agent-container';
import { Deployment } from './deployment';

const guide = guideAt('docs/operating/founding.md');
const NAMES = ['alpha', 'beta', 'gamma', 'delta'];

const serving = (party: Party): Promise<unknown> =>
  until(
    `a decision at ${party.name}`,
    async () => (await party.call('propose?wait=true', { value: 1 }))['status'] === 'decided',
    180_000,
  );

/** Four parties, of which three must approve a change. Only the first runs guards. */
export class Parties extends Deployment {
  override readonly member = 'alpha';
  override readonly files = 'alpha';
  readonly swarm = 'prod';
  readonly anonymousStatus = 401;
  private parties: Party[] = [];
  private stopProxy: (() => Promise<void>) | undefined;

  get alpha(): Party {
    const [first] = this.parties;
    assert(first, 'no swarm is installed');
    return first;
  }

  async install(root: string): Promise<void> {
    this.terminal.installCommand(root);
    await this.found('.', '');
  }

  async upgrade(): Promise<void> {
    this.terminal.installCommand(ROOT);
    for (const party of this.parties) {
      await party.stop();
      await party.run('concordat party renew');
      party.start(guide('3. Run'));
      await serving(party);
    }
    // Without a new protocol, the command has nothing to approve.
    const isCurrent = (await healthyMembers(this)).every(({ protocol }) => protocol === PROTOCOL_VERSION);
    for (const party of this.parties)
      await (isCurrent ? party.run('concordat member upgrade') : this.change('member upgrade', party));
  }

  async loadContext(): Promise<string> {
    // This runs before the upgrade, and release 0.4.0 has no `client grant`.
    await this.operator('client grant load --role proposer');
    return this.alpha.file('load');
  }

  brokerAccess(): Promise<string> {
    const { nats } = JSON.parse(this.alpha.read('context.json')) as { nats: string };
    return Promise.resolve(`${nats} alpha/admin/nats.nk alpha/ca.pem`);
  }

  async admitAgent(): Promise<void> {
    await this.alpha.run(guideAt('docs/operating/clients.md')('Admit an agent'));
    await startAgentOnHost(this.terminal, 'alpha/payer');
  }

  async replaceAgentKey(): Promise<void> {
    await this.change('client replace-key payer');
    await moveAgentOnHost(this.terminal, 'alpha/payer');
  }

  async inviteApprover(): Promise<string> {
    const { origin, stop } = await servePage(this.alpha);
    this.stopProxy = stop;
    return this.operator(`client invite alice --url ${origin}`);
  }

  async replaceMemberKey(): Promise<void> {
    const { alpha } = this;
    await this.operator('setup key member/next-key.json');
    await this.change('member rotate --node-id alpha --key member/next-key.json');
    await serving(alpha);
    await alpha.stop();
    await alpha.run(
      'cd member',
      'mv next-key.json key.json',
      'mv next-key.json.voting-state key.json.voting-state',
      'echo JOIN=true >> local.env',
    );
    alpha.start(guide('3. Run'));
    await serving(alpha);
  }

  async restore(): Promise<void> {
    const { alpha, parties: old } = this;
    const snapshot = alpha.file('swarm.snapshot');
    await Promise.all(old.map((party) => party.stop()));
    const stoppedAt = await this.terminal.run('date -u +%FT%T.%3NZ');
    await this.found('successor', `--from-snapshot ${snapshot} --stopped-at ${stoppedAt}`);
    const sign = `concordat operator sign-succession --snapshot ${snapshot} --successor ${this.alpha.file('genesis.json')} --out ../succession.json`;
    for (const party of old.slice(2)) expect(await party.attempt(sign)).toMatchObject({ exitCode: PENDING });
    await alpha.run(sign);
    // The command acts as the owner of the agent's directory, who must be able to reach it.
    await this.terminal.run(
      'chmod a+x . alpha',
      'concordat context follow succession.json successor/alpha/*.party.json --epochs alpha/epochs.json --context alpha/payer',
    );
  }

  async remove(): Promise<void> {
    await Promise.all([this.stopProxy?.(), ...this.parties.map((party) => party.stop())]);
    await this.terminal.run('docker rm --force payer');
  }

  override operator(line: string): Promise<string> {
    return this.alpha.run(`concordat ${line}`);
  }

  override async change(line: string, first = this.alpha): Promise<void> {
    const begun = await first.attempt(`concordat ${line}`);
    const approve = /concordat operator change approve \w+/.exec(begun.out + begun.err)?.[0];
    if (begun.exitCode !== PENDING || approve === undefined) throw new Error(`${line}: ${JSON.stringify(begun)}`);
    const [second, third] = this.parties.filter((party) => party !== first);
    assert(second && third, 'a change needs three parties');
    expect(await second.attempt(approve)).toMatchObject({ exitCode: PENDING });
    await third.run(approve);
  }

  override async changeFromFile(line: string, name: string): Promise<void> {
    const command = `concordat ${line} ${this.terminal.file(`${this.files}/${name}`)}`;
    for (const [index, party] of this.parties.slice(0, 3).entries())
      expect(await party.attempt(command)).toMatchObject({ exitCode: index < 2 ? PENDING : 0 });
  }

  private async found(directory: string, options: string): Promise<void> {
    this.parties = [];
    for (const name of NAMES) {
      const party = await Party.create(this.terminal, name, join(directory, name));
      await party.init(guide('1. Create your keys'), name === this.member ? '' : '--no-guards');
      this.parties.push(party);
    }
    for (const party of this.parties) {
      for (const other of this.parties) if (other !== party) party.receive(other);
      await party.run(`${guide('2. Build the genesis')} ${options}`);
    }
    for (const party of this.parties) party.start(guide('3. Run'));
    await Promise.all(this.parties.map(serving));
  }
}
