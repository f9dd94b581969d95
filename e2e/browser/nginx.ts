import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '@concordat/until';
import { ensuredNginx } from '../src/testing/ensured';

/** Starts nginx with `site` in its `http` block and all its files in `folder`. Returns a function that stops it. */
export async function startNginx(folder: string, site: string): Promise<() => Promise<void>> {
  const paths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${name};`);
  const main = ['daemon off;', 'master_process off;', 'pid nginx.pid;', 'error_log stderr crit;', 'events {}'];
  writeFileSync(join(folder, 'nginx.conf'), [...main, 'http {', 'access_log off;', ...paths, site, '}'].join('\n'));
  const child = spawn(ensuredNginx(), ['-p', folder, '-c', 'nginx.conf', '-e', 'stderr'], { stdio: 'inherit' });
  const exited = once(child, 'exit');
  // nginx writes its pid file after it has opened its ports.
  await until('the start of nginx', () => existsSync(join(folder, 'nginx.pid')));
  return async () => {
    child.kill('SIGKILL');
    await exited;
  };
}
