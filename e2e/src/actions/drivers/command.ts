import { writeFileSync } from 'node:fs';
import { REQUEST_TIMEOUT_MS } from '../../testing/timeouts';
import type { Installation } from '../installation';
import { type Call, type Driver, type Reply, WAIT_MS } from './driver';
import type { Program } from './program';

/** The common part of the entry points that are `concordat` commands. */
export abstract class CommandDriver<Server = never> implements Driver {
  private readonly programs: Program[] = [];
  private readonly servers = new Map<string, Server>();

  abstract call(call: Call, installation: Installation): Promise<Reply>;

  log(): string {
    return this.programs.map(({ log }) => log).join('');
  }

  async kill(): Promise<void> {
    this.servers.clear();
    for (const program of this.programs) await program.kill();
  }

  release(): Promise<void> {
    return this.kill();
  }

  protected start(call: Call, installation: Installation, words: string[], last: string[] = []): Program {
    const { folder, server, genesisFile, keyFile, context } = call.swarm;
    const remote = context === undefined ? ['--server', server, '--genesis', genesisFile] : ['--context', context];
    const swarm = call.isLocal ? ['--swarm', folder] : remote;
    const times = ['--wait', `${call.waits ? WAIT_MS : 0}ms`, ...installation.timeoutOption(REQUEST_TIMEOUT_MS)];
    const args = [...words, ...swarm, '--key', keyFile, ...times, '--json', ...last];
    const program = installation.concordat(args, { XDG_STATE_HOME: call.store, TOKEN: call.token });
    this.programs.push(program);
    return program;
  }

  /** Returns the server that runs with the call's configuration. `start` receives the path of its rules. */
  protected async serverFor(call: Call, start: (rulesFile: string) => Promise<Server>): Promise<Server> {
    const { kind, cost, repeats, store, replica, token, waits, swarm } = call;
    const name = JSON.stringify([cost, repeats, store, replica, token, waits, swarm]);
    if (!this.servers.has(name)) {
      const file = `${store}-rules-${replica}.json`;
      writeFileSync(file, JSON.stringify({ rules: [{ tool: 'pay', ticket: { kind, cost, repeat: repeats } }] }));
      this.servers.set(name, await start(file));
    }
    return this.servers.get(name)!;
  }
}
