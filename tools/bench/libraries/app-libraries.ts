import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { testApp } from '@concordat/client/testing';
import { ROOT } from '../../../e2e/src/testing/swarm';

const ZOD = `const Bid = z.object({ id: z.string().min(1).max(40), cents: z.number().int().positive() });
  const run = (input) => Bid.parse(input).cents;`;

/** Each source defines `run`. */
const CASES = [
  { name: 'no library', library: '', source: 'const run = (input) => input.cents;' },
  {
    name: 'valibot',
    library: 'valibot',
    source: `import * as v from 'valibot';
      const Bid = v.object({
        id: v.pipe(v.string(), v.minLength(1), v.maxLength(40)),
        cents: v.pipe(v.number(), v.integer(), v.minValue(1)),
      });
      const run = (input) => v.parse(Bid, input).cents;`,
  },
  { name: 'zod', library: 'zod', source: `import * as z from 'zod'; ${ZOD}` },
  { name: 'zod, jitless', library: 'zod', source: `import * as z from 'zod'; z.config({ jitless: true }); ${ZOD}` },
  {
    name: 'noble sha256',
    library: '@noble/hashes',
    source: `import { sha256 } from '@noble/hashes/sha2.js';
      import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js';
      const run = (input) => bytesToHex(sha256(utf8ToBytes(JSON.stringify(input))));`,
  },
];

/** Bundles a case with the options of the guide's command. */
function bundle(folder: string, source: string): string {
  writeFileSync(join(folder, 'rules.mts'), `${source}\nexport const calls = { run };`);
  const [, args = ''] = /^npx rolldown (.*)$/m.exec(readFileSync(join(ROOT, 'docs/applications.md'), 'utf8')) ?? [];
  execFileSync(join(ROOT, 'node_modules/.bin/rolldown'), args.split(' '), { cwd: folder });
  return readFileSync(join(folder, 'app.mjs'), 'utf8');
}

async function measure(code: string): Promise<Record<string, number>> {
  const app = await testApp(code, { quiet: true });
  const load = app.lastRun;
  await app.call('run', { id: 'lot-17', cents: 1999 });
  return {
    'code, KiB': Math.ceil(Buffer.byteLength(code) / 1024),
    'loading, % of the limit': Math.round((1000 * load.instructions) / load.instructionsMax) / 10,
    'steps per call': app.lastRun.steps,
  };
}

/**
 * Prints what the libraries that `project` has installed cost in an application. The counts are deterministic. The
 * documented counts are those of valibot 1.6.0, zod 4.6.7 and `@noble/hashes` 2.4.0.
 */
export async function main(project = ROOT): Promise<void> {
  const modules = resolve(project, 'node_modules');
  const folder = mkdtempSync(join(tmpdir(), 'concordat-libraries-'));
  const rows: Record<string, object> = {};
  try {
    symlinkSync(modules, join(folder, 'node_modules'));
    for (const { name, library, source } of CASES) {
      if (existsSync(join(modules, library))) rows[name] = await measure(bundle(folder, source));
      else console.log(`${name} is skipped: pass a directory in which it is installed.`);
    }
  } finally {
    rmSync(folder, { recursive: true });
  }
  console.table(rows);
}
