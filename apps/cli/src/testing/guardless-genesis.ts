import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { run } from './captured';

/** Prepares a directory for `setup provision` whose genesis lists no guards, like those of releases 0.1.0 to 0.4.0. */
export async function foundWithoutGuards(out: string): Promise<void> {
  const operator = join(out, 'operator');
  mkdirSync(operator, { recursive: true });
  const files = ['--out', join(operator, 'genesis.json'), '--operator-key-out', join(operator, 'operator.json')];
  const { exitCode, err } = await run(['setup', 'genesis', '--nodes', '1', '--keys', out, ...files]);
  if (exitCode !== 0) throw new Error(err);
}
