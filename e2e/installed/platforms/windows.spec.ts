import { copyFileSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type NatsServer, startNatsServer } from '@concordat/nats';
import { freePort, withFreePorts } from '../../src/testing/free-port';
import { natsServerBinary } from '../../src/testing/swarm';
import { exampleOf } from '../approval-project';
import { EmptyFolder, packed } from '../empty-folder';
import { MCP_PACKAGES } from '../mcp-proxy';
import { windowsPath, type WindowsProgram, Wine } from './wine';

const CONCORDAT = ['node', 'node_modules/concordat/apps/cli/bin/concordat.cjs'];
const PROXY = [...CONCORDAT, 'mcp', '--require-approval', 'write_file', '--'];
const VOTE = /run `((?:npx )?concordat ticket vote [^`]+)`/;

let folder: EmptyFolder;
let wine: Wine;
let broker: NatsServer;
let up: WindowsProgram;

const concordat = (...args: readonly string[]): Promise<string> => wine.run(...CONCORDAT, ...args);

/** Under Wine, Python cannot write to a file of Linux as a standard stream, so the shell gets pipes. */
const SHELL = `
  const shell = child_process.exec(process.argv[1]).on('exit', (code) => (process.exitCode = code));
  for (const stream of [shell.stdout, shell.stderr]) stream.pipe(process.stdout);`;

/** Returns the command that runs a line as if the user had typed it into cmd.exe. */
const typed = (line: string): string[] => ['node', '--eval', SHELL, line];

async function startSwarm(...args: readonly string[]): Promise<void> {
  up = wine.start(...CONCORDAT, 'up', '--json', ...(await withFreePorts(['--nats', broker.url, ...args])));
  await up.printed(/"event":"(ready)"/);
}

beforeAll(async () => {
  const packages = [packed('concordat'), packed('concordat-client'), ...MCP_PACKAGES];
  folder = await new EmptyFolder().install('--os=win32', '--ignore-scripts', '--no-bin-links', ...packages);
  wine = new Wine(folder.path);
  await wine.linkCommands();
  broker = await startNatsServer({ binary: natsServerBinary(), port: await freePort(), storeDir: folder.file('nats') });
  await startSwarm();
});
afterAll(async () => {
  wine.stop();
  await broker.stop();
  EmptyFolder.removeAll();
});

describe('on Windows, under Wine', () => {
  it('Node.js reports Windows, and has no HOME', async () => {
    expect(await wine.run('node', '--print', 'process.platform + " " + process.env.HOME')).toBe('win32 undefined\n');
  });

  it.each([
    ['node', 'README.md', 'js', 'readme.mjs'],
    ['python', 'docs/approvals.md', 'python', 'guide.py'],
  ])('%s runs the example of %s once, after the printed vote command', async (command, page, language, file) => {
    const source = exampleOf(page, language).replaceAll(/\bpay\b/g, `pay_${command}`);
    writeFileSync(folder.file(file), source);
    const program = wine.start(...typed(`${command} ${file}`));
    await wine.run(...typed(await program.printed(VOTE)));
    expect((await program.ended).output).toContain('paid invoice 17');
    writeFileSync(folder.file(file), source.replace('paid invoice', 'paid twice'));
    expect(await wine.run(...typed(`${command} ${file}`))).toContain('paid invoice 17');
  });

  it('the MCP line of README.md protects a directory with spaces in its name, also from two equal calls', async () => {
    mkdirSync(folder.file('my files'));
    copyFileSync(join(__dirname, 'mcp-host.mjs'), folder.file('host.mjs'));
    const files = windowsPath(folder.file('my files'));
    const line = exampleOf('README.md', 'text').split(' ').with(-1, files);
    const host = wine.start('node', 'host.mjs', `${files}\\a.txt`, ...line);
    const vote = await host.printed(VOTE);
    expect(existsSync(folder.file('my files/a.txt'))).toBe(false);
    await wine.run(...typed(vote));
    const { exitCode, output } = await host.ended;
    expect(output).toContain('Successfully wrote');
    expect(output).not.toMatch(/EPERM|contains the keys/);
    expect([exitCode, folder.read('my files/a.txt')]).toEqual([0, 'approved']);
  });

  it('the proxy warns of a directory with keys whose case differs, and reports a missing server', async () => {
    const { exitCode, output } = await wine.start(...PROXY, 'missing', windowsPath(folder.path).toUpperCase()).ended;
    expect(output).toMatch(/can approve its own calls.*missing was not found/s);
    expect(exitCode).toBe(127);
  });

  it('`concordat lock` runs a batch file', async () => {
    expect(await concordat('lock', 'job', '--', 'npm', '--version')).toMatch(/^\d+\.\d+\.\d+$/m);
  });

  it('both clients find a context that the command has saved', async () => {
    const server = await up.printed(/"url":"([^"]+)"/);
    await concordat('context', 'add', 'prod', '--genesis', '.concordat/local/genesis.json', '--server', server);
    const connect = `require('@concordat/client').connect({ context: 'prod' }).then((swarm) => swarm.close())`;
    expect(await wine.run('node', '--eval', connect)).toBe('');
    expect(await wine.run(...typed('python -m concordat_client decide 7 --context prod'))).toContain(': 7');
  });

  it('a command finds the swarm by a path whose case differs', async () => {
    await concordat(
      'state',
      'put',
      'model',
      'large',
      '--swarm',
      windowsPath(folder.file('.concordat/local')).toUpperCase(),
    );
    expect(await concordat('state', 'get', 'model')).toContain('large');
  });

  it('the swarm keeps its data through a restart, and its certificates are valid', async () => {
    await concordat('state', 'put', 'colour', 'green');
    await concordat('down');
    expect(await up.ended).toMatchObject({ exitCode: 0 });
    await startSwarm('--no-guards');
    expect(await concordat('state', 'get', 'colour')).toContain('green');
    await concordat('decide', '1', '--cert', 'decision.json');
    expect(await concordat('verify', 'decision.json')).toContain('valid');
  });
});
