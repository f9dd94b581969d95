import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

const ROOT = resolve(__dirname, '../../../../..');

it('the I/O actions that the consensus engine requests are performed in only one source file', () => {
  const handlers = ['apps', 'libs']
    .flatMap((top) =>
      readdirSync(join(ROOT, top), { recursive: true, encoding: 'utf8' }).map((name) => `${top}/${name}`),
    )
    .filter((file) => file.endsWith('.ts') && !file.endsWith('.spec.ts'))
    .filter((file) => /(case|===) '(cancelTimer|forward|supply)'/.test(readFileSync(join(ROOT, file), 'utf8')));
  // `format-effect.ts` does not perform effects. It only formats them as text for tests.
  expect(handlers.sort()).toEqual([
    'libs/core/consensus/src/testing/format-effect.ts',
    'libs/core/replica-host/src/effect-runner.ts',
  ]);
});
