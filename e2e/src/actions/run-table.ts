import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ensuredFrameworks, ensuredLangGraphPython, ensuredPython } from '../testing/ensured';
import { ROOT } from '../testing/swarm';
import { Cell, type Shared } from './cell';
import type { EntryPoint } from './entry-points';
import { Installation } from './installation';
import { ScenarioSwarm } from './scenario-swarm';
import { addUpgradedReplica, type Step, upgrade } from './steps';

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

async function tearDown(shared: Shared): Promise<void> {
  for (const part of [shared.first, shared.current, shared.swarm]) await part.stop();
  rmSync(shared.folder, { recursive: true, force: true });
}

/** Runs the steps from the index `first` up to, but without, the index `end`. */
async function runSteps(cell: Cell, steps: readonly Step[], first = 0, end = steps.length): Promise<void> {
  if (first === 0) {
    await cell.bank.open();
    await cell.setPolicy();
  }
  for (const [at, step] of [...steps.entries()].slice(first, end)) {
    try {
      await step(cell);
    } catch (cause) {
      const tickets = (await cell.tickets()).map(({ id, state, purpose }) => `ticket ${id}: ${state} ${purpose}`);
      const lines = [`step ${at + 1} failed`, `latest reply: ${cell.text}`, ...tickets, cell.driver.log()];
      throw new Error(lines.join('\n'), { cause });
    }
  }
  if (end === steps.length) await cell.driver.release();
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
  afterAll(() => tearDown(shared));

  for (const [title, steps] of Object.entries(table))
    it.concurrent.each(entryPoints)(`$name: ${title}`, async (entryPoint) => {
      const kind = `pay_${++cells}`;
      const policy = freePolicies.pop() ?? kind;
      const cell = new Cell(shared, entryPoint, kind, policy);
      await runSteps(cell, steps).finally(() => cell.close());
      freePolicies.push(policy);
    });
}

/**
 * Like `runTable`, for a release whose protocol is no longer served. Each scenario has its own swarm, which is migrated
 * when all entry points have reached the step that upgrades their caller.
 */
export function runTableAcrossMigration(
  table: Table,
  entryPoints: readonly EntryPoint[],
  buildRelease: () => string,
): void {
  describe.each(Object.entries(table))('%s', (_, steps) => {
    const upgradeAt = steps.findIndex((step) => step === upgrade || step === addUpgradedReplica);
    const begun = new Map<EntryPoint, { readonly cell: Cell; readonly firstSteps: Promise<void> }>();
    let shared: Shared;

    beforeAll(async () => {
      shared = await setUp(entryPoints, buildRelease());
      for (const [index, entryPoint] of entryPoints.entries()) {
        const cell = new Cell(shared, entryPoint, `pay_${index}`, `pay_${index}`);
        begun.set(entryPoint, { cell, firstSteps: runSteps(cell, steps, 0, upgradeAt) });
      }
      // The test of an entry point reports the failure of its first steps.
      await Promise.allSettled([...begun.values()].map(({ firstSteps }) => firstSteps));
      shared.swarm = await shared.swarm.restart();
      for (const { cell } of begun.values()) cell.swarm = shared.swarm;
    });
    afterAll(async () => {
      for (const { cell } of begun.values()) await cell.close();
      await tearDown(shared);
    });

    it.concurrent.each(entryPoints)('$name', async (entryPoint) => {
      const { cell, firstSteps } = begun.get(entryPoint)!;
      await firstSteps;
      await runSteps(cell, steps, upgradeAt);
    });
  });
}
