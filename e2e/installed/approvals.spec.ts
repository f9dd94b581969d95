import { writeFileSync } from 'node:fs';
import { ApprovalProject, exampleOf } from './approval-project';
import { packed } from './empty-folder';

let project: ApprovalProject;

beforeAll(async () => {
  project = await ApprovalProject.create({ PYTHONPATH: packed('concordat_client', '-py3-none-any.whl') });
});
afterAll(() => project.remove());

it.each([
  ['js', 'node', 'guide.mjs'],
  ['python', 'python3', 'guide.py'],
])(
  'the %s example of docs/approvals.md runs after one approval, despite a restart',
  async (language, command, file) => {
    // Each example gets its own kind, so that each creates a policy.
    const kind = file.replace('.', '_');
    const source = exampleOf('docs/approvals.md', language).replaceAll(/\bpay\b/g, kind);
    await project.expectOnePayment(command, file, source, kind);
  },
);

it('requireApproval does not pass the global object as `this` to the wrapped function', async () => {
  const call = `requireApproval(function unbound() { return 'this is ' + typeof this; }, { repeat: false })()`;
  const imports = `import { requireApproval } from '@concordat/client';`;
  writeFileSync(project.folder.file('unbound.mjs'), `${imports} console.log(await ${call});`);
  const program = project.start('node', 'unbound.mjs');
  await project.ticket('vote', await program.ticket(), 'approve');
  expect(await program.ended).toContain('this is undefined');
});

it('requireApproval does not rerun a function whose process was killed during the call', async () => {
  const effect = `() => { appendFileSync('runs', 'x'); process.kill(process.pid, 'SIGKILL'); }`;
  const imports = `import { appendFileSync } from 'node:fs'; import { requireApproval } from '@concordat/client';`;
  writeFileSync(
    project.folder.file('crash.mjs'),
    `${imports} await requireApproval(${effect}, { kind: 'crash', repeat: false })();`,
  );
  const first = project.start('node', 'crash.mjs');
  const id = await first.ticket();
  await project.ticket('vote', id, 'approve');
  await first.ended;
  expect(await project.start('node', 'crash.mjs').ended).toContain(`concordat ticket settle ${id}`);
  expect(await project.ticket('list', '--state', 'unsure')).toContain('crash');
  expect(project.folder.read('runs')).toBe('x');
});

// This test runs last, because it leaves a wrong genesis in the swarm's directory.
it("a function call that waits for approval fails when the local swarm's genesis file is replaced by that of another swarm", async () => {
  writeFileSync(project.folder.file('wait.mjs'), exampleOf('docs/approvals.md', 'js'));
  writeFileSync(project.folder.file('wait.py'), exampleOf('docs/approvals.md', 'python'));
  const programs = [project.start('node', 'wait.mjs'), project.start('python3', 'wait.py')];
  for (const { ticket } of programs) await ticket();
  const genesis = '.concordat/local/genesis.json';
  writeFileSync(project.folder.file(genesis), project.folder.read(genesis).replace('"local"', '"other"'));
  for (const { ended } of programs) expect(await ended).toContain('was replaced or has moved');
});
