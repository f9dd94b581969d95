import { copyFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ApprovalProject, exampleOf } from '../approval-project';
import { EmptyFolder, packed, ROOT } from '../empty-folder';

const ESBUILD = 'esbuild@0.28.2';
/** OpenAI Agents itself needs `require` in an ES module. */
const REQUIRE = `--banner:js=const require = process.getBuiltinModule('module').createRequire(import.meta.url);`;
const FORMATS = [
  ['esm', false],
  ['esm', true],
  ['cjs', false],
  ['cjs', true],
] as const;

let project: ApprovalProject;
let sources: EmptyFolder;
/** The directory of the bundles, from which no package can be found. */
let deployed: EmptyFolder;

beforeAll(async () => {
  sources = new EmptyFolder();
  deployed = new EmptyFolder();
  for (const name of ['package.json', 'package-lock.json'])
    copyFileSync(join(ROOT, 'docs/examples/adapters', name), sources.file(name));
  await sources.install('--ignore-scripts', ESBUILD, packed('concordat-client'));
  // A program with plain LangChain tools does not have this package.
  rmSync(sources.file('node_modules/@langchain/langgraph'), { recursive: true });
  project = await ApprovalProject.startIn(await EmptyFolder.withPackages(), '--nodes', '1');
});
afterAll(() => project.remove());

describe.each(FORMATS)('a bundle by esbuild (format: %s, minified: %s)', (format, isMinified) => {
  async function bundle(source: string, ...options: readonly string[]): Promise<string> {
    const file = deployed.file(format === 'esm' ? 'bundle.mjs' : 'bundle.cjs');
    const output = [`--format=${format}`, `--minify=${String(isMinified)}`, `--outfile=${file}`];
    writeFileSync(sources.file('program.js'), source);
    await sources.run('esbuild', 'program.js', '--bundle', '--platform=node', ...output, ...options);
    return file;
  }

  it('runs the example of README.md', async () => {
    const source = exampleOf('README.md', 'js')
      .replace("'pay'", `'pay-${format}-${String(isMinified)}'`)
      .replace(/console\.log\(await (.*)\);/, '$1.then(console.log);');
    const program = project.start('node', await bundle(source));
    await project.ticket('vote', await program.ticket(), 'approve');
    expect(await program.ended).toContain('paid invoice 17');
  });

  it('keeps the names of errors, and refuses a default kind only if functions are renamed', async () => {
    // A method keeps its name. The minifier could give a function one that is no valid kind, such as `$D`.
    const source = `
      import { requireApproval } from '@concordat/client';
      const { refund } = { refund(format) {} };
      requireApproval(refund, { waitMs: 0, repeat: false })('${format}').catch(({ name, message }) => console.log(name, message));`;
    const output = await project.start('node', await bundle(source)).ended;
    expect(output).toMatch(isMinified ? /TypeError .*in a minified bundle/ : /StateError .*is waiting/);
    const named = await project.start('node', await bundle(source.replace('waitMs', "kind: 'refund', waitMs"))).ended;
    expect(named).toMatch(/StateError .*is waiting/);
  });

  it('connects over NATS', async () => {
    const { nats_url: url } = JSON.parse(project.folder.read('.concordat/local/addresses.json')) as {
      nats_url: string;
    };
    const source = `
      import { connect } from '@concordat/client';
      connect({ servers: ['${url}'], genesis: ${project.folder.read('.concordat/local/genesis.json')} })
        .then((swarm) => swarm.decide(1).finally(() => swarm.close()))
        .then(() => console.log('decided'));`;
    expect(await deployed.run('node', await bundle(source))).toBe('decided');
  });

  it.each(['langchain', 'ai-sdk', 'openai-agents'])('loads the adapter %s', async (name) => {
    const source = `
      import { requireApproval } from '@concordat/client/${name}';
      try { requireApproval(1); } catch (error) { console.log(String(error)); }`;
    const options = name === 'openai-agents' && format === 'esm' ? [REQUIRE] : [];
    expect(await deployed.run('node', await bundle(source, ...options))).toMatch(
      /^TypeError: the first argument must be/,
    );
  });

  it('loads the client for browsers', async () => {
    const source = `import { connect } from '@concordat/client/browser'; console.log(typeof connect);`;
    expect(await deployed.run('node', await bundle(source))).toBe('function');
  });
});
