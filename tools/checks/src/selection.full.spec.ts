import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { DEVELOPMENT_TOOLS, Inputs, OUTSIDE_THE_SOURCES, SUITE_DIRECTORIES } from '../inputs.mjs';
import { selectChecks } from '../selection.mjs';
import { isAt } from '../specs.mjs';
import {
  CLIENTS,
  DEPLOYMENT_FILES,
  ENGINES,
  NOT_ABOUT_THE_ENGINES,
  OTHER_DEPLOYMENTS,
  SPECIFICATION,
} from '../subjects.mjs';
import type { Check, Workspace } from '../types';

let checks: Check[];
let workspace: Workspace;

// Nx needs a process outside Jest's sandbox.
const PRINT_PLAN = `
  import { readTestPlan } from './scripts/test-plan.mjs';
  const { checks, workspace } = await readTestPlan({});
  console.log(JSON.stringify({ checks, workspace }, (_, value) => (value instanceof Map ? [...value] : value)));`;

beforeAll(() => {
  const options = { cwd: join(__dirname, '../../..'), encoding: 'utf8', maxBuffer: 2 ** 28 } as const;
  const output = execFileSync(process.execPath, ['--input-type=module', '-e', PRINT_PLAN], options);
  const printed = JSON.parse(output) as { checks: Check[]; workspace: Workspace };
  const { hashes, tableFiles } = printed.workspace;
  checks = printed.checks;
  workspace = { ...printed.workspace, hashes: new Map(hashes), tableFiles: new Map(tableFiles) };
});

const selectedBy = (...files: string[]) => [...selectChecks(checks, files, workspace).keys()];
const namesOf = (some: readonly Check[]) => some.map(({ name }) => name);
const mutants = () => checks.filter(({ mutant }) => mutant !== undefined);

const SIMULATION = 'libs/testing/simulator/src/attack/load.full.spec.ts';
const KEY_GENERATION = 'libs/features/threshold/src/key-generation.full.spec.ts';
const CHAOS = 'e2e/src/chaos.spec.ts';
const TICKET_CLI = 'e2e/src/ticket-cli.spec.ts';
const PROVISION = 'apps/cli/src/commands/deployment/provision.full.spec.ts';
const RUNBOOK = 'e2e/src/runbook.spec.ts';
const SCHEDULES = 'e2e/src/schedules/workloads.spec.ts';
const UP = 'e2e/acceptance/up.spec.ts';
const COMPOSE = 'e2e/acceptance/compose.spec.ts';
const HELM = 'e2e/acceptance/helm.spec.ts';
const MIXED_SWARM = 'e2e/released/mixed-swarm.spec.ts';
const WINDOWS = 'e2e/installed/platforms/windows.spec.ts';
const PAGE = 'e2e/browser/page.spec.ts';
const ON_CURRENT_NATS = 'e2e/src/broker-servers.spec.ts on the current NATS server';

describe('the checks that a planted change selects', () => {
  it.each([
    [
      'libs/core/consensus/src/pbft/agreement.ts',
      [SIMULATION, 'models', SCHEDULES, CHAOS, MIXED_SWARM, UP],
      [TICKET_CLI, HELM, PROVISION],
    ],
    ['libs/core/consensus/src/hotstuff/deleted.ts', [SIMULATION, 'models', SCHEDULES, CHAOS], [TICKET_CLI]],
    ['libs/core/consensus/src/ledger.ts', [SIMULATION, CHAOS, TICKET_CLI, PROVISION], [HELM]],
    ['libs/core/protocol/src/index.ts', [SIMULATION, 'models', SCHEDULES, TICKET_CLI, PAGE, WINDOWS], [HELM]],
    ['libs/features/shared-state/src/index.ts', [SCHEDULES, TICKET_CLI, MIXED_SWARM, UP], [HELM]],
    ['libs/platform/nats/src/index.ts', [ON_CURRENT_NATS, CHAOS, COMPOSE, HELM, WINDOWS], [KEY_GENERATION, SCHEDULES]],
    ['libs/platform/storage/src/index.ts', [CHAOS, COMPOSE, HELM, WINDOWS], [KEY_GENERATION]],
    ['libs/sdk/client/src/index.ts', [TICKET_CLI, MIXED_SWARM, UP, WINDOWS, ON_CURRENT_NATS], ['models', HELM]],
    ['apps/consensus-node/src/main.ts', [CHAOS, TICKET_CLI, COMPOSE, HELM, 'alerts and dashboards'], [KEY_GENERATION]],
    ['apps/dashboard/src/main.tsx', [PAGE], [KEY_GENERATION]],
    ['clients/python/concordat_client/swarm.py', ['e2e/src/python-package.spec.ts', WINDOWS], [KEY_GENERATION, CHAOS]],
    ['k8s/concordat/values.yaml', [HELM, 'k8s/check/src/chart.spec.ts', 'e2e/installed/archives.spec.ts'], [CHAOS]],
    ['docker-compose.yml', [COMPOSE, ON_CURRENT_NATS], [KEY_GENERATION]],
    ['tools/test-host/images.mjs', [COMPOSE, HELM, UP], [KEY_GENERATION, CHAOS]],
    ['tools/model/promela/pbft.pml', ['models'], [CHAOS]],
    ['observability/test.mjs', ['alerts and dashboards'], [KEY_GENERATION]],
    ['e2e/src/testing/swarm.ts', [CHAOS, TICKET_CLI, PAGE, MIXED_SWARM], [KEY_GENERATION]],
    ['e2e/acceptance/guide.ts', [UP, HELM, 'e2e/src/app-repairs.spec.ts'], [CHAOS]],
    ['apps/consensus-node/src/access/proof-model.gate.spec.ts', ['e2e/src/soak/soak.spec.ts'], [CHAOS]],
    [CHAOS, [CHAOS, `${CHAOS} on the current NATS server`], [TICKET_CLI, KEY_GENERATION]],
    ['docs/operating/alerts.md', [RUNBOOK, 'k8s/check/src/runbook.spec.ts'], [CHAOS, KEY_GENERATION]],
    ['docs/operating/docker.md', [COMPOSE], [CHAOS]],
    ['docs/examples/task-board.mjs', ['e2e/src/applications/lifecycle.spec.ts', 'examples'], [KEY_GENERATION]],
    ['README.md', ['e2e/installed/readme-approval.spec.ts', WINDOWS], [CHAOS]],
    ['docs/specification/consensus.md', [], ['e2e/released/own-programs.spec.ts', CHAOS]],
    ['CHANGELOG.md', ['e2e/released/own-programs.spec.ts'], [CHAOS, UP]],
  ])('are right for %s', (file, wanted, unwanted) => {
    const selected = namesOf(selectedBy(file));
    expect(namesOf(checks)).toEqual(expect.arrayContaining(unwanted));
    expect(['gate', ...wanted].filter((name) => !selected.includes(name))).toEqual([]);
    expect(unwanted.filter((name) => selected.includes(name))).toEqual([]);
  });

  it.each(['package-lock.json', 'Dockerfile', 'tools/jest/setup.cjs', 'scripts/ensure.mjs', 'new-directory/file.txt'])(
    'are all checks for %s, which no rule names',
    (file) => {
      expect(selectedBy(file)).toHaveLength(checks.length);
    },
  );

  it('include a suite whose code imports the file, although its group leaves that library to other checks', () => {
    const helm = checks.find(({ name }) => name === HELM)!;
    const importing = { ...helm, spec: 'libs/core/protocol/src/epochs/quorum.spec.ts' };
    const selected = selectChecks([helm, importing], ['libs/core/protocol/src/epochs/quorum.ts'], workspace);
    expect([...selected.keys()]).toEqual([importing]);
  });

  it('are none without a change', () => {
    expect(selectedBy()).toEqual([]);
  });

  it('come with a reason that names the file', () => {
    const reasons = selectChecks(checks, ['docs/operating/alerts.md', CHAOS], workspace);
    const reasonOf = (name: string) => reasons.get(checks.find((check) => check.name === name)!);
    expect(reasonOf(RUNBOOK)).toBe('it depends on docs/operating/alerts.md');
    expect(reasonOf(CHAOS)).toBe('its own file changed');
  });

  it('include a mutant if its source, its test or its definition changes, but not for other product code', () => {
    const check = mutants().find(({ mutant }) => mutant!.killers.every(({ kind }) => kind === 'test'))!;
    const { name, patches, killers } = check.mutant!;
    const files = [patches[0]!.file, (killers[0] as { file: string }).file, workspace.tableFiles.get(name)!];
    for (const file of [...files, 'tools/mutants/main.mjs', 'tools/mutants/table/build.mjs']) {
      const selected = selectedBy(file).filter(({ mutant }) => mutant !== undefined);
      expect(selected).toContain(check);
      expect(selected.length < mutants().length).toBe(files.includes(file));
    }
    expect(selectedBy(patches[0]!.file.replace(/[^/]+$/, 'other.ts'))).not.toContain(check);
  });

  it('include the mutants that the simulator must detect if the simulator changes', () => {
    const withSeeds = mutants().filter(({ mutant }) => mutant!.killers.some(({ kind }) => kind === 'seeds'));
    expect(withSeeds.length).toBeGreaterThan(0);
    expect(selectedBy('libs/testing/simulator/src/index.ts')).toEqual(expect.arrayContaining(withSeeds));
  });
});

it('the suites that use the shared swarm, also through other test code, are one group', () => {
  const names = namesOf(checks.filter(({ group }) => group === 'shared-swarm'));
  expect(names).toEqual(expect.arrayContaining(['e2e/src/tickets-python.spec.ts', 'e2e/src/ticket-databases.spec.ts']));
  expect(names).not.toContain(CHAOS);
});

describe('the inputs of a stored pass', () => {
  it('include the sources that `.ci/affected` leaves to other checks, so that a release omits nothing', () => {
    const inputs = new Inputs(workspace);
    const ofProduct = checks.filter(({ runs }) => runs === 'product');
    for (const file of ['libs/core/consensus/src/pbft/agreement.ts', 'libs/sdk/client/src/index.ts'])
      expect(namesOf(ofProduct.filter((check) => !inputs.has(check, file)))).toEqual([]);
  });
});

describe('the lists of the selection', () => {
  it('name only paths that exist', () => {
    const files = [...workspace.hashes.keys()];
    const paths = [
      ...[DEVELOPMENT_TOOLS, OUTSIDE_THE_SOURCES, SUITE_DIRECTORIES],
      ...[CLIENTS, DEPLOYMENT_FILES, ENGINES, NOT_ABOUT_THE_ENGINES, OTHER_DEPLOYMENTS, SPECIFICATION],
    ].flat();
    expect(paths.filter((path) => !files.some((file) => isAt(file, path)))).toEqual([]);
  });

  it('count no suite that tests a failover among those that are not about the engines', () => {
    const testsFailover = (spec: string) =>
      readFileSync(join(workspace.root, spec), 'utf8').includes("timeouts: 'production'");
    const specs = checks.flatMap(({ spec }) => spec ?? []).filter(testsFailover);
    expect(specs.length).toBeGreaterThan(0);
    expect(specs.filter((spec) => NOT_ABOUT_THE_ENGINES.some((path) => isAt(spec, path)))).toEqual([]);
  });
});
