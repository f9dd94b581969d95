import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { LocalUp } from '../src/testing/local-up';
import { until } from '../src/testing/until';
import { EmptyFolder, packed, ROOT } from './empty-folder';

let folder: EmptyFolder;
let up: LocalUp;
const children: ChildProcess[] = [];

beforeAll(async () => {
  folder = await new EmptyFolder().install(packed('concordat'), packed('concordat-client'));
  Object.assign(folder.env, {
    CONCORDAT_URL: '',
    XDG_CONFIG_HOME: folder.file('.config'),
    PYTHONPATH: packed('concordat_client', '-py3-none-any.whl'),
  });
  up = await folder.up('--no-guards');
});
afterAll(async () => {
  for (const child of children) child.kill('SIGKILL');
  await up.stop();
  EmptyFolder.removeAll();
});

const exampleOf = (page: string, language: string): string =>
  readFileSync(join(ROOT, page), 'utf8').split(`\n\`\`\`${language}\n`)[1]?.split('\n```')[0] ?? '';

function start(command: string, file: string) {
  const child = spawn(command, [file], { cwd: folder.path, env: folder.env });
  children.push(child);
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (output += String(chunk)));
  const ended = once(child, 'close').then(() => output);
  const ticket = () =>
    until('the vote command is printed', 60_000, () =>
      Promise.resolve(/concordat ticket vote (\d+) approve/.exec(output)?.[1]),
    );
  return { child, ended, ticket };
}

const ticketCommand = (...args: readonly string[]) => folder.run('concordat', 'ticket', ...args);

it.each([
  ['README.md', 'js', 'node', 'readme.mjs'],
  ['docs/approvals.md', 'js', 'node', 'guide.mjs'],
  ['docs/approvals.md', 'python', 'python3', 'guide.py'],
])('the example of %s in %s runs after one approval, despite a restart', async (page, language, command, file) => {
  // Each example gets its own kind, so that each creates a policy.
  const kind = file.replace('.', '_');
  writeFileSync(
    folder.file(file),
    exampleOf(page, language).replaceAll(page === 'README.md' ? 'transfer' : /\bpay\b/g, kind),
  );
  const killed = start(command, file);
  const id = await killed.ticket();
  killed.child.kill('SIGKILL');
  expect(await killed.ended).toContain(`created the policy ${kind}`);
  const restarted = start(command, file);
  expect(await restarted.ticket()).toBe(id);
  await ticketCommand('vote', id, 'approve');
  expect(await restarted.ended).toContain('paid invoice 17');
  expect(restarted.child.exitCode).toBe(0);
  expect(await start(command, file).ended).toContain('returns the stored result');
});

it('requireApproval does not pass the global object as `this` to the wrapped function', async () => {
  const call = `requireApproval(function unbound() { return 'this is ' + typeof this; })()`;
  const imports = `import { requireApproval } from '@concordat/client';`;
  writeFileSync(folder.file('unbound.mjs'), `${imports} console.log(await ${call});`);
  const program = start('node', 'unbound.mjs');
  await ticketCommand('vote', await program.ticket(), 'approve');
  expect(await program.ended).toContain('this is undefined');
});

it('requireApproval does not rerun a function whose process was killed during the call', async () => {
  const effect = `() => { appendFileSync('runs', 'x'); process.kill(process.pid, 'SIGKILL'); }`;
  const imports = `import { appendFileSync } from 'node:fs'; import { requireApproval } from '@concordat/client';`;
  writeFileSync(folder.file('crash.mjs'), `${imports} await requireApproval(${effect}, { kind: 'crash' })();`);
  const first = start('node', 'crash.mjs');
  const id = await first.ticket();
  await ticketCommand('vote', id, 'approve');
  await first.ended;
  expect(await start('node', 'crash.mjs').ended).toContain(`concordat ticket settle ${id}`);
  expect(await ticketCommand('list', '--state', 'unsure')).toContain('crash');
  expect(folder.read('runs')).toBe('x');
});

// This test runs last, because it leaves a wrong genesis in the swarm's directory.
it('a call that waits for approval fails when the local swarm is replaced', async () => {
  writeFileSync(folder.file('wait.mjs'), exampleOf('docs/approvals.md', 'js'));
  writeFileSync(folder.file('wait.py'), exampleOf('docs/approvals.md', 'python'));
  const programs = [start('node', 'wait.mjs'), start('python3', 'wait.py')];
  for (const { ticket } of programs) await ticket();
  const genesis = '.concordat/local/genesis.json';
  writeFileSync(folder.file(genesis), folder.read(genesis).replace('"local"', '"other"'));
  for (const { ended } of programs) expect(await ended).toContain('was replaced or has moved');
});
