import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { LocalUp } from './testing/local-up';
import { type Ended, Shell } from './testing/shell';

let up: LocalUp;

const at = (name: string): string => join(up.folder, `${name}.json`);
const ticket = (line: string, ...more: string[]): Promise<Ended> =>
  new Shell(['ticket', ...line.split(' '), ...more, '--swarm', up.folder], { HOME: up.folder }).finish();

beforeAll(async () => {
  up = await LocalUp.start('--nodes', '1', '--no-guards');
  for (const name of ['ann', 'bob']) await new Shell(['setup', 'key', at(name)], {}).finish();
});
afterAll(() => up.stop());

describe('the commands, with a policy that takes the cost from the arguments', () => {
  it('set tiers in any order, and warn until the policy has a budget', async () => {
    const flags = '--cost-from /cents --up-to 100000=1 --up-to 5000=0 --rule 2 --unit EUR:2';
    const { out, err } = await ticket(`policy set pay ${flags}`, '--approver', at('ann'), '--approver', at('bob'));
    expect(out).toMatch(/\/cents[^]*up to 50.00 EUR: no approval.*\n.*up to 1000.00 EUR.*1\n.*above 1000.00 EUR.*2/);
    expect(err).toContain('up to 50.00 EUR needs no vote and the policy has no budget');
    expect((await ticket('policy update pay --life 5m')).err).toContain('has no budget');
    await ticket('budget set daily 500000');
    expect(await ticket('policy update pay --budget daily')).toMatchObject({ exitCode: 0, err: '' });
  });

  it("show a ticket's amount and the rule of its tier", async () => {
    const { out, err } = await ticket('request --kind pay --once a --arguments {"cents":5001}');
    const id = out.trim();
    expect(err).not.toContain('No cost');
    const page = await fetch(`${up.urlOf('node-0')}/api/v1/page/ticket?ticket=${id}`);
    expect(await page.json()).toMatchObject({ ticket: { rule: 1, cost_from: '/cents', unit: { name: 'EUR' } } });
    const shown = /state +granted[^]*amount +50.01 EUR \(the argument at \/cents\)/;
    expect((await ticket(`vote ${id} approve --key`, at('ann'))).out).toMatch(shown);
    const settled = await ticket(`settle ${id} done --cost 1`);
    expect([settled.exitCode, settled.err]).toEqual([2, expect.stringContaining('charged 5001: remove --cost')]);
    expect((await ticket(`show ${id}`)).out).toMatch(shown);
  });

  it('say how to correct a pointer that does not fit the arguments', async () => {
    const { err } = await ticket('request --kind pay --once b --arguments {"input":{"cents":1}}');
    expect(err).toMatch(/an amount at \/cents.*change --cost-from.*\/input\/cents/);
  });

  it('remove the terms, restore them from a file, and warn when a replacement drops them', async () => {
    const saved = (await ticket('policy show pay --json')).out;
    writeFileSync(at('pay'), saved);
    const cleared = (await ticket('policy update pay --no-cost-from --no-unit --json')).out;
    expect(cleared).toContain('daily');
    expect(cleared).not.toMatch(/cost_from|tiers|unit"/);
    expect((await ticket('policy update pay --up-to 5=0')).err).toContain('tiers: require cost_from');
    expect(JSON.parse((await ticket('policy set --json', at('pay'))).out)).toEqual({
      ...JSON.parse(saved),
      version: 5,
    });
    expect((await ticket('policy set pay --rule 0')).err).toContain('--cost-from, --up-to, --unit');
    expect((await ticket('policy set pay --rule 0 --replace')).err).toMatch(
      /cost_from from \/cents to none; removes the tier up to 50.00 EUR.*unit from EUR/,
    );
  });
});
