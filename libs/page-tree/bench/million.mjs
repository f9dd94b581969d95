// What the tree costs by itself, without a disk: `npx nx run page-tree:bench`. Keys of 20 bytes in random order, values of 100.
import { randomInt } from 'node:crypto';
import { bundled } from '../../../scripts/bundled.mjs';

const { nativeHash, PageTree, verifyProof, Version } = await bundled('libs/page-tree', 'bench/entry.mjs');

const RUNS = 9;
const MB = 1024 * 1024;
const VALUE = new Uint8Array(100);
/** The factor is odd, so that no two numbers below 2^32 have the same key. */
const keyOf = (n) => Buffer.from(`tenant/${String(Math.imul(n, 0x9e3779b1) >>> 0).padStart(13, '0')}`);

function timed(work) {
  const startMs = performance.now();
  const result = work();
  return { ms: performance.now() - startMs, result };
}

function afterChanges(tree, keys, changes) {
  const runs = Array.from({ length: RUNS }, (_, run) => {
    for (let i = 0; i < changes; i++) tree.put(keyOf(randomInt(keys)), VALUE.fill(run + 1));
    const { ms, result } = timed(() => tree.commit());
    return { ms, mb: result.pages.reduce((sum, { bytes }) => sum + bytes.length, 0) / MB };
  }).sort((a, b) => a.ms - b.ms);
  const { ms, mb } = runs[RUNS >> 1];
  return `${ms.toFixed(1)} ms (at most ${runs.at(-1).ms.toFixed(1)}), ${mb.toFixed(1)} MB`;
}

function measure(keys) {
  const tree = new PageTree(nativeHash);
  const filling = timed(() => {
    for (let n = 0; n < keys; n++) tree.put(keyOf(n), VALUE);
  });
  const { version, pages } = tree.commit();
  const stored = new Map(pages.map(({ digest, bytes }) => [digest, bytes]));
  const proof = version.prove(keyOf(0));
  if (!verifyProof(nativeHash, version.digest, keyOf(0), proof).holds) throw new Error('a proof does not hold');
  return {
    'put, µs': ((1000 * filling.ms) / keys).toFixed(1),
    'pages, MB': (pages.reduce((sum, { bytes }) => sum + bytes.length, 0) / MB).toFixed(0),
    'resident, MB': (process.memoryUsage.rss() / MB).toFixed(0),
    'load and check, ms': timed(() =>
      Version.load(nativeHash, version.digest, (digest) => stored.get(digest)),
    ).ms.toFixed(0),
    'proof, bytes': proof.reduce((sum, { length }) => sum + length, 0),
    'commit of 100 changes': afterChanges(tree, keys, 100),
    'commit of 16,000 changes': afterChanges(tree, keys, 16_000),
  };
}

for (const keys of [100_000, 1_000_000]) console.log(`${keys} keys, Node.js ${process.versions.node}`, measure(keys));
