import { type ChildProcess, fork } from 'node:child_process';
import { join } from 'node:path';
import { signatureSuite } from '@concordat/crypto';
import { MEMBER_FLAGS } from '@concordat/local-swarm';
import { CliError, EXIT } from '@concordat/tooling';
import { type BarePlan } from './bare-process';

/** The settings of the baseline processes. */
export interface BareExchangeOptions extends Pick<BarePlan, 'natsUrl' | 'genesisFile'> {
  readonly cliMain: string;
  readonly nodes: number;
  /** The directory for the baseline's log files. */
  readonly folder: string;
  /** Called when a baseline process exits unexpectedly. */
  readonly onEnd: () => void;
}

/**
 * The benchmark's baseline: a minimal imitation of a swarm, with one process for each `BareMember`. The processes
 * accept the same client requests as a real swarm, and exit when this process exits.
 */
export class BareExchange {
  private readonly children: readonly ChildProcess[];

  constructor(private readonly options: BareExchangeOptions) {
    this.children = Array.from({ length: options.nodes }, () =>
      fork(options.cliMain, ['bare-member'], {
        execArgv: [...MEMBER_FLAGS],
        stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
      }).once('exit', options.onEnd),
    );
  }

  /** Resolves when all baseline members are listening. Rejects with a CliError if one exits. */
  async start(): Promise<void> {
    const { natsUrl, genesisFile, folder } = this.options;
    const members = this.children.map((child) => ({ child, ...signatureSuite('ed25519').generate() }));
    const publicKeys = members.map(({ publicKey }) => publicKey.toHex());
    await Promise.all(
      members.map(({ child, privateKey }, self) => {
        const logFile = join(folder, `bare-${self}.log`);
        return ask(child, { self, privateKey: privateKey.toHex(), publicKeys, natsUrl, genesisFile, logFile });
      }),
    );
  }

  /** Returns the total CPU time of all baseline processes so far, in µs. Rejects with a CliError if one exits. */
  async cpuUs(): Promise<number> {
    const each = await Promise.all(this.children.map((child) => ask(child, 'cpu')));
    return each.reduce((sum, us) => sum + us, 0);
  }

  stop(): void {
    for (const child of this.children) child.off('exit', this.options.onEnd).kill('SIGTERM');
  }
}

const ask = (child: ChildProcess, question: BarePlan | 'cpu'): Promise<number> =>
  new Promise((resolve, reject) => {
    const fail = (): void => reject(new CliError(EXIT.no, 'SWARM_FAILED', 'a baseline process exited.'));
    child.once('exit', fail).once('message', (cpuUs) => {
      child.off('exit', fail);
      resolve(Number(cpuUs));
    });
    child.send(question, (error) => error && fail());
  });
