import { execFile } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { ModuleKind, ScriptTarget, transpileModule } from 'typescript';
import { EmptyFolder, ROOT } from '../../installed/empty-folder';
import { ensuredPython } from '../../src/testing/ensured';
import { LocalUp } from '../../src/testing/local-up';
import { GENEROUS_TIMEOUTS } from '../../src/testing/timeouts';
import type { Example } from './examples';

const run = promisify(execFile);
const PROGRAM_MS = 90_000;
/** The packages that the examples import. */
const PACKAGES = ['valibot@1.6.0', '@noble/hashes@2.4.0'];
const COMPILER = { module: ModuleKind.ESNext, target: ScriptTarget.ES2022, rewriteRelativeImportExtensions: true };

const asJavaScript = (code: string): string => transpileModule(code, { compilerOptions: COMPILER }).outputText;

/** Throws unless the output contains, in order, the text of each comment `→ TEXT`. */
function checkOutput(code: string, output: string): void {
  let rest = output;
  for (const [, documented = ''] of code.matchAll(/(?:\/\/|#) → (.*)$/gm)) {
    if (!rest.includes(documented)) throw new Error(`the output lacks "${documented}":\n${output}`);
    rest = rest.slice(rest.indexOf(documented) + documented.length);
  }
}

/** Runs programs as their reader would: each in a new directory, with a local swarm and the client's package. */
export class ExampleRunner {
  private readonly python = ensuredPython().command;

  private constructor(private readonly parent: string) {}

  static async create(): Promise<ExampleRunner> {
    const folder = await new EmptyFolder().install(...PACKAGES);
    const target = folder.file('node_modules/@concordat/client');
    mkdirSync(target, { recursive: true });
    const script = pathToFileURL(join(ROOT, 'scripts/packages/client.mjs')).href;
    const task = `import(${JSON.stringify(script)}).then(({ stageClient }) => stageClient(${JSON.stringify(target)}))`;
    await run(process.execPath, ['-e', task], { cwd: ROOT });
    return new ExampleRunner(folder.path);
  }

  /** Rejects unless the example exits with 0, and prints what its comments state. */
  async run({ code, isPython, files, commands }: Example): Promise<void> {
    const cwd = mkdtempSync(join(this.parent, 'example-'));
    const cli = join(ROOT, 'dist/apps/cli/main.cjs');
    const env = {
      ...process.env,
      ...GENEROUS_TIMEOUTS,
      HOME: cwd,
      PATH: [process.env['PATH'], join(ROOT, 'node_modules/.bin')].join(delimiter),
      PYTHONPATH: join(ROOT, 'clients/python'),
    };
    const options = { cwd, env, timeout: PROGRAM_MS };
    const shell = (line: string) =>
      run('sh', ['-c', `concordat() { "$0" "${cli}" "$@"; }; ${line}`, process.execPath], options);
    copyFileSync(join(ROOT, 'dist/verifier/concordat-verifier.mjs'), join(cwd, 'concordat-verifier.mjs'));
    for (const [name, text] of Object.entries(files)) {
      writeFileSync(join(cwd, name), text);
      if (name.endsWith('.mts')) writeFileSync(join(cwd, name.replace(/ts$/, 'js')), asJavaScript(text));
    }
    const launch = { command: process.execPath, args: [cli], env };
    const up = await LocalUp.launch(launch, join(cwd, '.concordat/local'), ['--no-guards', '--nodes', '1']);
    try {
      if (commands !== undefined) await shell(commands);
      const source = code.replaceAll(/(127\.0\.0\.1|localhost):800\d/g, new URL(up.urlOf('node-0')).host);
      const file = isPython ? 'example.py' : 'example.mjs';
      writeFileSync(join(cwd, file), isPython ? source : asJavaScript(source));
      const running = run(isPython ? this.python : process.execPath, [file], options);
      let stderr = '';
      let vote: Promise<unknown> | undefined;
      running.child.stderr?.on('data', (text) => {
        const [command] = /concordat ticket vote \d+ approve/.exec((stderr += String(text))) ?? [];
        // The program cannot continue after a failed vote.
        if (command !== undefined) vote ??= shell(command).catch(() => running.child.kill());
      });
      checkOutput(code, (await running).stdout);
      await vote;
    } finally {
      await up.stop();
    }
  }
}
