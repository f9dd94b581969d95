import { execFileSync } from 'node:child_process';
import { mkdirSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { commandName, shellWord } from './command-line';
import { temporaryFolder } from './testing/temporary-folder';

describe('a shell command printed for the user', () => {
  const top = temporaryFolder();
  afterAll(top.remove);
  const at = (path: string): string => join(realpathSync(top.path), path);
  const clone = { root: 'clone', script: 'clone/main.cjs' };
  const local = { root: 'app/node_modules/concordat', script: 'app/node_modules/.bin/concordat' };
  const global = { root: 'pre fix/lib/concordat', script: 'pre fix/bin/concordat' };

  beforeAll(() => {
    for (const { root, script } of [clone, local, global]) {
      for (const folder of [root, dirname(script)]) mkdirSync(at(folder), { recursive: true });
      for (const file of ['package.json', 'main.cjs']) writeFileSync(at(join(root, file)), '');
      if (root !== clone.root) symlinkSync(at(join(root, 'main.cjs')), at(script));
    }
  });

  it.each([
    ['inside a clone of the repository', clone, 'clone/docs', 'none', 'npx concordat'],
    ['outside a clone of the repository', clone, '.', 'none', 'concordat'],
    ['inside a project that depends on it', local, 'app', 'app/node_modules/.bin', 'npx concordat'],
    ['inside a project, even if a global installation exists', local, 'app/src', 'pre fix/bin', 'npx concordat'],
    ['outside the project that installed it', local, '.', 'app/node_modules/.bin', at(local.script)],
    ['when it is installed globally', global, 'app', 'pre fix/bin', 'concordat'],
    ['when it is not on the PATH', global, '.', 'none', `'${at(global.script)}'`],
  ])('uses a command name or path that runs the currently installed CLI %s', (_, { root, script }, cwd, path, name) => {
    expect(commandName({ root: at(root), script: at(script), cwd: at(cwd), searchPath: at(path) })).toBe(name);
  });

  it.each(['a b', 'Grüße', "it's", '$HOME', '{"a":1}', '~', '*', '', 'C:\\a b\\c', 'C:\\$HOME', 'C:\\a\\'])(
    'quotes %j so that the shell reads it unchanged',
    (word) => {
      expect(execFileSync('sh', ['-c', `printf '[%s]' ${shellWord(word)}`], { encoding: 'utf8' })).toBe(`[${word}]`);
    },
  );

  it('puts a Windows path in the quotes that cmd.exe knows', () => {
    expect(shellWord('C:\\Users\\Zoë B')).toBe('"C:\\Users\\Zoë B"');
  });

  it('uses npx in a project for which npm has installed a batch file', () => {
    const root = at('windows/node_modules/concordat');
    for (const folder of [root, join(root, '../.bin')]) mkdirSync(folder, { recursive: true });
    for (const file of ['main.cjs', '../.bin/concordat.cmd']) writeFileSync(join(root, file), '');
    expect(commandName({ root, script: join(root, 'main.cjs'), cwd: at('windows'), searchPath: '' })).toBe(
      'npx concordat',
    );
  });
});
