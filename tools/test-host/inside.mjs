// Starts the engine and the cluster, and runs a command. test-host.mjs starts this script in separate namespaces, so all
// processes that it starts exit with it.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, realpathSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { run } from './commands.mjs';
import { startEngine } from './engine.mjs';
import { startCluster } from './kubernetes/cluster.mjs';

/** @type {{ command: string[], docker: boolean, programs?: { bin: string, cni: string } }} */
const { command, docker, programs } = JSON.parse(process.argv[2]);

// Hide the sockets of the machine's own container runtimes. The resolver's file can be a link into that directory.
const resolver = realpathSync('/etc/resolv.conf');
await run('mount', ['-t', 'tmpfs', 'tmpfs', '/run']);
if (resolver.startsWith('/run/')) {
  mkdirSync(dirname(resolver), { recursive: true });
  writeFileSync(resolver, '');
}
await run('ip', ['link', 'set', 'lo', 'up']);
const cluster = programs && (await startCluster(programs));
const engine = docker ? await startEngine() : undefined;
const env = { ...process.env, ...engine?.env, ...cluster, TEST_HOST: 'true' };
const [code] = await once(spawn(command[0], command.slice(1), { stdio: 'inherit', env }), 'exit');
await engine?.stop();
process.exit(code ?? 1);
