import { mkdirSync, writeFileSync } from 'node:fs';
import { shellWord } from '@concordat/protocol';
import { ensuredArm } from '../../src/testing/ensured';
import { ApprovalProject, exampleOf } from '../approval-project';
import { EmptyFolder, packed } from '../empty-folder';

let project: ApprovalProject;

/** Puts Node.js for arm64 first on the PATH. Its children start through the same script, so the kernel needs no setup. */
function useArm(folder: EmptyFolder): void {
  const { qemu, libraries, node } = ensuredArm();
  const script = folder.file('bin/node');
  mkdirSync(folder.file('bin'));
  writeFileSync(`${script}.cjs`, `process.execPath = ${JSON.stringify(script)};`);
  // The default processor has pointer authentication, whose emulation is slow.
  const words = [qemu, '-cpu', 'neoverse-n1', '-L', libraries, node, '--require', `${script}.cjs`];
  writeFileSync(script, `#!/bin/sh\nexec ${words.map(shellWord).join(' ')} "$@"\n`, { mode: 0o755 });
}

beforeAll(async () => {
  const folder = new EmptyFolder();
  await folder.install(
    '--cpu=arm64',
    '--libc=glibc',
    '--ignore-scripts',
    packed('concordat'),
    packed('concordat-client'),
  );
  useArm(folder);
  project = await ApprovalProject.startIn(folder, '--nodes', '1', '--certificates', 'bls-aggregate');
});
afterAll(() => project.remove());

describe('on Linux arm64, under QEMU', () => {
  it('all native modules load', async () => {
    const program = `['classic-level', 'sodium-native', '@chainsafe/blst'].map(require) && process.arch`;
    expect(await project.folder.run('node', '--print', program)).toBe('arm64');
  });

  it('the example of README.md runs its action after one approval, despite a restart', async () => {
    await project.expectOnePayment('node', 'readme.mjs', exampleOf('README.md', 'js'), 'pay');
  });

  it("a member's BLS certificate is valid on this machine's processor", async () => {
    const { folder } = project;
    await folder.run('concordat', 'decide', '1', '--cert', 'decision.json', '--timeout', '50s');
    expect(await folder.run(process.execPath, 'node_modules/.bin/concordat', 'verify', 'decision.json')).toContain(
      'valid',
    );
  });
});
