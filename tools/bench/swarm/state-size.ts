import { randomInt } from 'node:crypto';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from '@concordat/client';
import { nativeHash } from '@concordat/crypto';
import { PageTree } from '@concordat/page-tree';
import { genesisToJson } from '@concordat/protocol';
import { PageStore } from '@concordat/storage';
import { until } from '@concordat/until';
import { Changes } from '../../../e2e/src/testing/changes';
import { ready } from '../../../e2e/src/testing/readiness';
import { type MemberProcess, Swarm } from '../../../e2e/src/testing/swarm';
import { quantile } from './quantile';

const MB = 1024 * 1024;
const RUNS = 9;
const VALUE = 'x'.repeat(100);
const STEPS = 16;
/** The memory settings with which `concordat` and the container images start a member. */
const MEMBER = {
  MALLOC_MMAP_THRESHOLD_: '65536',
  MALLOC_TRIM_THRESHOLD_: '131072',
  NODE_OPTIONS: '--max-semi-space-size=8',
};

/**
 * Returns the `n`th stored key, which is 20 bytes long. The multiplication spreads the keys over the key space. The
 * multiplier is odd, so no two values of `n` below 2^32 give the same key.
 */
const keyOf = (n: number): string => `tenant/${String(Math.imul(n, 0x9e3779b1) >>> 0).padStart(13, '0')}`;

/**
 * Measures the event loop time for hashing, writing and syncing the changed pages of a checkpoint, with and without
 * compaction of the page files.
 */
async function checkpoints(keys: number): Promise<Record<string, string>> {
  const folder = mkdtempSync(join(tmpdir(), 'concordat-bench-'));
  const [tree, store] = [new PageTree(nativeHash), new PageStore({ folder, hash: nativeHash })];
  // An entry has a 32-byte header before its value.
  const entry = Buffer.alloc(32 + VALUE.length);
  let sequence = 0;
  const checkpoint = async (): Promise<{ own: number; withCopy: number }> => {
    const before = performance.eventLoopUtilization();
    store.keep(++sequence, tree.commit());
    await store.flush();
    store.dropBelow(sequence);
    const own = performance.eventLoopUtilization(before).active;
    await store.settle();
    return { own, withCopy: performance.eventLoopUtilization(before).active };
  };
  const after = async (changes: number): Promise<string> => {
    const runs = [];
    while (runs.length < RUNS) {
      for (let i = 0; i < changes; i++) tree.put(Buffer.from(`k${keyOf(randomInt(keys))}`), entry.fill(sequence));
      runs.push(await checkpoint());
    }
    const own = runs.map((run) => run.own);
    const mean = runs.reduce((sum, { withCopy }) => sum + withCopy, 0) / RUNS;
    return `median ${quantile(own, 0.5).toFixed(1)}, most ${Math.max(...own).toFixed(1)}, mean with copies ${mean.toFixed(1)}`;
  };
  try {
    for (let n = 0; n < keys; n++) tree.put(Buffer.from(`k${keyOf(n)}`), entry);
    await checkpoint();
    return { keys: String(keys), '100 changes, ms': await after(100), '16,000 changes, ms': await after(16_000) };
  } finally {
    await store.close();
    rmSync(folder, { recursive: true });
  }
}

/** Returns a member's resident memory in MB. Works only on Linux. */
const residentMb = ({ pid }: MemberProcess): number =>
  Math.round(Number(/VmRSS:\s*(\d+)/.exec(readFileSync(`/proc/${String(pid)}/status`, 'utf8'))?.[1]) / 1024);

async function secondsOf(work: () => Promise<unknown>): Promise<string> {
  const startMs = performance.now();
  await work();
  return ((performance.now() - startMs) / 1000).toFixed(1);
}

/**
 * Fills a swarm's shared state with keys, up to each of the given sizes. At each size, kills and restarts one member.
 * At the last size, a new member joins and fetches the state.
 */
async function members(sizes: readonly number[]): Promise<void> {
  const swarm = await Swarm.start({ timeouts: 'production', environment: MEMBER });
  const client = await connect({ servers: swarm.nats.url, genesis: genesisToJson(swarm.genesis) });
  const [member, data] = [swarm.member(3), join(swarm.folder, 'node-3/data')];
  const rows = [];
  let written = 0;
  try {
    for (const keys of [0, ...sizes]) {
      const write = async (): Promise<void> => {
        while (written < keys) {
          const then = Array.from(
            { length: STEPS },
            () => ({ op: 'put', key: keyOf(written++), value: VALUE }) as const,
          );
          await client.state.txn({ then });
        }
      };
      const fill = await secondsOf(() => Promise.all(Array.from({ length: 64 }, write)));
      await swarm.healthy();
      const resident = residentMb(member);
      await member.end('SIGKILL');
      member.start();
      const restart = await secondsOf(() => ready(member, 120_000));
      const pages = readdirSync(data).filter((name) => name.startsWith('pages-'));
      const disk = Math.round(pages.reduce((sum, name) => sum + statSync(join(data, name)).size, 0) / MB);
      rows.push({
        keys,
        'to fill, s': fill,
        'resident, MB': resident,
        'ready, s': restart,
        'resident then, MB': residentMb(member),
        'pages on disk, MB': disk,
      });
    }
    console.table(rows);
    const joining = await swarm.add('node-4');
    joining.start();
    const hasAll = async (): Promise<boolean> => {
      const { usage } = (await joining.get('/api/v1/state')).body as { usage?: { keys: number } };
      return usage?.keys === written;
    };
    const seconds = await secondsOf(async () => {
      await new Changes(swarm).join(swarm.member(0), joining);
      await until('a new member has all keys', hasAll, 300_000);
    });
    console.log(`A new member has all keys after ${seconds} s, and uses ${residentMb(joining)} MB.`);
  } finally {
    await client.close();
    await swarm.stop();
  }
}

/** Measures the cost of a large shared state. `only` selects `checkpoints` or `members`. */
export async function main(only?: string): Promise<void> {
  const sizes = [100_000, 1_000_000];
  if (only !== 'checkpoints') await members(sizes);
  if (only === 'members') return;
  const rows = [];
  for (const keys of sizes) rows.push(await checkpoints(keys));
  console.table(rows);
}
