import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { RELEASES } from './build.mjs';
import { recordCrash } from './record/crash.mjs';
import { recordHalfUpgrade, recordUpgrades } from './record/upgrades.mjs';

// `node releases/record-archives.mjs` writes each archive releases/NAME/KIND-ENGINE.tar.zst that does not exist yet.

const ENGINES = ['pbft', 'hotstuff'];

/** The releases from the first with keys and tickets to the last that serves every earlier protocol. */
const LINEAGE = RELEASES.filter(({ protocol }) => protocol >= 2 && protocol <= 6);

const ARCHIVES = [
  ...RELEASES.map((release) => ({ release, kind: 'crashed', record: recordCrash.bind(null, release) })),
  { release: LINEAGE.at(-1), kind: 'upgraded', record: recordUpgrades.bind(null, LINEAGE) },
  { release: LINEAGE.at(-1), kind: 'half-upgraded', record: recordHalfUpgrade.bind(null, LINEAGE) },
];

for (const { release, kind, record } of ARCHIVES)
  for (const engine of ENGINES) {
    const file = join(import.meta.dirname, release.name, `${kind}-${engine}.tar.zst`);
    if (existsSync(file)) continue;
    console.log(`recording ${file}`);
    await record(engine, file);
  }
