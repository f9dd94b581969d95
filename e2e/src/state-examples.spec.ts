import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { ModuleKind, ScriptTarget, transpileModule } from 'typescript';
import { CLI } from './testing/command-line';
import { LocalUp } from './testing/local-up';
import { ROOT } from './testing/swarm';

const blocksOf = (page: string) =>
  Array.from(
    readFileSync(join(ROOT, page), 'utf8').matchAll(/^```(\w*)\n([^]*?)^```$/gm),
    ([, language = '', code = '']) => ({ language, code }),
  ).filter(({ language }) => language !== 'text');
/** The only `js` block of this page is a file that its other blocks use. */
const APPLICATIONS = 'docs/applications.md';
const PROGRAMS = ['docs/state.md', 'docs/tickets.md'].flatMap((page) =>
  [...new Set(blocksOf(page).map(({ language }) => language))].map((language) => [page, language] as const),
);
PROGRAMS.push(['docs/agents.md', 'javascript'], ['docs/agents.md', 'python'], ['docs/approvers.md', 'sh']);
PROGRAMS.push(['libs/sdk/client/README.md', 'javascript'], ['clients/python/README.md', 'python']);
for (const language of ['sh', 'ts', 'python']) PROGRAMS.push([APPLICATIONS, language]);
const CLIENT = pathToFileURL(join(ROOT, 'dist/client/index.mjs')).href;

const asJavaScript = (code: string): string =>
  transpileModule(code.replaceAll('@concordat/client', CLIENT), {
    compilerOptions: { module: ModuleKind.ESNext, target: ScriptTarget.ES2022 },
  }).outputText;

/** The command that runs a program, for each language of code block. */
const COMMANDS: Readonly<Record<string, (code: string) => readonly [string, ...string[]]>> = {
  ts: (code) => [process.execPath, '--input-type=module', '--eval', asJavaScript(code)],
  javascript: (code) => [process.execPath, '--input-type=module', '--eval', asJavaScript(code)],
  sh: (code) => ['bash', '-e', '-c', code],
  python: (code) => ['python3', '-c', code],
};

// The tutorial starts with an empty swarm, as its reader does.
describe.each([
  { title: 'keys, locks, tickets and applications', programs: PROGRAMS },
  { title: 'the tutorial', programs: [['docs/tutorial.md', 'sh'] as const] },
])('the documented examples for $title', ({ programs }) => {
  let folder: string;
  let up: LocalUp;

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'concordat-examples-'));
    mkdirSync(join(folder, 'bin'));
    writeFileSync(join(folder, 'bin/concordat'), `#!/bin/sh\nexec "${process.execPath}" "${CLI}" "$@"\n`, {
      mode: 0o755,
    });
    const counter = blocksOf(APPLICATIONS).find(({ language }) => language === 'js');
    writeFileSync(join(folder, 'counter.mjs'), counter?.code ?? '');
    const how = { command: process.execPath, args: [CLI], env: process.env };
    up = await LocalUp.launch(how, join(folder, '.concordat/local'), ['--no-guards']);
  });
  afterAll(async () => {
    await up.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  // All code blocks of one language form one program, in page order. The programs of all languages use the same swarm.
  it.each(programs)('the code blocks of %s in %s print the documented output', async (page, language) => {
    const commandOf = COMMANDS[language];
    if (commandOf === undefined) throw new Error(`no test runs blocks of '${language}'`);
    const url = up.urlOf('node-0');
    const code = blocksOf(page)
      .flatMap((block) => (block.language === language ? block.code : []))
      .join('\n')
      .replaceAll(/http:\/\/(127\.0\.0\.1|localhost):\d+/g, url);
    const env = {
      ...process.env,
      HOME: folder,
      PATH: [join(folder, 'bin'), process.env['PATH']].join(delimiter),
      PYTHONPATH: join(ROOT, 'clients/python'),
      PYTHONDONTWRITEBYTECODE: '1',
    };
    const [command, ...args] = commandOf(code);
    let { stdout: printed } = await promisify(execFile)(command, args, { cwd: folder, env, timeout: 240_000 });
    for (const [, promised = ''] of code.matchAll(/(?:\/\/|#) → (.*)$/gm)) {
      expect(printed).toContain(promised);
      printed = printed.slice(printed.indexOf(promised) + promised.length);
    }
  });
});
