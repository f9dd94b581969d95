import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { Random } from '@concordat/simulator';
import { until } from '@concordat/until';
import { concordat } from './testing/command-line';
import { copyOf, damage, DAMAGES, filesIn } from './testing/damage';
import { type UpNode, UpProcess, type UpReady } from './testing/local-up';
import { SEED } from './testing/seed';

/**
 * Environment variables control this test. RESTART_KILLS, RESTART_ATTACKS and RESTART_ENGINES extend the run.
 * RESTART_FILES is a regular expression: each matching file is damaged in every possible way.
 */
const KILLS = Number(process.env['RESTART_KILLS'] ?? 3);
const FILES = process.env['RESTART_FILES'];
const ATTACKS = (process.env['RESTART_ATTACKS'] ?? 'equivocate').split(',');
const ENGINES = (process.env['RESTART_ENGINES'] ?? 'pbft').split(',');

const RUN_MS = 3_600_000;
const DAMAGED_FILES = 3;
/** The probability that the swarm is killed while it starts. Otherwise it is killed while proposals are in flight. */
const KILLED_WHILE_STARTING = 0.3;
const STARTS_MS = 6_000;
const LOAD_MS = 2_000;
const GUARDED = 0.2;
/** How many of the newest decisions are looked up after each start. */
const CHECKED = 300;

describe.each(ENGINES)('a restarted local swarm with %s', (engine) => {
  const temporary = mkdtempSync(join(tmpdir(), 'concordat-restarts-'));
  const swarm = ['--engine', engine];
  let up: UpProcess | undefined;

  const start = async (folder: string, ...more: readonly string[]): Promise<UpReady> => {
    up = await UpProcess.start(folder, [...swarm, ...more]);
    return up.ready();
  };
  /** On a busy machine, `up` reports the swarm as ready while some members still start. Waits for those members. */
  const untilReady = async (missing: UpReady['missing']): Promise<void> => {
    for (const member of missing)
      await until(`a missing member is ready: ${JSON.stringify(member)}`, () =>
        up?.events.some(({ event, node_id: id }) => event === 'member_ready' && id === member.node_id),
      );
  };
  afterEach(() => up?.stop());
  afterAll(() => rmSync(temporary, { recursive: true, force: true }));

  it(
    `loses no decision after kill -9 of all processes at random times (CONCORDAT_SEED=${SEED})`,
    async () => {
      const random = new Random(SEED);
      const folder = join(temporary, 'killed');
      const decided = new Map<string, number>();
      const faults: string[] = [];
      for (let kill = 1; kill <= KILLS; kill++) {
        if (random.chance(KILLED_WHILE_STARTING)) {
          up = await UpProcess.start(folder, swarm);
          await pause(random.below(STARTS_MS));
          await up.cutPower();
        }
        try {
          const { nodes, missing } = await start(folder, ...(random.chance(GUARDED) ? [] : ['--no-guards']));
          await untilReady(missing);
          const url = nodes[random.below(nodes.length)]?.url ?? '';
          for (const [id, value] of [...decided].slice(-CHECKED)) {
            const found = await until(`${url} has decided ${id}`, async () => valueOf(url, id));
            if (found !== value) faults.push(`start ${kill}: ${id} was ${value}, and is ${String(found)}`);
          }
          await propose(nodes, decided, random.below(LOAD_MS));
        } catch (error) {
          faults.push(`start ${kill}: ${String(error)}`);
        }
        await up?.cutPower();
      }
      expect(faults).toEqual([]);
    },
    RUN_MS,
  );

  it(
    `either starts despite one randomly chosen corrupt file, or explains how to replace the affected member (CONCORDAT_SEED=${SEED})`,
    async () => {
      const random = new Random(SEED);
      const whole = join(temporary, 'whole');
      const { nodes } = await start(whole);
      for (let value = 0; value < 20; value++) await proposeAt(nodes[0]?.url ?? '', value);
      await up?.stop();
      const files = filesIn(whole).filter((file) => !/^node-[012]\//.test(file));
      const all = files.flatMap((file) => DAMAGES.map((how) => ({ file, how })));
      const some = random.shuffled(all).slice(0, DAMAGED_FILES);
      const faults: string[] = [];
      for (const { file, how } of FILES === undefined ? some : all.filter(({ file }) => new RegExp(FILES).test(file))) {
        const folder = copyOf(whole, join(temporary, 'damaged'));
        damage(join(folder, file), how, random);
        const fault = await start(folder)
          .then((ready) => untilReady(unhelped(ready)))
          .then(() => undefined, String);
        if (fault !== undefined) faults.push(`${file} ${how}: ${fault}`);
        await up?.stop();
      }
      expect(faults).toEqual([]);
    },
    RUN_MS,
  );

  it.each(ATTACKS)(
    'reports at startup any member that lost its voting rights in an attack before the restart (attack: %s)',
    async (attack) => {
      const folder = join(temporary, attack);
      const isolated = ['equivocate', 'collude'].includes(attack) ? ['node-3'] : [];
      const { nodes, guards } = await start(folder);
      // `up` waits only for the members, and an attack that no guard sees has no consequences.
      for (const { name, url } of guards)
        await until(
          `the ${name} is ready`,
          async () => (await fetch(`${url}/health`).catch(() => undefined))?.ok === true,
        );
      const duration = isolated.length > 0 ? ['120', '--until-answered'] : ['5'];
      await concordat('lab', 'attack', attack, '--data', folder, '--duration', ...duration);
      for (const { node_id: node, url } of nodes.filter(({ node_id: id }) => !isolated.includes(id)))
        await until(
          `${node} has applied the isolation`,
          async () => (await isolatedAt(url)).length === isolated.length,
        );
      await up?.stop();
      const { missing } = await start(folder);
      expect(missing.map(({ node_id: node }) => node)).toEqual(expect.arrayContaining(isolated));
      await untilReady(missing.filter(({ node_id: node }) => !isolated.includes(node)));
      for (const node of isolated)
        expect(await concordat('member', 'replace-node', '--node-id', node, '--data', folder)).toMatchObject({
          exitCode: 0,
        });
    },
  );

  it("also starts a member that was added with `add-node`, even if that member's process was once killed", async () => {
    const folder = join(temporary, 'added');
    await start(folder, '--no-guards');
    const added = await concordat('member', 'add-node', '--detach', '--data', folder);
    expect(added).toMatchObject({ exitCode: 0, body: { event: 'ready', node_id: 'node-4', epoch: 1 } });
    const { url, pid } = added.body as { readonly url: string; readonly pid: number };
    process.kill(pid, 'SIGKILL');
    await until('it votes again', async () => {
      const answer = await fetch(`${url}/readyz`).catch(() => undefined);
      return answer?.ok === true;
    });
    await up?.stop();
    const { nodes, missing } = await start(folder, '--no-guards');
    expect(nodes.map(({ node_id: node }) => node)).toEqual(['node-0', 'node-1', 'node-2', 'node-3', 'node-4']);
    await untilReady(missing);
  });
});

/**
 * Returns the missing members that must still start. Only node-3 may fail, because the test damaged its data.
 * In that case, `up` must explain how to replace node-3.
 */
function unhelped({ missing }: UpReady): UpReady['missing'] {
  const replace = 'concordat member replace-node --node-id node-3';
  return missing.filter((one) => one.node_id !== 'node-3' || one.help?.includes(replace) !== true);
}

async function proposeAt(url: string, value: number): Promise<string | undefined> {
  const response = await fetch(`${url}/api/v1/propose?wait=true`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ value }),
  });
  const { proposal_id: id, status } = (await response.json()) as Readonly<Record<string, unknown>>;
  return status === 'decided' ? String(id) : undefined;
}

/**
 * Proposes for `forMs` milliseconds, and records the acknowledged decisions. Proposals that are still in flight at the
 * end may be lost.
 */
async function propose(nodes: readonly UpNode[], decided: Map<string, number>, forMs: number): Promise<void> {
  const endMs = performance.now() + forMs;
  const client = async (url: string): Promise<void> => {
    while (performance.now() < endMs) {
      const value = decided.size;
      const id = await proposeAt(url, value).catch(() => undefined);
      if (id !== undefined && performance.now() < endMs) decided.set(id, value);
    }
  };
  await Promise.race([Promise.all(nodes.map(({ url }) => client(url))), pause(forMs)]);
}

/** Returns the members that are isolated according to the member at `url`. */
async function isolatedAt(url: string): Promise<readonly unknown[]> {
  const response = await fetch(`${url}/api/v1/cluster/status`);
  const { node_statuses: nodes } = (await response.json()) as { node_statuses: { isolated: boolean }[] };
  return nodes.filter((node) => node.isolated);
}

async function valueOf(url: string, id: string): Promise<unknown> {
  const response = await fetch(`${url}/api/v1/consensus/${encodeURIComponent(id)}`);
  return ((await response.json()) as Readonly<Record<string, unknown>>)['decided_value'];
}
