import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { shellLinesIn } from '../src/testing/runbook/shell-lines';
import { ApprovalProject, exampleOf } from './approval-project';
import { ROOT } from './empty-folder';

const lines = shellLinesIn(readFileSync(join(ROOT, 'docs/operating/backup.md'), 'utf8')).map(({ text }) => text);
const projects: ApprovalProject[] = [];

afterAll(() => Promise.all(projects.map((project) => project.remove())));

it('the restore in the backup guide keeps the result of a protected function and the old epoch chain', async () => {
  const old = await ApprovalProject.create();
  projects.push(old);
  const { folder } = old;
  /** Runs the first line of the guide that begins with these words. */
  const follow = (words: string) => folder.run('sh', '-c', lines.find((line) => line.startsWith(words)) ?? 'false');
  const source = exampleOf('docs/approvals.md', 'js');
  await old.expectOnePayment('node', 'pay.mjs', source, 'pay');
  await follow('concordat operator snapshot save');
  await follow('concordat audit epochs');
  const oldChain = folder.read('epochs.json');

  await follow('concordat down');
  const successor = await ApprovalProject.startIn(folder, '--from-snapshot', 'swarm.snapshot');
  projects.push(successor);
  await follow('cp ');
  await follow('concordat ticket resume');

  writeFileSync(folder.file('pay.mjs'), source.replace('paid invoice', 'paid twice'));
  expect(await successor.start('node', 'pay.mjs').ended).toContain('paid invoice 17');
  await successor.expectOnePayment('node', 'refund.mjs', source.replaceAll(/\bpay\b/g, 'refund'), 'refund');

  await follow('concordat audit epochs');
  const kept = readdirSync(folder.path).filter((name) => /^epochs\.json\..+\.old$/.test(name));
  expect(kept.map((name) => folder.read(name))).toEqual([oldChain]);
  expect(folder.read('epochs.json')).not.toBe(oldChain);
});
