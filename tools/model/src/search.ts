import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { readVerdict, type Property, type Verdict } from './verdict';

const DEPTH_MAX = 10_000;
const MEMORY_MAX_MB = 3000;
const CASE_PREFIX = 'case ';

/** Replaces a text that occurs exactly once in a Promela file. */
export interface Patch {
  readonly file: string;
  readonly find: string;
  readonly replace: string;
}

export interface Search {
  readonly name: string;
  readonly model: 'pbft' | 'hotstuff';
  /** The macros that the model's header describes. */
  readonly bounds: { readonly VIEWS: number; readonly DIGESTS?: number; readonly LOCKSTEP?: 1 };
  readonly patch?: Patch;
  /** The only property to check. By default, all safety properties are checked. */
  readonly only?: Property;
  readonly depthMax?: number;
  readonly memoryMaxMb?: number;
}

export interface SearchTools {
  readonly spin: string;
  /** The directory of the Promela files. */
  readonly sources: string;
  /** The directory in which each search gets a subdirectory. */
  readonly folder: string;
  readonly patched: (file: string, text: string, patches: readonly Patch[]) => string;
}

export interface SearchResult extends Verdict {
  readonly report: string;
  /** The distinct evaluations of a rule during the search. Each has the rule's kind, its result and its input. */
  readonly cases: ReadonlySet<string>;
}

/** Generates, compiles and runs Spin's verifier. Optimisation saves time only in a search that visits many states. */
export async function runSearch(search: Search, tools: SearchTools, optimise: boolean): Promise<SearchResult> {
  const cwd = join(tools.folder, search.name);
  writeModel(search, tools, cwd);
  await build(tools.spin, ['-a', 'model.pml'], cwd);
  // NOREDUCE turns partial order reduction off. PRINTF makes the verifier execute the model's printf statements.
  const flags = ['-DSAFETY', '-DNOREDUCE', '-DPRINTF', `-DMEMLIM=${search.memoryMaxMb ?? MEMORY_MAX_MB}`];
  await build('gcc', ['-w', optimise ? '-O1' : '-O0', ...flags, '-o', 'pan', 'pan.c'], cwd);
  return verify(search.depthMax ?? DEPTH_MAX, cwd);
}

function writeModel({ model, bounds, patch, only }: Search, { sources, patched }: SearchTools, cwd: string): void {
  cpSync(sources, cwd, { recursive: true });
  if (patch !== undefined) {
    const path = join(cwd, patch.file);
    writeFileSync(path, patched(patch.file, readFileSync(path, 'utf8'), [patch]));
  }
  const macros = Object.entries({ ...bounds, ...(only && { ONLY: only }) });
  const lines = [...macros.map(([name, value]) => `#define ${name} ${value}`), `#include "${model}.pml"`];
  writeFileSync(join(cwd, 'model.pml'), `${lines.join('\n')}\n`);
}

async function build(command: string, args: readonly string[], cwd: string): Promise<void> {
  // Spin prints errors to standard output, and exits with 0 after some of them.
  const { stdout } = await promisify(execFile)(command, args, { cwd }).catch((cause: unknown) => {
    throw new Error(`${(cause as Error).message}${(cause as { stdout?: string }).stdout ?? ''}`, { cause });
  });
  if (/error/i.test(stdout)) throw new Error(`${command} failed:\n${stdout}`);
}

async function verify(depthMax: number, cwd: string): Promise<SearchResult> {
  // -b stops at the depth limit, -n omits the list of unreached statements, and -w sets the hash table's initial size.
  const args = [`-m${depthMax}`, '-b', '-n', '-w21'];
  const verifier = spawn(join(cwd, 'pan'), args, { cwd, stdio: ['ignore', 'pipe', 'inherit'] });
  const cases = new Set<string>();
  let report = '';
  let unfinished = '';
  // Splitting is faster than node:readline, and a search prints millions of lines.
  verifier.stdout.setEncoding('latin1').on('data', (chunk: string) => {
    const lines = (unfinished + chunk).split('\n');
    unfinished = lines.pop() ?? '';
    for (const line of lines) {
      if (cases.has(line)) continue;
      if (!line.startsWith(CASE_PREFIX)) report += `${line}\n`;
      // Store a copy, because a substring keeps its whole chunk of output in memory.
      else cases.add(Buffer.from(line).toString());
    }
  });
  const [exitCode] = (await once(verifier, 'close')) as [number | null];
  return { ...readVerdict(report, exitCode), report, cases };
}
