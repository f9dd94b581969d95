import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ensuredFrameworks, ensuredLangGraphPython, ensuredPython } from '../testing/ensured';
import { ROOT } from '../testing/swarm';
import { Cell, type Shared } from './cell';
import type { EntryPoint } from './entry-points';
import { Installation } from './installation';
import { ScenarioSwarm } from './scenario-swarm';
import type { Step } from './steps';

/** The steps of each scenario, by its title. */
export type Table = Readonly<Record<string, readonly Step[]>>;

async function setUp(entryPoints: readonly EntryPoint[], releaseRoot: string | undefined): Promise<Shared> {
  const folder = mkdtempSync(join(tmpdir(), 'concordat actions '));
  const hasAdapters = entryPoints.some(({ family }) => family === 'adapter');
  if (hasAdapters) symlinkSync(ensuredFrameworks(), join(folder, 'node_modules'));
  const python = hasAdapters ? ensuredLangGraphPython() : ensuredPython().command;
  const current = new Installation(ROOT, join(folder, 'current'), python);
  const first = releaseRoot === undefined ? current : new Installation(releaseRoot, join(folder, 'released'), python);
  return { folder, first, current, swarm: await ScenarioSwarm.start(folder, first.cli) };
}

async function runSteps(cell: Cell, steps: readonly Step[]): Promise<void> {
  await cell.bank.open();
  await cell.setPolicy();
  for (const [at, step] of steps.entries()) {
    try {
      await step(cell);
    } catch (cause) {
      const tickets = (await cell.tickets()).map(({ id, state, purpose }) => `ticket ${id}: ${state} ${purpose}`);
      const lines = [`step ${at + 1} failed`, `latest reply: ${cell.text}`, ...tickets, cell.driver.log()];
      throw new Error(lines.join('\n'), { cause });
    }
  }
  await cell.driver.release();
}

/**
 * Defines one test for each scenario and entry point, on one swarm. With `buildRelease`, the swarm runs that release,
 * and so does each scenario until its step `upgrade`.
 */
export function runTable(table: Table, entryPoints: readonly EntryPoint[], buildRelease?: () => string): void {
  // A swarm has at most 256 policies, so a scenario takes over the policy of one that has ended.
  const freePolicies: string[] = [];
  let shared: Shared;
  let cells = 0;

  beforeAll(async () => {
    shared = await setUp(entryPoints, buildRelease?.());
  });
  afterAll(async () => {
    for (const part of [shared.first, shared.current, shared.swarm]) await part.stop();
    rmSync(shared.folder, { recursive: true, force: true });
  });

  for (const [title, steps] of Object.entries(table))
    it.concurrent.each(entryPoints)(`$name: ${title}`, async (entryPoint) => {
      const kind = `pay_${++cells}`;
      const policy = freePolicies.pop() ?? kind;
      const cell = new Cell(shared, entryPoint, kind, policy);
      await runSteps(cell, steps).finally(() => cell.close());
      freePolicies.push(policy);
    });
}
